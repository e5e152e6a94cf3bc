package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Downloads files with Maven, from the repositories in the user's settings. */
final class DependencyPlugin {
  /** Maven cannot safely fill its repository from two processes, so its downloads share a lock. */
  static final String LOCK = "";

  private static final String PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";

  private DependencyPlugin() {}

  /**
   * Runs one of the plugin's goals. The caller must hold {@link #LOCK} of the cache.
   *
   * @param folder where Maven runs; it first reads the project that it finds there
   * @throws IOException if the download fails; the message has the reason in one line
   */
  static void run(Path maven, Path folder, String goal, List<String> options) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(maven.toString(), "-B", "-q", PLUGIN + ":" + goal));
    command.addAll(options);
    Processes.Result result = Processes.run(command, folder, Downloads.DEADLINE);
    if (result.status() != 0) {
      String reason =
          result
              .output()
              .lines()
              .filter(line -> line.contains("ERROR"))
              .findFirst()
              .orElse(result.output());
      throw new IOException("Maven could not download it: " + reason);
    }
  }
}
