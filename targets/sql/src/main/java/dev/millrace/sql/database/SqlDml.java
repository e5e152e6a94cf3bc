package dev.millrace.sql.database;

import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows, and builds the expressions in which databases differ. */
public interface SqlDml {
  /** Opens a writer for a collection's table. The caller closes it. */
  RowWriter rowWriter(Connection connection, TableShape shape, ChangeClock clock)
      throws SQLException;

  /** Returns the writer of a child table that has these columns for fields. */
  ElementWriter elementWriter(Connection connection, String table, List<FieldColumn> columns);

  /** The condition that two lists of values look the same to a reader. NULL equals NULL. */
  String areSame(List<String> some, List<String> others);

  /**
   * A quick test that precedes {@link #areSame}. If it is false, the two {@code jsonb} values
   * differ. If it is true, they still can.
   */
  default String mayBeSameJson(String one, String other) {
    return one + " = " + other;
  }

  /** A text type or expression, with the collation that compares bytes. */
  String bytewise(String text);

  /** The placeholder for a timestamp that is bound as ISO 8601 text. */
  String timestampParameter();

  /** An expression for a value of {@code changed_at}. */
  String changeTime(long micros);

  /** An expression for a timestamp without its fraction of a second. */
  String wholeSeconds(String time);

  /** An expression for the later of two timestamps, one of which may be NULL. */
  String laterOf(String one, String other);

  /** The condition that a column with JSON has an array with elements at this path. */
  String hasElementsSql(String column, List<String> path);

  /** An expression for exactly this text. */
  String literal(String text);

  /** An expression whose result is the SQL literal for a column's value, also for NULL. */
  String asLiteral(String column);

  /** Whether an administrator can limit the time of a statement. */
  boolean canLimitStatementTime();

  /**
   * The statements that make the open transaction use indexes whatever the statistics say, or that
   * undo this. Empty if the database needs none.
   */
  default List<String> forcingIndexes(boolean isForced) {
    return List.of();
  }
}
