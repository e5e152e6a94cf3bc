package dev.millrace.config;

/**
 * One error in a configuration.
 *
 * @param key the variable's name, or the path in the file: {@code pipelines[0].sink.type}
 * @param found describes the configured value; never a secret
 * @param expected what to write instead
 */
public record ConfigProblem(String key, String found, String expected) {
  @Override
  public String toString() {
    return key + ": found " + found + "; expected " + expected;
  }
}
