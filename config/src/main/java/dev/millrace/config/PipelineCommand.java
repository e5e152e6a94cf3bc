package dev.millrace.config;

import java.util.Map;

/**
 * A subcommand that replaces another program, and runs pipelines without a configuration file. It
 * is found by the service loader, and declares its name, help and options with picocli's
 * annotations.
 */
public interface PipelineCommand {
  /** Builds the configuration from the options and the environment. Each reload calls it again. */
  ConfigResult read(Map<String, String> environment);

  /**
   * Whether the user has asked for what {@code millrace run --overwrite} does. It applies only to
   * the start, and to no reload.
   */
  default boolean overwrites() {
    return false;
  }
}
