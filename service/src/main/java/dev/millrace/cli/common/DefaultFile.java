package dev.millrace.cli.common;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The configuration file of a command that names none. */
public final class DefaultFile {
  /**
   * Users of {@code init} have MONGO_URI set, which alone would configure a pipeline into NATS.
   * Files contain this line, so it must never change.
   */
  public static final String PREFERRED =
      "# millrace: prefer this file to a pipeline from environment variables";

  private DefaultFile() {}

  /**
   * Empty if the folder has none, or if the environment variables configure a pipeline and the file
   * lacks {@link #PREFERRED}.
   */
  static Optional<Path> in(Path folder, Console console) {
    Optional<Path> found =
        Stream.of("millrace.yaml", "millrace.yml")
            .map(folder::resolve)
            .filter(Files::exists)
            .findFirst();
    if (found.isPresent()
        && new ConfigReader(console.environment()).hasPipelineInVariables()
        && !isPreferred(found.get())) {
      console
          .err()
          .println(
              "%1$s is not used, because environment variables such as MONGO_URI configure a pipeline; to use the file, add -f %1$s"
                  .formatted(found.get()));
      return Optional.empty();
    }
    return found;
  }

  private static boolean isPreferred(Path file) {
    try {
      return Files.isRegularFile(file)
          && SavedText.of(SavedText.bytesOf(file, SavedText.MOST_CONFIG_MIB)).contains(PREFERRED);
    } catch (IOException unreadable) {
      // A pipeline from variables must not depend on this file.
      return false;
    }
  }
}
