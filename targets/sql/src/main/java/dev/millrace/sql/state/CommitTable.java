package dev.millrace.sql.state;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.batch.CommitPoints;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's row in {@code millrace_commits}. A query that reads it and the tables in one
 * transaction sees the state that it describes. There is no row before the first commit point.
 */
public final class CommitTable extends CommitPoints<Connection, SQLException> {
  static final String NAME = "millrace_commits";
  private static final String EXACT = "exact BOOLEAN NOT NULL DEFAULT FALSE";

  private final Dialect dialect;
  private final String pipeline;

  /** Whether the table has the column {@code exact}; null until that was read. */
  private @Nullable Boolean hasExact;

  public CommitTable(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  private OwnTable in(Connection connection) {
    return new OwnTable(dialect, connection, NAME);
  }

  public void create(Connection connection) throws SQLException {
    // committed_at is readable; cluster_time is the same time in the format of row versions.
    in(connection)
        .create(
            """
            pipeline TEXT NOT NULL PRIMARY KEY,
            committed_at %s,
            cluster_time TEXT,
            consistent BOOLEAN NOT NULL,
            reason TEXT NOT NULL,
            excluded TEXT NOT NULL,
            dead_letters BIGINT NOT NULL DEFAULT 0,
            %s
            """
                .formatted(dialect.ddl().timestampType(), EXACT));
    in(connection).addMissingColumns(List.of("dead_letters BIGINT NOT NULL DEFAULT 0"));
    hasExact = in(connection).hasColumn("exact") || addExact(connection);
  }

  /** A long query or a missing privilege must not keep an upgraded pipeline from starting. */
  private boolean addExact(Connection connection) throws SQLException {
    Optional<ExclusiveStatements.Refusal> refusal =
        new ExclusiveStatements(dialect, connection)
            .attempt(NAME, dialect.ddl().addColumnsSql(NAME, List.of(EXACT)));
    refusal.ifPresent(it ->
        Warning.of(
                "MR-OPTIONAL-REFUSED",
                "table {table} lacks the column `exact`, because {}. The next start of the pipeline tries again",
                NAME,
                it.reason())
            .advice(
                "To add it yourself before that, run: ALTER TABLE {} ADD COLUMN {}",
                dialect.printedTable(NAME),
                EXACT)
            .log(CommitTable.class));
    return refusal.isEmpty();
  }

  @Override
  protected void markExact(Connection connection, boolean isExact) throws SQLException {
    if (hasExact == null) {
      hasExact = in(connection).hasColumn("exact");
    }
    if (hasExact) {
      in(connection)
          .enqueue(
              "UPDATE %s SET exact = NOT exact WHERE pipeline = ? AND exact <> (consistent AND ?)",
              pipeline, isExact);
    }
  }

  @Override
  protected void markInconsistent(Connection connection, String reason) throws SQLException {
    in(connection)
        .enqueue(
            "UPDATE %s SET consistent = ?, reason = ? WHERE pipeline = ? AND consistent",
            false, reason, pipeline);
    markExact(connection, false);
  }

  @Override
  protected void store(Connection connection, CommitPoint point, long deadLetters)
      throws SQLException {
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
            .formatted(dialect.quoted(NAME), dialect.dml().timestampParameter()),
        pipeline,
        any ? ClusterTime.iso(point.time()) : null,
        any ? RowVersion.digits(point.time()) : null,
        point.consistent(),
        dialect.storable(point.reason()),
        dialect.storable(excluded(point).toString()),
        deadLetters);
    markExact(connection, isExact());
  }
}
