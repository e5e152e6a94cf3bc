package dev.millrace.sql.database;

import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** What differs between databases when a column gets another type. */
public interface SqlRetyping {
  /**
   * Describes all that a user has built on a column, such as views, indexes and grants. Only a
   * column without any of these may be replaced by a new one.
   */
  List<String> uses(Connection connection, String table, String column) throws SQLException;

  /**
   * Describes all that keeps a column from getting this type. It tries statements and undoes them,
   * so the transaction must be able to write.
   */
  List<String> obstacles(Connection connection, String table, FieldColumn column, FieldColumn next)
      throws SQLException;

  /**
   * Whether the database sends the table's changes to subscribers. They would fail at a column that
   * exists only for a time.
   */
  boolean isPublished(Connection connection, String table) throws SQLException;

  /**
   * Keeps other sessions from reading or altering the table; none if they cannot alter it anyway.
   */
  List<String> lockSql(String table);

  /**
   * Gives a column the type and the values of another one, and drops that. The statements keep the
   * column's {@link #uses}, or fail.
   */
  List<String> replaceSql(
      Connection connection, String table, FieldColumn column, FieldColumn filled)
      throws SQLException;

  /** Selects {@code document} as text. It may leave out all top-level fields except this one. */
  String documentWith(String field, OptionalColumns columns);
}
