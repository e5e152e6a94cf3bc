package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.millrace.testing.SystemTest;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that a real JVM has after the launcher has started it. */
@SystemTest
class LauncherTest {
  @TempDir Path folder;

  /** Prints the JVM's option that follows the command. */
  public static final class PrintOption {
    private PrintOption() {}

    public static void main(String[] arguments) {
      System.out.print(
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
              .getVMOption(arguments[1])
              .getValue());
    }
  }

  public static final class PrintFolder {
    private PrintFolder() {}

    public static void main(String[] arguments) {
      System.out.print(Path.of("").toAbsolutePath());
    }
  }

  @Test
  void staysInAFolderThatTheUserCannotRead() throws Exception {
    Path unreadable = Files.createDirectory(folder.resolve("private")).toRealPath();
    try (Installation installed = new Installation(folder, PrintFolder.class)) {
      installed.keepOnly(PrintFolder.class);
      List<String> command =
          new ArrayList<>(
              List.of(
                  "sh", "-c", "cd \"$0\" && chmod 300 . && exec \"$@\"", unreadable.toString()));
      if (System.getProperty("user.name").equals("root")) {
        // Without these capabilities, the permissions of a folder apply to root too.
        String dropped = "=-dac_override,-dac_read_search";
        command.addAll(List.of("setpriv", "--bounding-set" + dropped, "--inh-caps" + dropped));
      }
      command.addAll(installed.command("copy"));

      installed.launch(Map.of(), command).waitFor();

      assertThat(installed.stdout()).as(installed.stderr()).isEqualTo(unreadable.toString());
    } finally {
      Files.delete(unreadable);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"LANG", "LC_TIME"})
  void findsAFolderWithAnAccentIfALocaleIsNotInstalled(String variable) throws Exception {
    Map<String, String> variables = new HashMap<>(Map.of("LANG", "C.UTF-8"));
    variables.put(variable, "xx_XX.UTF-8");
    // The shell spells and removes the name, because this JVM may have no locale itself.
    String inFolder =
        "f=$0/$(printf 'M\\303\\272sica'); mkdir \"$f\"; cd \"$f\"; \"$@\"; rmdir \"$f\"";
    try (Installation installed = new Installation(folder, PrintFolder.class)) {
      List<String> command = new ArrayList<>(List.of("sh", "-c", inFolder, folder.toString()));
      command.addAll(installed.command("copy"));

      installed.launch(variables, command).waitFor();

      assertThat(installed.stdout()).as(installed.stderr()).endsWith("/Música");
    }
  }

  private String option(String name, String command, Map<String, String> variables)
      throws Exception {
    try (Installation installed = new Installation(folder, PrintOption.class)) {
      installed.useControlGroups(folder.resolve("groups"));
      int status = installed.start(variables, command, name).waitFor();
      assertThat(status).as(installed.stdout() + installed.stderr()).isZero();
      return installed.stdout();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_OPTS, -Dother=1, UseSerialGC, true",
    "JAVA_OPTS, -XX:+UseG1GC, UseG1GC, true",
    "JAVA_TOOL_OPTIONS, -Xmx1g\t-XX:+UseParallelGC, UseParallelGC, true",
    "JDK_JAVA_OPTIONS, \"-XX:+UseG1GC\", UseG1GC, true",
    "_JAVA_OPTIONS, -XX:+UseG1GC -Xmx64m, MaxHeapSize, 67108864",
    "JAVA_TOOL_OPTIONS, -Xms64m, InitialHeapSize, 67108864"
  })
  void givenOptionsReplaceTheDefaults(String variable, String given, String name, String value)
      throws Exception {
    assertThat(option(name, "run", Map.of(variable, given))).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"-Dother=1, 3", "-XX:SurvivorRatio=5, 5", "-Xmx64m, 8", "-XX:+UseG1GC, 8"})
  void verifyGetsLargerSurvivorSpacesUnlessTheUserShapesTheHeap(String given, String ratio)
      throws Exception {
    assertThat(option("SurvivorRatio", "verify", Map.of("JAVA_TOOL_OPTIONS", given)))
        .isEqualTo(ratio);
  }

  @ParameterizedTest
  @ValueSource(strings = {"@", "-XX:VMOptionsFile="})
  void aFileOfOptionsChoosesTheCollector(String prefix) throws Exception {
    Path file = Files.writeString(folder.resolve("options"), "-Xmx64m\r\n-XX:+UseG1GC\r\n");

    assertThat(option("UseG1GC", "run", Map.of("JAVA_OPTS", prefix + file))).isEqualTo("true");
  }

  @Test
  void writesNoClassArchiveDuringAFlightRecording() throws Exception {
    Map<String, String> variables =
        Map.of("HOME", folder.toString(), "JAVA_OPTS", "-XX:StartFlightRecording=settings=none");

    assertThat(option("AutoCreateSharedArchive", "run", variables)).isEqualTo("false");
  }

  /** A JVM that is killed while it writes leaves an empty file, or zeros in place of the header. */
  @Test
  void replacesAnUnfinishedClassArchiveAndKeepsACompleteOne() throws Exception {
    Map<String, String> home = Map.of("HOME", folder.toString());
    try (Installation installed = new Installation(folder, PrintOption.class)) {
      installed.useControlGroups(folder.resolve("groups"));
      installed.keepOnly(PrintOption.class);
      installed.start(home, "check", "UseSerialGC").waitFor();
      Path archive;
      try (Stream<Path> cached = Files.list(folder.resolve(".cache/millrace"))) {
        archive = cached.findFirst().orElseThrow();
      }

      for (int written : new int[] {0, 8192}) {
        Files.delete(archive);
        Files.write(archive, new byte[written]);
        installed.start(home, "check", "UseSerialGC").waitFor();

        assertThat(installed.stderr()).isEmpty();
        assertThat(Files.size(archive)).isGreaterThan(written);
      }

      Path complete = Files.createLink(folder.resolve("complete"), archive);
      installed.start(home, "check", "UseSerialGC").waitFor();
      assertThat(Files.isSameFile(archive, complete)).isTrue();
    }
  }

  @Test
  void doesNotOverwriteTheUsersClassArchive() throws Exception {
    Map<String, String> variables =
        Map.of(
            "HOME",
            folder.toString(),
            "JAVA_OPTS",
            "-XX:SharedArchiveFile=" + folder.resolve("own.jsa"));

    assertThat(option("AutoCreateSharedArchive", "run", variables)).isEqualTo("false");
  }

  @ParameterizedTest
  @CsvSource({
    "memory.max, 536870912, false",
    "memory.max, max, true",
    "memory/memory.limit_in_bytes, 1073741824, false",
    "memory/memory.limit_in_bytes, 9223372036854771712, true"
  })
  void writesAClassArchiveOnlyWithMemoryToSpare(String file, String limit, boolean writes)
      throws Exception {
    Files.createDirectories(folder.resolve("groups/memory"));
    Files.writeString(folder.resolve("groups").resolve(file), limit + "\n");

    String creates = option("AutoCreateSharedArchive", "check", Map.of("HOME", folder.toString()));

    assertThat(creates).isEqualTo(Boolean.toString(writes));
  }

  @Test
  void keepsTheLogThatThePlatformAsksFor() throws Exception {
    Path log = folder.resolve("gc.log");

    option("UseSerialGC", "run", Map.of("JAVA_TOOL_OPTIONS", "-Xlog:gc:file=" + log));

    assertThat(log).content().contains("Using Serial");
  }

  @ParameterizedTest
  @CsvSource({"run, 256", "check, 32"})
  void aCommandBesideAnInstanceBeginsWithASmallHeap(String command, long mib) throws Exception {
    assertThat(option("InitialHeapSize", command, Map.of())).isEqualTo(Long.toString(mib << 20));
  }
}
