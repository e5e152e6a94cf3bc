package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Creates the tables in which Millrace keeps its own records. Those that few pipelines need are
 * created at their first use. Those that record a refusal of the database are created at the start,
 * because it may refuse them too.
 */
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

  /**
   * As {@link #create}, for a batch. It takes the lock that a start holds, because another pipeline
   * may be creating the same table.
   */
  static void createLate(Dialect dialect, Connection connection, String table, String sql)
      throws SQLException {
    if (!dialect.metadata().exists(connection, table)) {
      dialect.locks().lockSetup(connection);
      Queries.execute(connection, sql);
    }
  }
}
