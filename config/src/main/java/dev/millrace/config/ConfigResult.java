package dev.millrace.config;

import java.util.List;

/** The result of reading a configuration. */
public sealed interface ConfigResult {
  record Valid(MillraceConfig config) implements ConfigResult {}

  /**
   * The configuration is invalid.
   *
   * @param problems all errors, in the order of the file; at least one
   */
  record Faulty(List<ConfigProblem> problems) implements ConfigResult {
    public Faulty {
      problems = List.copyOf(problems);
    }
  }
}
