package dev.millrace.sql.database;

import java.sql.Connection;
import java.sql.SQLException;

/** Interprets the database's errors. */
public interface SqlErrors {
  /** Why a statement on one table failed. */
  TableError classify(SQLException e);

  /** The database's message in one line, without values of documents. */
  default String reason(SQLException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  /**
   * Returns advice on how to make the table accept writes again; empty if none is known.
   *
   * @param failure the error of a statement on that table
   */
  String remedy(Connection connection, SQLException failure, String table) throws SQLException;

  /**
   * Whether a rollback to a savepoint failed because an earlier error has ended the transaction.
   */
  default boolean isSavepointMissing(SQLException e) {
    return false;
  }

  /** Whether the server has ended the session, because the transaction exceeded a time limit. */
  default boolean isTransactionTimeout(SQLException e) {
    return false;
  }

  /** Whether the session has ended, for whatever reason. */
  default boolean hasEndedSession(SQLException e) {
    return false;
  }

  /** Returns the error for a write that the table has skipped. It counts as a rejected document. */
  SQLException skipped(String table, SkippedWrites.Write write);
}
