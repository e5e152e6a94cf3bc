package dev.millrace.cli.common;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/**
 * Also accepts the configuration file as an argument, for commands that have no other arguments.
 */
public final class ConfigOptions extends ConfigFileOptions {
  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = {
        "Configuration file in YAML, the same as --file. Default: usually ./millrace.yaml."
      })
  @Nullable Path positional;

  @Override
  Stream<Path> files() {
    return Stream.concat(Stream.ofNullable(positional), super.files());
  }
}
