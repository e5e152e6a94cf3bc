package dev.millrace.targets.postgres.rows;

/** Writes names into the text of statements. */
public final class Identifiers {
  private Identifiers() {}

  public static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
