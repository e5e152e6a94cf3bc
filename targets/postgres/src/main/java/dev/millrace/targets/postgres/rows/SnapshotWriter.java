package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.EarlyWrites;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.targets.postgres.transaction.SideConnections;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;

/** Chooses the fastest way that a table allows for the rows of a snapshot, in each batch. */
final class SnapshotWriter {
  /**
   * COPY is used from this many rows or bytes. For less, its additional round trips cost more than
   * it saves.
   */
  private static final int MIN_ROWS = 500;

  private static final int MIN_BYTES = 1 << 20;

  /**
   * The higher minimum for COPY in a batch with several tables, whose upserts would share one round
   * trip.
   */
  private static final int MIN_ROWS_AMONG_TABLES = 2_000;

  private final Connection main;
  private final Dialect dialect;
  private final TableShape shape;
  private final ChangeClock clock;
  private final SnapshotCopy copy;
  private final ParallelWrite.Writer upsert;

  private enum Way {
    UPSERTS,
    COPY,
    SEVERAL_CONNECTIONS
  }

  SnapshotWriter(
      Connection main,
      Dialect dialect,
      TableShape shape,
      ChangeClock clock,
      ParallelWrite.Writer upsert) {
    this.clock = clock;
    this.main = main;
    this.dialect = dialect;
    this.shape = shape;
    this.copy = new SnapshotCopy(dialect, shape);
    this.upsert = upsert;
  }

  /** Writes rows, of which any number may come from change events. */
  void write(RowColumns rows) throws SQLException {
    StatementQueue queue = StatementQueue.of(main);
    int fewest = queue.isShared() ? MIN_ROWS_AMONG_TABLES : MIN_ROWS;
    boolean isBulk = !PipelinedStatements.isRecording(main) && hasEnoughSnapshotRows(rows, fewest);
    switch (isBulk ? way() : Way.UPSERTS) {
      case UPSERTS -> upsert.write(main, rows);
      case COPY -> queue.alone(() -> copyOrUpsert(main, rows));
      case SEVERAL_CONNECTIONS -> queue.alone(() -> writeInParallel(rows));
    }
  }

  private static boolean hasEnoughSnapshotRows(RowColumns rows, int fewest) {
    RowColumns read = rows.where(row -> RowVersion.isOfSnapshot(rows.versions.get(row)));
    return read.ids.size() >= fewest || read.bytes() >= MIN_BYTES;
  }

  /**
   * Chooses how to write. Triggers rule out COPY: they would run twice after a failure, and the
   * driver does not read their notices while it sends rows. A custom application name in the URL
   * rules COPY out too: if the session stalled during a COPY, the next leader could not find it,
   * because it searches for Millrace's own application name.
   *
   * <p>Only one connection is used if a constraint compares rows, because their order then matters.
   * The same holds if the isolation level hides the commits of other connections from the batch.
   */
  private Way way() throws SQLException {
    Map<String, String> columns = new HashMap<>();
    AtomicBoolean isDivisible = new AtomicBoolean();
    Queries.select(
        main,
        """
        SELECT a.attname, t.typname, current_setting('transaction_isolation') = 'read committed'
          AND (SELECT count(*) FROM pg_index i WHERE i.indrelid = c.oid AND (i.indisunique OR i.indisexclusion)) = 1
        FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
        WHERE c.oid = ?::regclass AND c.relkind = 'r' AND NOT c.relhastriggers AND NOT c.relrowsecurity
          AND current_setting('application_name') LIKE 'millrace %'
        """,
        row -> {
          columns.put(row.getString(1), row.getString(2));
          isDivisible.set(row.getBoolean(3));
        },
        dialect.quoted(shape.name()));
    if (!copy.fits(columns)) {
      return Way.UPSERTS;
    }
    return isDivisible.get() && sides().permitted().includes(shape)
        ? Way.SEVERAL_CONNECTIONS
        : Way.COPY;
  }

  private SideConnections sides() throws SQLException {
    return main.unwrap(SideConnections.class);
  }

  private void writeInParallel(RowColumns rows) throws SQLException {
    EarlyWrites permitted = sides().permitted();
    IntPredicate isEarly = row -> permitted.includesVersion(rows.versions.get(row));
    RowColumns early = rows.where(isEarly);
    RowColumns rest = rows.where(isEarly.negate());
    if (!early.ids.isEmpty()) {
      new ParallelWrite(main, dialect, shape, clock, sides(), this::copyOrUpsert).write(early);
    }
    if (hasEnoughSnapshotRows(rest, MIN_ROWS)) {
      copyOrUpsert(main, rest);
    } else if (!rest.ids.isEmpty()) {
      upsert.write(main, rest);
    }
  }

  private void copyOrUpsert(Connection connection, RowColumns rows) throws SQLException {
    RowColumns left = copy.writeNew(connection, rows);
    if (!left.ids.isEmpty()) {
      upsert.write(connection, left);
    }
  }
}
