package dev.millrace.writer.columns;

/** The names that a target allows for columns. */
public interface ColumnNames {
  /**
   * Returns the name unchanged if the target allows it for a column, or else an allowed substitute.
   */
  String fitting(String name);

  /** Whether the target treats the two names as equal, for example because it ignores case. */
  boolean isSameName(String one, String other);

  /** Whether the name belongs to a system column, or is not allowed for a column. */
  boolean isReservedColumn(String name);

  /**
   * Returns the text unchanged if the target can store it in a text column, or else an escaped
   * form.
   *
   * @param text JSON, or a name such as a field's path
   */
  default String storable(String text) {
    return text;
  }
}
