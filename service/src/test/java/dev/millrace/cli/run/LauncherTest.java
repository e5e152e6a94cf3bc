package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.millrace.cli.common.CachedClasses;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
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

  /** Keeps the class archive as Millrace does. It first deletes the files in its arguments. */
  public static final class Caching {
    private Caching() {}

    public static void main(String[] arguments) throws IOException {
      CachedClasses.install();
      for (int i = 1; i < arguments.length; i++) {
        Files.delete(Path.of(arguments[i]));
      }
      System.out.print("done");
      CachedClasses.update();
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

    assertThat(option("RecordDynamicDumpInfo", "run", variables)).isEqualTo("false");
  }

  private Installation caching() throws IOException {
    Installation installed = new Installation(folder, Caching.class);
    installed.useControlGroups(folder.resolve("groups"));
    installed.keepOnly(Caching.class, CachedClasses.class);
    return installed;
  }

  /** Runs the command after a line of the shell, and checks that no trace of the cache shows. */
  private void assertUndisturbed(Installation installed, String before, String... arguments)
      throws Exception {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", before + " && exec \"$@\"", "bash"));
    command.addAll(installed.command(arguments));

    int exitCode = installed.launch(Map.of("HOME", folder.toString()), command).waitFor();

    assertThat(installed.stdout() + installed.stderr()).isEqualTo("done");
    assertThat(exitCode).isZero();
  }

  @Test
  void replacesADamagedClassArchiveAndKeepsACompleteOne() throws Exception {
    try (Installation installed = caching()) {
      assertUndisturbed(installed, "true", "check");
      Path archive;
      try (Stream<Path> cached = Files.list(folder.resolve(".cache/millrace"))) {
        archive = cached.filter(it -> it.toString().endsWith(".jsa")).findFirst().orElseThrow();
      }

      for (int written : new int[] {0, 8192}) {
        Files.delete(archive);
        Files.write(archive, new byte[written]);
        assertUndisturbed(installed, "true", "check");

        assertThat(Files.size(archive)).isGreaterThan(written);
      }

      Path complete = Files.createLink(folder.resolve("complete"), archive);
      assertUndisturbed(installed, "true", "check");
      assertThat(Files.isSameFile(archive, complete)).isTrue();
    }
  }

  @Test
  void aCacheWithoutRoomChangesNeitherExitCodeNorOutput() throws Exception {
    try (Installation installed = caching()) {
      // Writes fail as on a full disk, but the free space does not show it.
      assertUndisturbed(installed, "ulimit -f 64", "check");

      assertThat(folder.resolve(".cache/millrace")).isEmptyDirectory();
    }
  }

  @Test
  void aCacheThatIsDeletedDuringTheRunChangesNeitherExitCodeNorOutput() throws Exception {
    try (Installation installed = caching()) {
      assertUndisturbed(installed, "true", "check", folder.resolve(".cache/millrace").toString());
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

    assertThat(option("RecordDynamicDumpInfo", "run", variables)).isEqualTo("false");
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

    String creates = option("RecordDynamicDumpInfo", "check", Map.of("HOME", folder.toString()));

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
