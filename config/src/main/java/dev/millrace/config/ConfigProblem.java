package dev.millrace.config;

/**
 * One error in a configuration.
 *
 * @param key the variable's name, or the path in the file: {@code pipelines[0].sink.type}
 * @param found describes the configured value; never a secret
 * @param expected what to write instead
 */
public record ConfigProblem(String key, String found, String expected) {
  static final String VALID_YAML =
      "YAML without duplicate keys; put texts with special characters in quotes (inside {…} and […] also ${NAME})";

  /** Whether the whole file cannot be parsed. */
  public boolean breaksSyntax() {
    return expected.equals(VALID_YAML);
  }

  @Override
  public String toString() {
    return key + ": found " + found + "; expected " + expected;
  }
}
