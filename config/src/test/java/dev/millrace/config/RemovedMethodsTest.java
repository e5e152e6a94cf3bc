package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.OldPlugins;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovedMethodsTest {
  /** The API of release 1.3.0 without its code, as {@code Shrink} wrote it. */
  private static final Path OLD_API =
      Repository.root().resolve("config/src/test/resources/released/api-1.3.0.jar");

  private record Configuring(Target target) implements TargetType {
    @Override
    public String name() {
      return "old";
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of();
    }

    @Override
    public Target configure(Settings settings, TargetContext pipeline) {
      return target;
    }
  }

  private static List<ConfigProblem> problemsOf(Target target) {
    Problems problems = new Problems();
    Section section = new Section("sink", null, problems, new VariableReferences(Map.of()));
    new TargetReader(section, new TargetContext("shop", new Secret(""), false))
        .read(new Configuring(target));
    return problems.found();
  }

  @Test
  void refusesATargetAndNamesEachRemovedMethodThatItDeclaresOrInherits() {
    assertThat(problemsOf(new OldPlugins.Archive()))
        .singleElement()
        .asString()
        .startsWith("sink.type: found old, whose plugin needs")
        .contains(
            ": com.example.OldPlugins$Archive overrides existingRows; com.example.OldPlugins$Keeping overrides keepsDropped;");
  }

  @Test
  void refusesAnOldSinkWithoutOpeningIt() {
    assertThat(RemovedMethods.neededBy(new OldPlugins.WithOwnSink()))
        .containsExactly(
            "com.example.OldPlugins$OldSink overrides keepsDropped",
            "com.example.OldPlugins$OldSink overrides suspended");
  }

  @Test
  void refusesACallOfARemovedMethodAndARemovedInterfaceOfAReleasedBinary(@TempDir Path folder)
      throws Exception {
    Path source =
        Files.writeString(
            folder.resolve("Old.java"),
            """
            package old;
            import dev.millrace.sink.*;
            public class Old implements dev.millrace.targets.Target {
              public String type() { return softDeletes() ? "marking" : "deleting"; }
              public Sink open(String pipeline) { return (Sink) Buffering.class.cast(null); }
              interface Buffering extends BufferingSink {}
            }
            """);
    Path removed =
        Files.writeString(
            folder.resolve("BufferingSink.java"),
            "package dev.millrace.sink; public interface BufferingSink {}");
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    OLD_API.toString(),
                    "-d",
                    folder.toString(),
                    source.toString(),
                    removed.toString()))
        .isZero();
    Files.delete(folder.resolve("dev/millrace/sink/BufferingSink.class"));

    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
      Target target =
          loader.loadClass("old.Old").asSubclass(Target.class).getConstructor().newInstance();

      assertThat(RemovedMethods.neededBy(target))
          .containsExactly(
              "a class is derived from dev.millrace.sink.BufferingSink",
              "old.Old calls softDeletes");
    }
  }

  @Test
  void acceptsWhatTheManualShows() {
    assertThat(problemsOf(new OldPlugins.ByTheManual(true))).isEmpty();
  }

  @Test
  void acceptsASinkThatImplementsAPart() {
    assertThat(problemsOf(new OldPlugins.WithNewSink())).isEmpty();
  }

  @Test
  void acceptsAComponentOfARecordOnlyIfTheTraitsAgree() {
    assertThat(problemsOf(new OldPlugins.WithSetting(true, true))).isEmpty();
    assertThat(problemsOf(new OldPlugins.WithSetting(false, false))).isEmpty();
    assertThat(RemovedMethods.neededBy(new OldPlugins.WithSetting(true, false)))
        .containsExactly("com.example.OldPlugins$WithSetting overrides softDeletes");
  }

  @Test
  void eachReleasedMethodIsEitherCalledOrRefused() throws IOException {
    assertThat(released("targets/Target"))
        .isNotEmpty()
        .allMatch(it -> exists(it, Target.class) != RemovedMethods.OF_TARGET.contains(it));
    assertThat(released("sink/Sink"))
        .isNotEmpty()
        .allMatch(it -> exists(it, Sink.class) != RemovedMethods.isOfSink(it));
  }

  private static boolean exists(String signature, Class<?> type) {
    return Stream.of(type.getMethods())
        .map(RemovedMethodsTest::signatureOf)
        .anyMatch(signature::equals);
  }

  private static String signatureOf(Method method) {
    return "%s %s(%s)"
        .formatted(
            method.getReturnType().getSimpleName(),
            method.getName(),
            Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ")));
  }

  /** Returns the methods of an interface in release 1.3.0, with its defaults. */
  private static List<String> released(String type) throws IOException {
    List<String> signatures = new ArrayList<>();
    try (ZipFile jar = new ZipFile(OLD_API.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().matches("dev/millrace/" + type + "(Defaults)?\\.class")) {
          for (MethodModel method :
              ClassFile.of().parse(jar.getInputStream(entry).readAllBytes()).methods()) {
            signatures.add(PluginClasses.signature(method));
          }
        }
      }
    }
    return signatures;
  }
}
