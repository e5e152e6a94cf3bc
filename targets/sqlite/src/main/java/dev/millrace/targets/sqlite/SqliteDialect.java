package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.SqlConstraints;
import dev.millrace.sql.database.SqlDdl;
import dev.millrace.sql.database.SqlDml;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.SqlLocks;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.sql.database.SqlRetyping;
import java.util.List;
import java.util.Locale;

/** The dialect of SQLite, which ignores ASCII case in names and reserves {@code sqlite_…}. */
enum SqliteDialect implements Dialect {
  INSTANCE;

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  @Override
  public SqlDdl ddl() {
    return new SqliteDdl();
  }

  @Override
  public SqlDml dml() {
    return new SqliteDml();
  }

  @Override
  public SqlMetadata metadata() {
    return new SqliteMetadata();
  }

  @Override
  public SqlLocks locks() {
    return new SqliteLocks();
  }

  @Override
  public SqlErrors errors() {
    return new SqliteErrors();
  }

  @Override
  public SqlRetyping retyping() {
    return new SqliteRetyping();
  }

  @Override
  public SqlConstraints constraints() {
    return new SqliteConstraints();
  }

  @Override
  public ColumnValues columnValues() {
    return SqliteValues.INSTANCE;
  }

  @Override
  public String code(String problem) {
    return "MR-SQLITE-" + problem;
  }

  @Override
  public String quoted(String table) {
    return quote(table);
  }

  @Override
  public String fitting(String name) {
    return name;
  }

  @Override
  public boolean isSameName(String one, String other) {
    return one.equalsIgnoreCase(other);
  }

  @Override
  public boolean isReserved(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.startsWith("sqlite_") || lower.startsWith("millrace_");
  }

  @Override
  public String quotedColumn(String name) {
    return quote(name);
  }

  /**
   * These names are SQLite's aliases for the row number, so ALTER TABLE refuses to add, rename or
   * drop such columns.
   */
  @Override
  public List<String> fixedColumnNames() {
    return List.of("rowid", "oid", "_rowid_");
  }

  @Override
  public String otherPlace() {
    return "another file";
  }
}
