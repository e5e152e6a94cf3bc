package dev.millrace.bench.postgres;

import dev.millrace.bench.setup.Lags;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import org.bson.BsonDocument;

/**
 * Finds when updates reached a follower's table. It reads PostgreSQL's commit timestamps
 * afterwards, because polling for each update would cost the server more than the follower does.
 */
record SteadyTable(TargetSchema target, Follower follower, SteadyUpdates updates) {
  private static final String REVISION = "(document ->> 'revision')::int";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  void awaitLastUpdate() throws IOException, SQLException, InterruptedException {
    String query =
        "SELECT count(*) FROM %s WHERE id = '%s' AND %s = %d"
            .formatted(
                follower.table(),
                follower.key(updates.lastOrder()),
                REVISION,
                updates.lastRevision());
    long start = System.nanoTime();
    do {
      if (System.nanoTime() - start > DEADLINE.toNanos()) {
        throw new IOException("an update did not reach " + follower.table());
      }
      Thread.sleep(POLL_INTERVAL);
    } while (target.number(query) == 0);
  }

  /** Returns {@link Lags#figures} for so many updates, which must have changed different orders. */
  BsonDocument delaysOfLast(long count) throws IOException, SQLException {
    Lags lags = new Lags();
    target.forEachText(
        """
        SELECT %1$s || ' ' || (extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1e6)::bigint
        FROM %2$s WHERE %1$s > %3$d
        """
            .formatted(REVISION, follower.table(), updates.lastRevision() - count),
        row -> {
          String[] fields = row.split(" ", 2);
          lags.add(Long.parseLong(fields[1]) - updates.sentMicros(Integer.parseInt(fields[0])));
        });
    BsonDocument figures = lags.figures();
    long found = figures.getInt64(Lags.MARKS).getValue();
    if (found != count) {
      throw new IOException("%s has %d of %d updates".formatted(follower.table(), found, count));
    }
    return figures;
  }

  long nextTransaction() throws SQLException {
    return target.number("SELECT txid_snapshot_xmax(txid_current_snapshot())");
  }

  /** Counts commits that wrote. A savepoint has its own id, but the time of its transaction. */
  long commitsSince(long transaction) throws SQLException {
    return target.number(
        "SELECT count(DISTINCT pg_xact_commit_timestamp(n::text::xid)) FROM generate_series(%d, %d) n"
            .formatted(transaction, nextTransaction() - 1));
  }
}
