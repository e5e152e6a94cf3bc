package dev.millrace.cli.common;

import dev.millrace.config.ConfigReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The configuration file of a command that names none. */
final class DefaultFile {
  private DefaultFile() {}

  /** Empty if the folder has none, or if the environment variables configure a pipeline. */
  static Optional<Path> in(Path folder, Console console) {
    Optional<Path> found =
        Stream.of("millrace.yaml", "millrace.yml")
            .map(folder::resolve)
            .filter(Files::exists)
            .findFirst();
    if (found.isPresent() && new ConfigReader(console.environment()).hasPipelineInVariables()) {
      console
          .err()
          .println(
              "%1$s is not used, because environment variables such as MONGO_URI configure a pipeline; to use the file, add -f %1$s"
                  .formatted(found.get()));
      return Optional.empty();
    }
    return found;
  }
}
