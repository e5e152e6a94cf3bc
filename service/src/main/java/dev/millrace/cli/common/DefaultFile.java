package dev.millrace.cli.common;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the configuration file if the command line names none. */
public final class DefaultFile {
  /**
   * The line that gives a file priority over environment variables. {@code init} writes it, because
   * its users have set MONGO_URI, which alone would configure a pipeline into NATS. Existing files
   * contain this line, so it must never change.
   */
  public static final String PREFERRED =
      "# millrace: prefer this file to a pipeline from environment variables";

  private DefaultFile() {}

  /**
   * Returns the folder's configuration file, if it has one. Ignores the file if environment
   * variables configure a pipeline and the file lacks {@link #PREFERRED}.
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
          && SavedText.of(SavedText.bytesOf(file, SavedText.MAX_CONFIG_MIB)).contains(PREFERRED);
    } catch (IOException unreadable) {
      // An unreadable file must not stop a pipeline that environment variables configure.
      return false;
    }
  }
}
