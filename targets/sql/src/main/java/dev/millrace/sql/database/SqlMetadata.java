package dev.millrace.sql.database;

import dev.millrace.model.Namespace;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the database's catalog. Changes nothing. */
public interface SqlMetadata {
  /** Whether there is a table or view of that name. */
  boolean exists(Connection connection, String name) throws SQLException;

  /** Whether another kind of object, such as an index, keeps a table from having the name. */
  boolean isNameBlocked(Connection connection, String name) throws SQLException;

  /** The names of all tables except Millrace's bookkeeping. */
  List<String> tableNames(Connection connection) throws SQLException;

  /** The tables that have this column, by one query. */
  Set<String> tablesWithColumn(Connection connection, String column) throws SQLException;

  /** Empty if the table does not exist, or lacks the key or {@code document}. */
  Optional<OptionalColumns> optionalColumns(Connection connection, String table)
      throws SQLException;

  /** Whether a table has a column. */
  boolean hasColumn(Connection connection, String table, String column) throws SQLException;

  /** The names of a table's columns. */
  List<String> columnNames(Connection connection, String table) throws SQLException;

  /** The names of the columns of all tables, by one query. */
  Map<String, Set<String>> columnNamesByTable(Connection connection) throws SQLException;

  /** The names of the columns that have a default, or are generated. */
  List<String> columnsWithDefault(Connection connection, String table) throws SQLException;

  /** Returns each column's {@link ColumnValues#typeName} by its name, in the table's order. */
  Map<String, String> columnTypes(Connection connection, String table) throws SQLException;

  /** Describes each column by its name, in the table's order. */
  Map<String, ColumnDefinition> columnDefinitions(Connection connection, String table)
      throws SQLException;

  /**
   * Returns a text that changes with the types and defaults of a table's columns. Empty if {@link
   * #columnDefinitions} costs no more than such a text would.
   */
  default Optional<String> typesRevision(Connection connection, String table) throws SQLException {
    return Optional.empty();
  }

  /**
   * Looks up a type that the setting {@code types} names. The result has no default.
   *
   * @throws dev.millrace.model.MillraceException {@code Fatal} if the database has no such type
   */
  default UserType namedType(Connection connection, String name) throws SQLException {
    throw new IllegalArgumentException("the settings of this database accept no type " + name);
  }

  /** Whether both are spellings of one SQL type. */
  default boolean isSameType(Connection connection, String one, String other) throws SQLException {
    return one.equalsIgnoreCase(other);
  }

  /** Returns a column's type and collation, as in {@code CREATE TABLE}. */
  String declaredType(Connection connection, String table, String column) throws SQLException;

  /**
   * Returns the column that a user has created for a field in advance. If there is none, returns
   * {@code otherwise}, which the caller must add.
   *
   * @param name the candidate: an existing column that belongs to no field yet
   */
  default FieldColumn preparedColumn(
      Connection connection, String table, String name, FieldColumn otherwise) throws SQLException {
    return otherwise;
  }

  /**
   * What users would lose if the table were dropped and created again, in words for messages:
   * views, indexes, triggers, privileges, columns and more.
   *
   * @param own the columns that Millrace added to the standard ones
   */
  List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException;

  /**
   * The {@linkplain #attachments attachments} for which a table stays when its collection is gone.
   * No later collection uses the table of one of MongoDB's temporary collections, so a database may
   * ignore there what it attaches to every new table.
   */
  default List<String> reasonsToKeep(
      Connection connection, Namespace collection, String table, Collection<String> own)
      throws SQLException {
    return attachments(connection, table, own);
  }

  /**
   * Describes the views, generated columns, indexes and other objects that may read a table's
   * column {@code document}.
   */
  List<String> documentReaders(Connection connection, String table) throws SQLException;

  /** The tables that have a usable partial index whose name begins with this text. */
  Set<String> tablesWithPartialIndex(Connection connection, String prefix) throws SQLException;

  /**
   * Returns each column's number by its name. Only a drop and a new column of that name raise it.
   */
  Map<String, Integer> columnNumbers(Connection connection, String table) throws SQLException;

  /** Whether each user who may write to {@code model} may also write to {@code table}. */
  default boolean hasWritersOf(Connection connection, String table, String model)
      throws SQLException {
    return true;
  }

  TableNumbering tableNumbering();
}
