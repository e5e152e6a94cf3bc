package dev.millrace.sql.table;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.table.MissingValues;
import dev.millrace.writer.columns.FieldColumn;
import java.util.List;

/** Describes the postponed changes of one table, for the log, the status and {@code verify}. */
public record PostponedMessages(Dialect dialect, String table) {
  private static final String CODE = "POSTPONED";

  public Finding waiting(List<FieldColumn> columns, Refusal why, List<String> statements) {
    return Warning.of(
            dialect.code(CODE),
            "table {table} lacks new columns ({column}), because {}",
            table,
            names(columns),
            why.reason())
        .advice(
            "Rows keep arriving, and `document` has the values. Millrace tries again by itself, and then fills the columns{}",
            why.needsPerson()
                ? Phrase.of(
                    ". Remove the cause, or run as the table's owner: {statement}",
                    columns.stream().allMatch(PostponedMessages::mayBeNamed)
                        ? String.join("; ", statements)
                        : "ALTER TABLE … ADD COLUMN for each of its rows in %s that has is_missing"
                            .formatted(dialect.shown("millrace_columns")))
                : "")
        .naming("table", table)
        .finding();
  }

  public Finding filling(List<FieldColumn> columns) {
    return Warning.of(
            dialect.code(CODE),
            "new columns of table {table} ({column}) are NULL in some rows until Millrace has filled them from `document`",
            table,
            names(columns))
        .finding(Finding.Level.OK);
  }

  public Finding unfilled(List<FieldColumn> columns, Refusal why) {
    return Warning.of(
            dialect.code(CODE),
            "new columns of table {table} ({column}) are NULL in some rows, because {}",
            table,
            names(columns),
            why.reason())
        .advice("`document` has the values. Millrace tries again by itself")
        .naming("table", table)
        .finding();
  }

  public Finding readingText() {
    return Warning.of(
            dialect.code(CODE),
            "Millrace is searching table {table} for numbers and dates in text that an older version has left out of their columns",
            table)
        .finding(Finding.Level.OK);
  }

  public Finding filledFromText(FieldColumn column) {
    return Warning.of(
            dialect.code(CODE),
            "incremental models of table {table} need a full load, because older rows get values in column {column} without a new `changed_at`",
            table,
            names(List.of(column)))
        .advice(
            "The column now reads text that an older version left out. Load them when the log says that the table has no postponed changes left")
        .naming("table", table)
        .finding();
  }

  public Finding textRejected(Refusal why) {
    return Warning.of(
            dialect.code(CODE),
            "some older rows of table {table} stay without the numbers or dates that they have as text, because {}",
            table,
            why.reason())
        .advice(
            "They list these fields in `_mismatches`. Remove the cause, and run `millrace snapshot`")
        .naming("table", table)
        .finding();
  }

  public Finding undropped(Refusal why) {
    return Warning.of(
            dialect.code(CODE),
            "table {table} of a dropped or renamed collection is empty but still exists, because {}",
            table,
            why.reason())
        .advice("Millrace tries again by itself")
        .naming("table", table)
        .finding();
  }

  public Finding failed(Refusal why) {
    return Warning.of(
            dialect.code(CODE),
            "a change of table {table} is incomplete, because {}",
            table,
            why.reason())
        .advice("Millrace tries again by itself")
        .naming("table", table)
        .finding();
  }

  public Finding due() {
    return Warning.of(dialect.code(CODE), "Millrace is completing a change of table {table}", table)
        .finding(Finding.Level.OK);
  }

  /** Names the columns, except for those whose names look like data. */
  public static String names(List<FieldColumn> columns) {
    return ColumnWarnings.names(
        columns.stream()
            .map(it ->
                mayBeNamed(it) ? it : new FieldColumn(it.field(), MissingValues.UNNAMED, it.type()))
            .toList());
  }

  /**
   * Whether a message may name the column. The API shows messages without a token, and a field's
   * name can be user data.
   */
  private static boolean mayBeNamed(FieldColumn column) {
    return !MissingValues.shown(column.field()).contains(MissingValues.UNNAMED);
  }
}
