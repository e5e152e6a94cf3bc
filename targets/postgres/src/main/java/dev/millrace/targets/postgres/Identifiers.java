package dev.millrace.targets.postgres;

/** Writes names into the text of statements. */
final class Identifiers {
  private Identifiers() {}

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
