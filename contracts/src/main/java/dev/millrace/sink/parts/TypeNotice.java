package dev.millrace.sink.parts;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnType;
import java.time.Instant;

/** What a user must know about the type of one column. */
public sealed interface TypeNotice {
  Namespace collection();

  /** The field's path from the document's root. Its names can be private data. */
  String field();

  /** Describes it without values and private names. */
  Finding finding();

  /** The column has a new type, so earlier counts of its missing values are outdated. */
  record Changed(Namespace collection, String field, Instant time, Finding finding)
      implements TypeNotice {}

  /**
   * A text column has numbers, dates or booleans, or a JSON column has only values of one other
   * type. Millrace may not change it by itself, so the finding names the command.
   *
   * @param comparedAs the column's type
   */
  record Needed(Namespace collection, String field, ColumnType comparedAs, Finding finding)
      implements TypeNotice {
    /** How queries compare the values of a column of this type, for a sentence. */
    public static String word(ColumnType comparedAs) {
      return comparedAs == ColumnType.JSON ? "JSON" : "text";
    }
  }
}
