package dev.millrace.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.CoreConstants;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A plugin that cannot be used is named in a warning, and the others work. */
class PluginsTest {
  private static final String SERVICE = "META-INF/services/dev.millrace.plugins.Greeting";

  private final Logger logger = (Logger) LoggerFactory.getLogger(Plugins.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  @TempDir Path folder;
  @TempDir Path classes;

  @BeforeEach
  void installOneThatWorks() throws IOException {
    log.start();
    // The simulator silences everything for the rest of its JVM.
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    jar("zebra.jar", compile(Map.of("Zebra", greeting("Zebra", "\"zebra\""))), "Zebra");
  }

  @AfterEach
  void detach() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  private List<String> found() {
    return new Plugins(Optional.of(folder))
        .find(Greeting.class, greeting -> List.of(greeting.name())).stream()
            .map(Greeting::name)
            .toList();
  }

  private String warning() {
    assertThat(log.list).hasSize(1);
    return log.list.getFirst().getFormattedMessage();
  }

  @Test
  void aMissingFolderHasNone() {
    assertThat(new Plugins(Optional.of(folder.resolve("no"))).find(Greeting.class, it -> List.of()))
        .isEmpty();
  }

  @Test
  void findsThePluginsAfterAnUnreadableFolder() throws IOException {
    Path locked = Files.createDirectory(folder.resolve("lost+found"));
    Files.setPosixFilePermissions(locked, Set.of());
    assertThat(found()).containsExactly("zebra");
    // Permissions do not apply to root.
    if (!Files.isReadable(locked)) {
      assertThat(warning()).contains("without the plugin lost+found");
    }
  }

  @Test
  void leavesOutADamagedJar() throws IOException {
    Files.writeString(folder.resolve("damaged.jar"), "half of it is missing");
    assertThat(found()).containsExactly("zebra");
    assertThat(warning()).startsWith("MR-PLUGIN: ").contains("damaged.jar is not a readable jar");
  }

  @Test
  void leavesOutAJarForANewerJava() throws IOException {
    Map<String, byte[]> compiled = compile(Map.of("Next", greeting("Next", "\"next\"")));
    // The upper byte of the version, in which a class file says what Java it is for.
    Objects.requireNonNull(compiled.get("Next.class"))[6] = 1;
    jar("next.jar", compiled, "Next");
    assertThat(found()).containsExactly("zebra");
    assertThat(warning()).contains("next.jar", "requires a newer Java than this one");
  }

  @Test
  void leavesOutANameThatIsInUse() throws IOException {
    jar("other.jar", compile(Map.of("Other", greeting("Other", "\"zebra\""))), "Other");
    assertThat(found()).containsExactly("zebra");
    assertThat(warning()).contains("zebra.jar", "the name zebra is in use already");
  }

  @Test
  void ignoresAPluginsCopyOfTheLibrary() throws IOException {
    Files.createDirectory(folder.resolve("rows"));
    jar("rows/rows.jar", compile(Map.of("Rows", greeting("Rows", "\"rows\""))), "Rows");
    Map<String, byte[]> moved = compile(Map.of("Moved", greeting("Moved", "\"rows\"")));
    jar("rows/millrace-core-1.3.0.jar", moved, "Moved");

    assertThat(found()).containsExactly("rows", "zebra");
    assertThat(log.list).isEmpty();
  }

  @Test
  void leavesOutAPluginThatRegistersNothing() throws IOException {
    jar("silent.jar", compile(Map.of("Silent", greeting("Silent", "\"silent\""))));
    assertThat(found()).containsExactly("zebra");
    assertThat(warning()).contains("silent.jar", "META-INF/services");
  }

  @Test
  void leavesABundleToItsTargetWithoutAWarning() throws IOException {
    jar("cloud-bundle-1.0.jar", compile(Map.of("Silent", greeting("Silent", "\"silent\""))));

    assertThat(found()).containsExactly("zebra");
    assertThat(log.list).isEmpty();
  }

  @Test
  void leavesALoginToItsTargetWithoutAWarning() throws IOException {
    jar("iam.jar", compile(Map.of("IamLoginModule", greeting("IamLoginModule", "\"iam\""))));

    assertThat(found()).containsExactly("zebra");
    assertThat(log.list).isEmpty();
  }

  @Test
  void leavesOutAPluginThatMissesAClass() throws IOException {
    Map<String, byte[]> compiled =
        compile(
            Map.of(
                "Lonely",
                greeting("Lonely", "Friend.NAME.toString()"),
                "Friend",
                "class Friend { static final Object NAME = \"friend\"; }"));
    compiled.remove("Friend.class");
    jar("lonely.jar", compiled, "Lonely");
    assertThat(found()).containsExactly("zebra");
    assertThat(warning()).contains("lonely.jar", "NoClassDefFoundError: Friend");
  }

  @Test
  void eachPluginUsesTheLibrariesThatItBrings() throws IOException {
    String library = CoreConstants.class.getName();
    for (String version : List.of("one", "two")) {
      Map<String, byte[]> compiled =
          compile(
              Map.of(
                  "Plugin",
                  greeting("Plugin", library + ".which()"),
                  "ch/qos/logback/core/CoreConstants",
                  """
                  package ch.qos.logback.core;
                  public class CoreConstants {
                    public static String which() { return "%s"; }
                  }
                  """
                      .formatted(version)));
      byte[] itself = Objects.requireNonNull(compiled.remove("Plugin.class"));
      Files.createDirectories(folder.resolve(version));
      jar(version + "/plugin.jar", Map.of("Plugin.class", itself), "Plugin");
      jar(version + "/library.jar", compiled);
    }
    assertThat(found()).containsExactly("one", "two", "zebra");
    assertThat(log.list).isEmpty();
  }

  private static String greeting(String name, String expression) {
    return "public class %s implements %s { public String name() { return %s; } }"
        .formatted(name, Greeting.class.getName(), expression);
  }

  private Map<String, byte[]> compile(Map<String, String> sources) throws IOException {
    Path out = Files.createTempDirectory(classes, "out");
    List<JavaFileObject> files = new ArrayList<>();
    sources.forEach((name, text) -> files.add(new Source(name, text)));
    List<String> options =
        List.of("-d", out.toString(), "-cp", locationOf(Greeting.class).toString(), "-proc:none");
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, options, null, files)
                .call())
        .isTrue();
    try (Stream<Path> all = Files.walk(out)) {
      return all.filter(Files::isRegularFile)
          .collect(Collectors.toMap(file -> out.relativize(file).toString(), PluginsTest::read));
    }
  }

  private static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String name, String text) {
      super(URI.create("string:///" + name + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private void jar(String name, Map<String, byte[]> files, String... registered)
      throws IOException {
    try (OutputStream file = Files.newOutputStream(folder.resolve(name));
        JarOutputStream jar = new JarOutputStream(file)) {
      for (Map.Entry<String, byte[]> each : files.entrySet()) {
        jar.putNextEntry(new ZipEntry(each.getKey()));
        jar.write(each.getValue());
      }
      if (registered.length > 0) {
        jar.putNextEntry(new ZipEntry(SERVICE));
        jar.write(String.join("\n", registered).getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
