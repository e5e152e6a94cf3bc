package dev.millrace.packaging;

import static java.util.stream.Collectors.joining;

import dev.millrace.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Millrace as the packages have it. The property {@code millrace.home} names an unpacked archive.
 * Without it, the runnable jar runs on this JDK, limited to the modules of the packaged runtime.
 */
public final class ShippedProgram {
  static final Path JAR = Path.of("../service/target/millrace.jar").toAbsolutePath();

  private final Path folder;
  private final Path home;
  private final Path runtime;
  private final List<String> runtimeOptions;

  /** Programs run in the folder, and leave their files there. */
  public ShippedProgram(Path folder) throws IOException {
    this.folder = folder;
    String unpacked = System.getProperty("millrace.home");
    if (unpacked != null) {
      home = Path.of(unpacked);
      runtime = home.resolve("runtime");
      runtimeOptions = List.of();
    } else {
      home = folder.resolve("home");
      Path lib = Files.createDirectories(home.resolve("lib"));
      Files.copy(
          Path.of("../millrace"), home.resolve("millrace"), StandardCopyOption.COPY_ATTRIBUTES);
      Files.copy(Path.of("../.mvn/find-jdk.sh"), lib.resolve("find-jdk.sh"));
      Files.copy(JAR, lib.resolve("millrace.jar"));
      runtime = Path.of(System.getProperty("java.home"));
      runtimeOptions = List.of("--limit-modules=" + packagedModules());
    }
  }

  private static String packagedModules() throws IOException {
    return Files.readAllLines(Path.of("../package/modules")).stream()
        .map(line -> line.replaceAll("#.*", "").strip())
        .filter(module -> !module.isEmpty())
        .collect(joining(","));
  }

  /** The folder with the launcher. */
  public Path home() {
    return home;
  }

  public Path runtime() {
    return runtime;
  }

  /** Starts the launcher, with these options for Java. */
  Program millrace(String javaOptions, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add("env");
    command.add("JAVA_OPTS=" + String.join(" ", runtimeOptions) + " " + javaOptions);
    command.add("XDG_STATE_HOME=" + folder.resolve("state"));
    command.add(home.resolve("millrace").toString());
    command.addAll(List.of(arguments));
    return new Program(folder, command);
  }

  /**
   * Starts a Bash script that has {@code millrace} and the programs in {@code tools} on its path.
   * The first command that fails ends it.
   */
  Program shell(Path tools, String script) throws IOException {
    return new Program(
        folder,
        List.of(
            "env",
            "PATH=%s:%s:%s".formatted(home, tools, System.getenv("PATH")),
            // The demo finds its servers in the cache. A class archive there would outlive this
            // test.
            "XDG_CACHE_HOME="
                + System.getenv()
                    .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
            "JAVA_OPTS=-XX:-AutoCreateSharedArchive " + String.join(" ", runtimeOptions),
            "XDG_STATE_HOME=" + folder.resolve("state"),
            "bash",
            "-e",
            "-o",
            "pipefail",
            "-c",
            script));
  }

  /** Starts a class of the tests on the same runtime. */
  Program java(Class<?> main) throws IOException {
    List<String> command = new ArrayList<>(runtimeOptions);
    command.addFirst(runtime.resolve("bin/java").toString());
    command.addAll(
        List.of("-cp", Path.of("target/test-classes").toAbsolutePath().toString(), main.getName()));
    return new Program(folder, command);
  }
}
