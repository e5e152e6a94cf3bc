package dev.millrace.targets.postgres.dialect;

import static dev.millrace.targets.postgres.rows.Identifiers.printed;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.TableError;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Interprets PostgreSQL's errors for the SQL sink. */
record PostgresErrors(PostgresDialect dialect) implements SqlErrors {
  /** Keeps a message readable if a table has hundreds of partitions. */
  private static final int MAX_STATEMENTS = 20;

  @Override
  public TableError classify(SQLException e) {
    return PostgresFailures.classify(e);
  }

  @Override
  public String reason(SQLException e) {
    return PostgresFailures.reason(e);
  }

  @Override
  public boolean isTransactionTimeout(SQLException e) {
    return PostgresFailures.state(e).equals(PostgresFailures.TRANSACTION_TIMEOUT);
  }

  /** {@code pg_terminate_backend} gives 57P01. A pooler or a proxy causes a connection error. */
  @Override
  public boolean hasEndedSession(SQLException e) {
    String state = PostgresFailures.state(e);
    return state.equals("57P01") || state.startsWith("08");
  }

  @Override
  public String remedy(Connection connection, SQLException failure, String table)
      throws SQLException {
    String user = printed(connection.getMetaData().getUserName());
    if (RowPolicies.isViolated(failure)) {
      return RowPolicies.remedy(dialect.quoted(table), user);
    }
    if (PostgresFailures.needsOwner(failure)) {
      return ownershipRemedy(connection, table);
    }
    return switch (PostgresFailures.state(failure)) {
      case "42501" ->
          dialect.metadata().exists(connection, table)
              ? "Run GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %s"
                  .formatted(dialect.printedTable(table), user)
              : "Run GRANT USAGE, CREATE ON SCHEMA %s TO %s"
                  .formatted(printed(dialect.schemaOf(table)), user);
      case PostgresFailures.LOCK_NOT_AVAILABLE ->
          "To find the session that locks the table, run SELECT pid FROM pg_locks WHERE granted AND relation = %s::regclass"
              .formatted(dialect.printed("'" + dialect.quoted(table).replace("'", "''") + "'"));
      case "57014" ->
          "One row takes longer than the time limit. Run ALTER ROLE %s SET statement_timeout = '1min'"
              .formatted(user);
      case "42703" ->
          "Restore the column, or run DROP TABLE %s: Millrace creates the table again"
              .formatted(dialect.printedTable(table));
      default -> "";
    };
  }

  /** Names the partitions too, because they keep their owner when their table gets a new one. */
  private String ownershipRemedy(Connection connection, String table) throws SQLException {
    List<String> statements =
        Queries.texts(
            connection,
            """
            SELECT format('ALTER TABLE %s.%I OWNER TO %I', relnamespace::regnamespace, relname, current_user)
            FROM pg_class, to_regclass(?) root
            WHERE (oid = root OR oid IN (SELECT relid FROM pg_partition_tree(root)))
              AND NOT pg_has_role(relowner, 'USAGE')
            ORDER BY oid
            """,
            dialect.quoted(table));
    return statements.isEmpty() || statements.size() > MAX_STATEMENTS
        ? PostgresFailures.OWNERSHIP_ADVICE
        : "Run " + dialect.printed(String.join("; ", statements));
  }

  @Override
  public SQLException skipped(String table, SkippedWrites.Write write) {
    return new SQLException(
        "a trigger or rule of table %s skips the %s without an error. Drop it, or end the trigger's function with RETURN %s"
            .formatted(
                dialect.quoted(table), write, write == SkippedWrites.Write.DELETE ? "OLD" : "NEW"),
        PostgresFailures.SKIPPED_WRITE);
  }
}
