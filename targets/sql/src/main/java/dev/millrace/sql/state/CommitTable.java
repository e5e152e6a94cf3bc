package dev.millrace.sql.state;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A pipeline's row in {@code millrace_commits}: whether the tables are consistent with each other,
 * and as of which time. A query that reads the row and the tables in one transaction sees that
 * state. A time at which the tables are consistent is called a commit point. There is no row before
 * the first one.
 *
 * <p>Every method works inside the open transaction.
 */
public final class CommitTable {
  private static final String NAME = "millrace_commits";

  private final Dialect dialect;
  private final String pipeline;

  /** False if the stored row is known to say "inconsistent" already, so that it needs no update. */
  private boolean mayBeConsistent = true;

  public CommitTable(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  private String table() {
    return dialect.quoted(NAME);
  }

  public void create(Connection connection) throws SQLException {
    // committed_at is readable; cluster_time is the same time in the format of row versions.
    OwnTables.create(
        dialect,
        connection,
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT NOT NULL PRIMARY KEY,
          committed_at %s,
          cluster_time TEXT,
          consistent BOOLEAN NOT NULL,
          reason TEXT NOT NULL,
          excluded TEXT NOT NULL,
          dead_letters BIGINT NOT NULL DEFAULT 0)
        """
            .formatted(table(), dialect.ddl().timestampType()));
    if (!dialect.metadata().hasColumn(connection, NAME, "dead_letters")) {
      new ExclusiveStatements(dialect, connection)
          .require(
              NAME,
              dialect.ddl().addColumnsSql(NAME, List.of("dead_letters BIGINT NOT NULL DEFAULT 0")));
    }
  }

  public void rolledBack() {
    mayBeConsistent = true;
  }

  /**
   * Records that the tables are no longer consistent. The row keeps the time when they last were.
   */
  public void withdraw(Connection connection, String reason) throws SQLException {
    if (!mayBeConsistent) {
      return;
    }
    mayBeConsistent = false;
    Queries.enqueue(
        connection,
        "UPDATE %s SET consistent = ?, reason = ? WHERE pipeline = ? AND consistent"
            .formatted(table()),
        false,
        reason,
        pipeline);
  }

  /**
   * Stores the commit point in the pipeline's row.
   *
   * @param deadLetters the number of rejected documents. The tables lack their changes even if the
   *     row reports a consistent state
   */
  public void write(Connection connection, CommitPoint point, long deadLetters)
      throws SQLException {
    mayBeConsistent = point.consistent();
    boolean any = point.time() != ClusterTime.NONE;
    Queries.enqueue(
        connection,
        """
        INSERT INTO %s
          (pipeline, committed_at, cluster_time, consistent, reason, excluded, dead_letters)
        VALUES (?, %s, ?, ?, ?, ?, ?)
        ON CONFLICT (pipeline) DO UPDATE SET
          committed_at = excluded.committed_at, cluster_time = excluded.cluster_time,
          consistent = excluded.consistent, reason = excluded.reason,
          excluded = excluded.excluded, dead_letters = excluded.dead_letters
        """
            .formatted(table(), dialect.dml().timestampParameter()),
        pipeline,
        any ? ClusterTime.iso(point.time()) : null,
        any ? RowVersion.digits(point.time()) : null,
        point.consistent(),
        dialect.storable(point.reason()),
        dialect.storable(excluded(point)),
        deadLetters);
  }

  private static String excluded(CommitPoint point) {
    JsonBuffer json = new JsonBuffer(64).ascii('[');
    String separator = "";
    for (String name : point.excluded()) {
      json.ascii(separator).quoted(name);
      separator = ", ";
    }
    return json.ascii(']').toString();
  }
}
