import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Interfaces;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.BootstrapMethodsAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.RuntimeInvisibleAnnotationsAttribute;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.attribute.RuntimeVisibleTypeAnnotationsAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Writes the baselines of the API check: the types of {@code types.txt} with their nested types and
 * supertypes, and their public and protected members without code. It leaves out packages named
 * {@code internal} and methods marked {@code @Internal}.
 *
 * <p>Build the release, and run {@code java library/src/api/Shrink.java VERSION} in the project's
 * folder.
 */
public final class Shrink {
  private static final ClassFile FILES = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);

  public static void main(String[] args) throws IOException {
    Map<String, ClassModel> library = new HashMap<>();
    for (String module : List.of("base", "contracts", "engine", "library")) {
      library.putAll(publicTypes(module, args[0]));
    }
    Map<String, ClassModel> writer = publicTypes("writer", args[0]);
    // A type of the writer can have a supertype in the library.
    Map<String, ClassModel> all = new HashMap<>(library);
    all.putAll(writer);

    Set<String> api = new TreeSet<>();
    for (String line : Files.readAllLines(Path.of("library/src/api/types.txt"))) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String name = line.replace('.', '/');
        if (!all.containsKey(name)) {
          throw new IllegalArgumentException(line + " is no public type of these jars");
        }
        addWithNestedTypes(name, all, api);
      }
    }
    write("library", library, api);
    write("writer", writer, api);
  }

  private static String artifact(String module) {
    return module.equals("library") ? "millrace-core" : "millrace-" + module;
  }

  private static Map<String, ClassModel> publicTypes(String module, String version)
      throws IOException {
    String jar = "%s/target/%s-%s.jar".formatted(module, artifact(module), version);
    Map<String, ClassModel> types = new HashMap<>();
    try (ZipFile from = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(from.entries())) {
        if (entry.getName().endsWith(".class") && !isInternal(entry.getName())) {
          ClassModel model = FILES.parse(from.getInputStream(entry).readAllBytes());
          if (model.flags().has(AccessFlag.PUBLIC)) {
            types.put(model.thisClass().asInternalName(), model);
          }
        }
      }
    }
    return types;
  }

  private static void addWithNestedTypes(String name, Map<String, ClassModel> all, Set<String> api) {
    addWithSupertypes(name, all, api);
    for (String other : all.keySet()) {
      if (other.startsWith(name + "$") && other.lastIndexOf('$') == name.length()) {
        addWithNestedTypes(other, all, api);
      }
    }
  }

  /** japicmp compares an inherited method only in the type that declares it. */
  private static void addWithSupertypes(String name, Map<String, ClassModel> all, Set<String> api) {
    ClassModel model = all.get(name);
    if (model != null && api.add(name)) {
      model.superclass().ifPresent(it -> addWithSupertypes(it.asInternalName(), all, api));
      model.interfaces().forEach(it -> addWithSupertypes(it.asInternalName(), all, api));
    }
  }

  private static void write(String module, Map<String, ClassModel> types, Set<String> api)
      throws IOException {
    Path jar = Path.of(module, "src/api", artifact(module) + "-baseline.jar");
    try (ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(jar))) {
      to.setLevel(9);
      for (String name : api) {
        if (types.containsKey(name)) {
          ZipEntry kept = new ZipEntry(name + ".class");
          kept.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
          to.putNextEntry(kept);
          to.write(shrunk(types.get(name)));
        }
      }
    }
  }

  private static byte[] shrunk(ClassModel model) {
    return FILES.build(
        model.thisClass().asSymbol(),
        builder ->
            model.forEach(element -> {
              switch (element) {
                case MethodModel it when isOpen(it.flags().flags()) && !isInternal(it) ->
                    builder.transformMethod(
                        it,
                        (inner, part) -> {
                          if (!(part instanceof CodeModel) && !isNote(part)) {
                            inner.with(part);
                          }
                        });
                case FieldModel it when isOpen(it.flags().flags()) -> builder.with(it);
                case MethodModel it -> {}
                case FieldModel it -> {}
                case Interfaces it -> builder.withInterfaces(withoutInternal(it.interfaces()));
                default -> {
                  if (!isNote(element)) {
                    builder.with(element);
                  }
                }
              }
            }));
  }

  private static List<ClassEntry> withoutInternal(List<ClassEntry> types) {
    return types.stream().filter(it -> !isInternal(it.asInternalName())).toList();
  }

  private static boolean isInternal(String type) {
    return type.contains("/internal/");
  }

  private static boolean isInternal(MethodModel method) {
    return method.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
        .flatMap(it -> it.annotations().stream())
        .anyMatch(it -> it.className().equalsString("Ldev/millrace/internal/Internal;"));
  }

  private static boolean isOpen(Set<AccessFlag> flags) {
    return !flags.contains(AccessFlag.SYNTHETIC)
        && (flags.contains(AccessFlag.PUBLIC) || flags.contains(AccessFlag.PROTECTED));
  }

  private static boolean isNote(Object part) {
    return part instanceof SourceFileAttribute
        || part instanceof RuntimeVisibleAnnotationsAttribute
        || part instanceof RuntimeInvisibleAnnotationsAttribute
        || part instanceof RuntimeVisibleTypeAnnotationsAttribute
        || part instanceof BootstrapMethodsAttribute
        || part instanceof NestMembersAttribute;
  }
}
