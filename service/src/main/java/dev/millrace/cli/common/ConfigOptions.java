package dev.millrace.cli.common;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/**
 * Also accepts the configuration file as an argument, for commands that have no other arguments.
 */
public final class ConfigOptions extends ConfigFileOptions {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = {"Configuration file in YAML, the same as --file. Default: see there."})
  @Nullable Path bare;

  @Override
  @Nullable Path file() {
    if (bare != null && file != null) {
      throw CommandFailure.usage(
          "give one configuration file, not two: found " + bare + " and --file " + file);
    }
    return bare == null ? file : bare;
  }
}
