package dev.millrace.targets.postgres.rows;

import dev.millrace.internal.advice.PrintedSql;

/** Writes names into the text of statements. */
public final class Identifiers {
  private Identifiers() {}

  public static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** As {@link #quote}, for a statement that the user runs. */
  public static String printed(String name) {
    return PrintedSql.withEscapes(quote(name));
  }
}
