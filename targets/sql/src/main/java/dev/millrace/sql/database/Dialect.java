package dev.millrace.sql.database;

import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.writer.columns.ColumnNames;
import java.util.List;

/**
 * Everything that differs between SQL databases: the rules for names, DDL, DML, metadata, locks and
 * errors. A dialect and the objects that it returns are immutable. Their methods that take a
 * connection work in that connection's open transaction.
 */
public interface Dialect extends ColumnNames {
  SqlDdl ddl();

  SqlDml dml();

  SqlMetadata metadata();

  SqlLocks locks();

  SqlErrors errors();

  SqlRetyping retyping();

  SqlConstraints constraints();

  /**
   * Whether the server may be a serverless one, which suspends itself while idle and is billed
   * while awake. Millrace then avoids needless requests.
   */
  default boolean maySleep() {
    return false;
  }

  /**
   * Whether the database can have replicas that get its rows but not its DDL. They stop at the
   * first row of a new table.
   */
  default boolean mayReplicateWithoutDdl() {
    return false;
  }

  /**
   * Returns the SQL types and conversions for the columns that each hold one field of a document.
   */
  ColumnValues columnValues();

  /**
   * Returns this database's error code for a problem, such as {@code MR-SQLITE-TABLE} for {@code
   * TABLE}.
   */
  String code(String problem);

  /** Quotes a table's name for use in SQL, and adds the schema if the database has schemas. */
  String quoted(String table);

  /** Returns SQL, or a part of it, as a message must have it for the user to run. */
  default String printed(String sql) {
    return PrintedSql.withPlaceholders(sql);
  }

  /** As {@link #quoted}, for a statement that the user runs. */
  default String printedTable(String table) {
    return printed(quoted(table));
  }

  /** Names one of Millrace's own tables in a message, with its schema if that is a separate one. */
  default String shown(String table) {
    return table;
  }

  /** Whether the database or Millrace reserves this table name. */
  boolean isReserved(String name);

  /**
   * Reverses {@link #storable}, which escapes the characters that the database's encoding cannot
   * store.
   */
  default String original(String stored) {
    return stored;
  }

  /** Quotes a column's name for use in SQL. */
  String quotedColumn(String name);

  /**
   * Returns the names of columns that {@code ALTER TABLE} cannot add, rename or drop, such as
   * SQLite's {@code rowid}.
   */
  default List<String> fixedColumnNames() {
    return List.of();
  }

  /** Whether this is one of {@link #fixedColumnNames}. */
  default boolean isFixedColumn(String name) {
    return fixedColumnNames().stream().anyMatch(it -> isSameName(it, name));
  }

  @Override
  default boolean isReservedColumn(String name) {
    return columnValues().isReserved(name);
  }

  /** What gives a pipeline tables of its own, for messages. */
  String otherPlace();
}
