package dev.millrace.targets.postgres.dialect;

import static dev.millrace.targets.postgres.rows.Identifiers.quote;

import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlDdl;
import dev.millrace.table.ColumnType;
import dev.millrace.targets.postgres.rows.Identifiers;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * PostgreSQL's column definitions and DDL. Keys and versions have collation {@code C}: versions
 * must compare by bytes, and keys are faster that way.
 */
record PostgresDdl(PostgresDialect dialect) implements SqlDdl {
  @Override
  public String keyColumn() {
    return "id TEXT COLLATE \"C\" NOT NULL PRIMARY KEY";
  }

  @Override
  public String documentColumn() {
    return "document JSONB NOT NULL";
  }

  @Override
  public String versionColumn() {
    return "version TEXT COLLATE \"C\" NOT NULL";
  }

  @Override
  public String tableNameType() {
    return "TEXT NOT NULL UNIQUE";
  }

  @Override
  public String timestampType() {
    return "TIMESTAMPTZ";
  }

  /** All in one statement, which takes the lock once. */
  @Override
  public List<String> addColumnsSql(String table, List<String> columns) {
    return List.of(
        "ALTER TABLE %s ADD COLUMN %s"
            .formatted(dialect.quoted(table), String.join(", ADD COLUMN ", columns)));
  }

  /** All in one statement, which rewrites the table once. */
  @Override
  public List<String> changeColumnTypesSql(
      Connection connection, String table, Map<FieldColumn, FieldColumn> columns) {
    List<String> changes = new ArrayList<>();
    columns.forEach((column, next) ->
        changes.add(
            "ALTER COLUMN %s TYPE %s USING %s"
                .formatted(
                    quote(column.name()),
                    dialect.columnValues().definitionOf(next),
                    converted(column, next))));
    return List.of(
        "ALTER TABLE %s %s".formatted(dialect.quoted(table), String.join(", ", changes)));
  }

  /**
   * Returns the {@code USING} expression for changing a column's type. It converts the existing
   * values if the new type accepts them, and is NULL otherwise. The converted values satisfy a NOT
   * NULL constraint until the rows are filled.
   */
  private String converted(FieldColumn column, FieldColumn next) {
    ColumnType type = next.type();
    if (column.isUsers()
        || next.isUsers()
        || column.type().isBytes()
        || !type.accepts(column.type())) {
      return "NULL";
    }
    String text = dialect.columnValues().selected(column);
    return type == ColumnType.JSON
        ? "to_jsonb(%s)"
            .formatted(column.type() == ColumnType.TIMESTAMP ? text : quote(column.name()))
        : text;
  }

  @Override
  public Optional<String> dropColumnSql(Connection connection, String table, String column)
      throws SQLException {
    String isUsed =
        """
        SELECT 1 FROM pg_attribute a WHERE a.attrelid = ?::regclass AND a.attname = ?
          AND (a.attacl IS NOT NULL OR col_description(a.attrelid, a.attnum) IS NOT NULL
            OR EXISTS (SELECT 1 FROM pg_depend d WHERE d.refclassid = 'pg_class'::regclass
              AND d.refobjid = a.attrelid AND d.refobjsubid = a.attnum))
        """;
    return Queries.any(connection, isUsed, dialect.quoted(table), column)
        ? Optional.empty()
        : Optional.of(
            "ALTER TABLE %s DROP COLUMN %s".formatted(dialect.quoted(table), quote(column)));
  }

  /** The prefix {@code millrace_} distinguishes the index from those that users create. */
  @Override
  public String createIndexSql(
      Connection connection, String table, String label, List<String> columns) throws SQLException {
    String wanted = "millrace_%s_%s".formatted(label, table);
    String name = dialect.fitting(wanted);
    for (int i = 2; dialect.metadata().isNameBlocked(connection, name); i++) {
      name = dialect.fitting(wanted + "_" + i);
    }
    return "CREATE INDEX %s ON %s (%s)"
        .formatted(
            quote(name),
            dialect.quoted(table),
            String.join(", ", columns.stream().map(Identifiers::quote).toList()));
  }

  @Override
  public void claimPlaceOfRecords(Connection connection) throws SQLException {
    SchemaMarkers.read(connection, dialect).claim(connection);
  }

  @Override
  public void closeToAnonymous(Connection connection, String table) throws SQLException {
    AnonymousRoles.revoke(connection, dialect, table);
  }

  @Override
  public String renameTableSql(String table, String name) {
    return "ALTER TABLE %s RENAME TO %s".formatted(dialect.quoted(table), quote(name));
  }

  /**
   * Copies the matching rows to a new table that only its owner can read. Revokes what default
   * privileges grant on the copy, because those roles may have no access to the original.
   */
  @Override
  public void createPrivateCopy(Connection connection, String table, String name, String condition)
      throws SQLException {
    Queries.execute(
        connection,
        "CREATE TABLE %s AS SELECT * FROM %s WHERE %s"
            .formatted(dialect.quoted(name), dialect.quoted(table), condition));
    for (String role :
        Queries.texts(
            connection,
            """
            SELECT DISTINCT coalesce(quote_ident(r.rolname), 'PUBLIC')
            FROM pg_class c CROSS JOIN aclexplode(c.relacl) a LEFT JOIN pg_roles r ON r.oid = a.grantee
            WHERE c.oid = ?::regclass AND a.grantee <> c.relowner
            """,
            dialect.quoted(name))) {
      Queries.execute(connection, "REVOKE ALL ON %s FROM %s".formatted(dialect.quoted(name), role));
    }
  }

  /**
   * Sets {@code REPLICA IDENTITY FULL} on a table without a primary key, so that it accepts updates
   * while it is in a publication for logical replication. Keeps an identity that an administrator
   * has chosen. The change waits for all readers, so an existing table gets it only once it is in a
   * publication. A new table gets it if the database has any publication.
   */
  @Override
  public void ensureReplicaIdentity(Connection connection, String table, boolean isNew)
      throws SQLException {
    if (Queries.any(
        connection,
        """
        SELECT 1 FROM pg_class c
        WHERE c.oid = ?::regclass AND c.relreplident = 'd' AND pg_has_role(c.relowner, 'USAGE')
          AND EXISTS (SELECT 1 FROM pg_publication)
          AND (?::boolean OR EXISTS (
            SELECT 1 FROM pg_publication_tables p JOIN pg_namespace n ON n.nspname = p.schemaname
            WHERE n.oid = c.relnamespace AND p.tablename = c.relname))
          AND NOT EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary)
        """,
        dialect.quoted(table),
        Boolean.toString(isNew))) {
      String sql = "ALTER TABLE %s REPLICA IDENTITY FULL".formatted(dialect.quoted(table));
      if (isNew) {
        Queries.enqueue(connection, sql);
      } else {
        new ExclusiveStatements(dialect, connection).require(table, List.of(sql));
      }
    }
  }
}
