package dev.millrace.sql.database;

import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Column definitions, and the statements that create and alter tables. Methods that end in {@code
 * Sql} only build text; they may read the catalog for it.
 */
public interface SqlDdl {
  /** The definition of {@code id}. */
  String keyColumn();

  /** The definition of {@code document}. */
  String documentColumn();

  /** The definition of {@code version}. */
  String versionColumn();

  /** The type and constraints of a column of unique table names. */
  String tableNameType();

  /** The type of a column for a point in time. */
  String timestampType();

  /**
   * Adds columns to a table.
   *
   * @param columns their definitions, as in {@code CREATE TABLE}
   */
  List<String> addColumnsSql(String table, List<String> columns);

  /**
   * Changes the types of columns in place, and may set their values to NULL. The statements keep
   * indexes, constraints and privileges, or fail.
   *
   * @param columns the current columns, each with what it becomes
   */
  List<String> changeColumnTypesSql(
      Connection connection, String table, Map<FieldColumn, FieldColumn> columns)
      throws SQLException;

  /**
   * Prepares columns for new values, if the database declares a column by the values it holds.
   *
   * @param rows each begins with the stored values of the columns
   */
  default void widenForValues(
      Connection connection, String table, List<FieldColumn> columns, List<@Nullable Object[]> rows)
      throws SQLException {}

  /**
   * As {@link #widenForValues}, for the values of another table.
   *
   * @param columns for each column of {@code from}, the one of {@code to} that gets its values
   */
  default void widenForCopy(
      Connection connection, String from, String to, Map<String, String> columns)
      throws SQLException {}

  /** Gives columns that an older version has declared today's SQL types, and keeps their values. */
  default List<String> upgradeDeclarationsSql(
      Connection connection, String table, Map<String, ColumnType> columns) throws SQLException {
    return List.of();
  }

  /** Drops a column. Empty if that would silently remove something else, such as an index. */
  Optional<String> dropColumnSql(Connection connection, String table, String column)
      throws SQLException;

  /** Creates one index on these columns, under an unused name. */
  default String createIndexSql(Connection connection, String table, List<String> columns)
      throws SQLException {
    return createIndexSql(connection, table, String.join("_", columns), columns);
  }

  /**
   * @param label follows {@code millrace_} in the index's name
   */
  String createIndexSql(Connection connection, String table, String label, List<String> columns)
      throws SQLException;

  /**
   * Records where Millrace's own tables are, if the database offers a choice. Call it under {@link
   * SqlLocks#lockSetup}, in the transaction that creates the first of them.
   *
   * @throws dev.millrace.model.MillraceException {@code Fatal} if an earlier start chose otherwise
   */
  default void claimPlaceOfRecords(Connection connection) throws SQLException {}

  /**
   * Takes from anonymous users the rights that the database gives them on each new table. Call it
   * after each {@code CREATE TABLE}, in the same transaction.
   */
  default void closeToAnonymous(Connection connection, String table) throws SQLException {}

  /** Renames a table within its schema. */
  String renameTableSql(String table, String name);

  /** Sets whether views and triggers follow a renamed table. Empty if they always do. */
  default String followRenamesSql(boolean follow) {
    return "";
  }

  /** Creates table {@code name} from the rows that match. Only its owner can read it. */
  void createPrivateCopy(Connection connection, String table, String name, String condition)
      throws SQLException;

  /** Lets a table without a primary key accept updates, if the database replicates it. */
  default void ensureReplicaIdentity(Connection connection, String table, boolean isNew)
      throws SQLException {}
}
