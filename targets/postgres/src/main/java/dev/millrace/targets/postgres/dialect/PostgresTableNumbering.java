package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.TableNumbering;

/**
 * A table's number is its OID, which a rewrite such as {@code VACUUM FULL} and a physical copy
 * keep.
 */
record PostgresTableNumbering(PostgresDialect dialect) implements TableNumbering {
  @Override
  public String tablesSql() {
    return "SELECT relname AS name, oid::bigint AS number FROM pg_class WHERE relnamespace = to_regnamespace(quote_ident(%s))"
        .formatted(dialect.dml().literal(dialect.schema()));
  }

  /**
   * On a new server, the table can get its old OID by chance. A dump creates the index only after
   * all tables.
   */
  @Override
  public String originSql(String table) {
    return "coalesce((SELECT indrelid || '/' || indexrelid FROM pg_index WHERE indrelid = to_regclass(%s) AND indisprimary), '')"
        .formatted(dialect.dml().literal(dialect.quoted(table)));
  }

  @Override
  public String isReplacedSql(String recorded, String present) {
    return present + " <> " + recorded;
  }
}
