package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program from the Python package index, in its own virtual environment and pinned by version.
 * {@link Binaries#python} installs it.
 *
 * @param project its name on the index
 * @param version the exact version
 * @param more further requirements, in pip's syntax
 * @param command the file in the environment's {@code bin} that starts it
 */
public record PythonProgram(String project, String version, List<String> more, String command) {
  /**
   * Singer's tap for MongoDB; it pins all that it needs itself. Its simplejson is built from
   * source, because the wheel for a new Python lacks the C encoder, which would distort the
   * benchmark.
   */
  public static final PythonProgram TAP_MONGODB =
      new PythonProgram("tap-mongodb", "3.3.0", List.of("--no-binary=simplejson"), "tap-mongodb");

  /** Written last: an environment without it was never finished. */
  private static final String READY = "millrace-ready";

  private static final String REMEDY =
      "Install python3 with its venv and pip, and let pip reach a package index.";

  public PythonProgram {
    more = List.copyOf(more);
  }

  /** Its name and exact version, in pip's syntax. */
  public String requirement() {
    return project + "==" + version;
  }

  /**
   * Creates the environment unless it exists. Its scripts contain absolute paths, so it is created
   * in its final place; an interrupted one lacks the marker file and is created again.
   *
   * @return the command
   * @throws ServerUnavailable if Python, its venv, pip or the index is missing
   */
  Path install(Path python, CacheFolder cache) {
    Path folder = cache.folder().resolve(folderName());
    try {
      if (!isReady(folder)) {
        cache.locked(
            folderName(),
            () -> {
              if (!isReady(folder)) {
                make(python, folder, cache);
              }
            });
      }
    } catch (IOException e) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_FOUND,
          "Cannot install %s: %s. %s".formatted(requirement(), e.getMessage(), REMEDY),
          e);
    }
    return command(folder);
  }

  private void make(Path python, Path folder, CacheFolder cache) throws IOException {
    cache.report("installing " + requirement());
    Folders.delete(folder);
    run("python3 -m venv", List.of(python.toString(), "-m", "venv", folder.toString()));
    List<String> pip = new ArrayList<>();
    pip.add(folder.resolve("bin/python").toString());
    pip.addAll(
        List.of(
            "-m",
            "pip",
            "install",
            "--quiet",
            "--no-input",
            "--no-compile",
            "--disable-pip-version-check"));
    pip.add(requirement());
    pip.addAll(more);
    run("pip", pip);
    if (!Files.isExecutable(command(folder))) {
      throw new IOException("the package does not contain the command " + command);
    }
    Files.createFile(folder.resolve(READY));
    cache.report("ready: " + command(folder));
  }

  private static void run(String what, List<String> line) throws IOException {
    Processes.run(line, Downloads.DEADLINE).requireSuccess(what);
  }

  /** If its Python was uninstalled, the environment has a broken link. */
  private boolean isReady(Path folder) {
    return Files.exists(folder.resolve(READY))
        && Files.isExecutable(folder.resolve("bin/python"))
        && Files.isExecutable(command(folder));
  }

  private Path command(Path folder) {
    return folder.resolve("bin").resolve(command);
  }

  private String folderName() {
    int pins = more.hashCode();
    return "%s-%s%s"
        .formatted(project, version, more.isEmpty() ? "" : "-" + Integer.toHexString(pins));
  }
}
