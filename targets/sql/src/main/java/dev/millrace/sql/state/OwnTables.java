package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;

/** Creates the tables in which Millrace keeps its own records. */
final class OwnTables {
  private OwnTables() {}

  /**
   * Runs the statement unless the table exists. {@code IF NOT EXISTS} is not enough: it still needs
   * the privilege to create tables, and fires event triggers, which may forbid all DDL.
   */
  static void create(Dialect dialect, Connection connection, String table, String sql)
      throws SQLException {
    if (!dialect.metadata().exists(connection, table)) {
      Queries.execute(connection, sql);
    }
  }
}
