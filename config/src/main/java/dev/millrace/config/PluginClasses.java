package dev.millrace.config;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the class files of a plugin. Reflection would fail on a class whose methods name a type
 * that Millrace no longer has.
 */
final class PluginClasses {
  private static final String MILLRACE = "dev/millrace/";

  private final ClassLoader loader;
  private final Map<String, Optional<ClassModel>> parsed = new HashMap<>();
  private final List<ClassModel> used = new ArrayList<>();

  /**
   * A method that a class of the plugin declares or calls.
   *
   * @param signature with simple names of types, such as {@code Optional tables(String)}
   */
  record PublicMethod(String owner, String name, String signature) {}

  /**
   * Finds the classes that {@code start} uses, also indirectly. It does not search beyond a class
   * that knows nothing of Millrace, so it reads little of a plugin's libraries. It finds none of
   * Millrace's own classes.
   */
  PluginClasses(Class<?> start) {
    this.loader = start.getClassLoader();
    Deque<String> open = new ArrayDeque<>(List.of(internalName(start)));
    Set<String> seen = new HashSet<>(open);
    while (!open.isEmpty()) {
      ClassModel model = read(open.remove()).orElse(null);
      if (model != null && withSupertypes(model).anyMatch(PluginClasses::namesMillrace)) {
        used.add(model);
        for (PoolEntry entry : model.constantPool()) {
          if (entry instanceof ClassEntry it && seen.add(it.asInternalName())) {
            open.add(it.asInternalName());
          }
        }
      }
    }
  }

  /**
   * Returns the methods of each class that implements this interface, with those that it inherits
   * from other classes of the plugin.
   */
  List<List<PublicMethod>> implementationsOf(Class<?> type) {
    return used.stream()
        .filter(model ->
            withSupertypes(model)
                .flatMap(PluginClasses::supertypeNames)
                .anyMatch(name -> isSubtype(name, type)))
        .map(model -> withSupertypes(model).flatMap(PluginClasses::publicMethods).toList())
        .toList();
  }

  /**
   * Returns the calls of methods that the plugin expects to find in this interface, or in a subtype
   * of it that Millrace has. Their owner is the calling class.
   */
  List<PublicMethod> callsOf(Class<?> type) {
    List<PublicMethod> calls = new ArrayList<>();
    for (ClassModel caller : used) {
      for (PoolEntry entry : caller.constantPool()) {
        if (entry instanceof MemberRefEntry call
            && !(call instanceof FieldRefEntry)
            && reaches(call, type)) {
          String name = call.name().stringValue();
          calls.add(
              new PublicMethod(
                  nameOf(caller),
                  name,
                  signature(name, MethodTypeDesc.ofDescriptor(call.type().stringValue()))));
        }
      }
    }
    return calls;
  }

  private boolean reaches(MemberRefEntry call, Class<?> type) {
    String owner = call.owner().asInternalName();
    List<ClassModel> ofPlugin = read(owner).stream().flatMap(this::withSupertypes).toList();
    boolean isOwnMethod =
        ofPlugin.stream()
            .flatMap(it -> it.methods().stream())
            .anyMatch(it ->
                it.methodName().equalsString(call.name().stringValue())
                    && it.methodType().equalsString(call.type().stringValue()));
    return !isOwnMethod
        && Stream.concat(Stream.of(owner), ofPlugin.stream().flatMap(PluginClasses::supertypeNames))
            .anyMatch(it -> isSubtype(it, type));
  }

  /** Returns the types that Millrace no longer has, although a class extends or implements them. */
  List<String> missingSupertypes() {
    return used.stream()
        .flatMap(PluginClasses::supertypeNames)
        .filter(it -> it.startsWith(MILLRACE) && !isOfMillrace(it) && read(it).isEmpty())
        .map(it -> it.replace('/', '.'))
        .toList();
  }

  private static String nameOf(ClassModel model) {
    return model.thisClass().asInternalName().replace('/', '.');
  }

  private static boolean isSubtype(String internalName, Class<?> type) {
    try {
      return isOfMillrace(internalName)
          && type.isAssignableFrom(
              Class.forName(internalName.replace('/', '.'), false, type.getClassLoader()));
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A plugin may put its classes into a package of Millrace, so the name alone does not tell. */
  private static boolean isOfMillrace(String internalName) {
    return internalName.startsWith(MILLRACE)
        && PluginClasses.class.getClassLoader().getResource(internalName + ".class") != null;
  }

  private Optional<ClassModel> read(String internalName) {
    return internalName.startsWith("java/") || isOfMillrace(internalName)
        ? Optional.empty()
        : parsed.computeIfAbsent(internalName, this::parse);
  }

  private Optional<ClassModel> parse(String internalName) {
    try (InputStream file = loader.getResourceAsStream(internalName + ".class")) {
      return file == null
          ? Optional.empty()
          : Optional.of(ClassFile.of().parse(file.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Stream<ClassModel> withSupertypes(ClassModel model) {
    return Stream.concat(
        Stream.of(model),
        supertypeNames(model).flatMap(it -> read(it).stream()).flatMap(this::withSupertypes));
  }

  private static Stream<String> supertypeNames(ClassModel model) {
    return Stream.concat(model.superclass().stream(), model.interfaces().stream())
        .map(ClassEntry::asInternalName);
  }

  private static boolean namesMillrace(ClassModel model) {
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof Utf8Entry it && it.stringValue().contains(MILLRACE)) {
        return true;
      }
    }
    return false;
  }

  private static Stream<PublicMethod> publicMethods(ClassModel model) {
    return model.methods().stream()
        .filter(it -> it.flags().has(AccessFlag.PUBLIC) && !it.flags().has(AccessFlag.STATIC))
        .map(it -> new PublicMethod(nameOf(model), it.methodName().stringValue(), signature(it)));
  }

  static String signature(MethodModel method) {
    return signature(method.methodName().stringValue(), method.methodTypeSymbol());
  }

  private static String signature(String name, MethodTypeDesc type) {
    return "%s %s(%s)"
        .formatted(
            type.returnType().displayName(),
            name,
            type.parameterList().stream().map(ClassDesc::displayName).collect(joining(", ")));
  }

  private static String internalName(Class<?> type) {
    return type.getName().replace('.', '/');
  }
}
