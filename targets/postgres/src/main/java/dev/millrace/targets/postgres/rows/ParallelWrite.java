package dev.millrace.targets.postgres.rows;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.transaction.SideConnection;
import dev.millrace.targets.postgres.transaction.SideConnections;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Divides the snapshot rows of one table into shares, and writes them in parallel: in the batch's
 * own ("main") transaction, and in "side" transactions on additional connections. The side
 * transactions commit before the main one continues. targets/postgres/DESIGN.md explains why this
 * is safe.
 *
 * <p>A side transaction takes a share only when it has its locks, and the main transaction writes
 * the shares that are left. So the batch never waits for a side connection to log in, or to get a
 * session from a pooler.
 */
final class ParallelWrite {
  /** The minimum size of a share of the rows. A smaller one is not worth a transaction. */
  private static final int MIN_BYTES = 128 << 10;

  /**
   * How often a waiting transaction sends a query. If it were idle for a second, another instance
   * could take it for frozen and end its session (see {@code StalledSessions}).
   */
  private static final long HEARTBEAT_MILLIS = 400;

  private static final String OUTCOME_UNKNOWN = "08007";
  private static final String IN_FAILED_TRANSACTION = "25P02";

  private final Connection main;
  private final Dialect dialect;
  private final String pipeline;
  private final TableShape table;

  /**
   * Chooses the values of the column {@code changed_at}. Users poll for rows above the highest
   * value that they have seen, so each commit must use higher values than all earlier commits. The
   * clock reserves some "early" times, below those of the main transaction, for side transactions.
   */
  private final ChangeClock clock;

  private final SideConnections sides;
  private final Writer writer;

  /**
   * The key of an advisory lock that the main transaction holds, so that side transactions can see
   * that it is still open.
   */
  private final long mainLockKey = ThreadLocalRandom.current().nextLong();

  /**
   * The rows are divided into shares. This queue has the shares that no transaction has begun to
   * write.
   */
  private final Queue<RowColumns> untaken = new ConcurrentLinkedQueue<>();

  private final Queue<RowColumns> failedShares = new ConcurrentLinkedQueue<>();
  private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

  /**
   * Completes when all side transactions that have taken a share have ended; with {@code UNKNOWN}
   * if any has that outcome. Guarded by {@code untaken}.
   */
  private CompletableFuture<Outcome> allSidesEnded =
      CompletableFuture.completedFuture(Outcome.COMMITTED);

  /** Writes rows in the open transaction of a connection. Several threads call it at once. */
  @FunctionalInterface
  interface Writer {
    void write(Connection connection, RowColumns rows) throws SQLException;
  }

  private enum Outcome {
    NOT_COMMITTED,
    UNKNOWN,
    COMMITTED
  }

  ParallelWrite(
      Connection main,
      Dialect dialect,
      TableShape table,
      ChangeClock clock,
      SideConnections sides,
      Writer writer) {
    this.clock = clock;
    this.main = main;
    this.dialect = dialect;
    this.pipeline = sides.pipeline();
    this.table = table;
    this.sides = sides;
    this.writer = writer;
  }

  /**
   * Writes the rows, and waits for the side transactions that took a share. The main transaction
   * must already have updated the pipeline's row in {@code millrace_state}, which proves for the
   * side transactions too that no newer leader has taken over. It must also have sent all its
   * queued statements.
   */
  void write(RowColumns rows) throws SQLException {
    int shares = (int) Math.min(rows.ids.size(), rows.bytes() / MIN_BYTES);
    // Each side transaction needs its own value of changed_at, and the clock has only a limited
    // number of them left. Allow for the case that every share needs one.
    int wanted = Math.min(shares, clock.earlyTimesLeft()) - 1;
    if (wanted < 1) {
      writer.write(main, rows);
      return;
    }
    Queries.any(main, "SELECT pg_advisory_xact_lock(?::bigint)", Long.toString(mainLockKey));
    List<SideConnection> sideConnections = sides.take(main, wanted);
    untaken.addAll(rows.divided(sideConnections.size() + 1));
    int sharesOnSides = untaken.size();
    for (SideConnection side : sideConnections) {
      Thread.ofVirtual()
          .name("millrace-" + pipeline + "-side")
          .start(LogContext.inherited(new SideTransaction(side)));
    }
    try {
      for (RowColumns share = untaken.poll(); share != null; share = untaken.poll()) {
        sharesOnSides--;
        writer.write(main, share);
      }
    } finally {
      while (untaken.poll() != null) {
        sharesOnSides--;
      }
      await(sharesOnSides);
    }
    // Repeat failed shares on the main connection, where the sink can handle their errors.
    for (RowColumns share : failedShares) {
      writer.write(main, share);
    }
  }

  /**
   * Waits for the outcomes of this many side transactions. It needs no timeout, because a {@code
   * SilenceGuard} aborts each side connection whose server stops answering.
   */
  private void await(int transactions) throws SQLException {
    boolean isMainOpen = true;
    try {
      for (int left = transactions; left > 0; ) {
        switch (outcomes.poll(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)) {
          case null -> isMainOpen = isMainOpen && heartbeat();
          case COMMITTED, NOT_COMMITTED -> left--;
          case UNKNOWN -> throw disconnect();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw disconnect();
    }
    if (!isMainOpen) {
      throw disconnect();
    }
  }

  /** Returns false if the main connection has a new error. */
  private boolean heartbeat() {
    try {
      return Queries.any(main, "SELECT 1");
    } catch (SQLException e) {
      // The SQLSTATE "in failed transaction" only repeats an earlier error of the transaction,
      // which the caller already reports.
      return PostgresFailures.state(e).equals(IN_FAILED_TRANSACTION);
    }
  }

  /**
   * Aborts the main connection, so that the sink restarts, and returns the error to throw. A retry
   * on the same connection would be unsafe, because a side transaction may still commit. A restart
   * is safe: it locks the pipeline's row in {@code millrace_state}, and so waits until the side
   * transactions have released their locks on that row.
   */
  private SQLException disconnect() throws SQLException {
    main.abort(Runnable::run);
    return new SQLException("one of the snapshot's connections has failed", OUTCOME_UNKNOWN);
  }

  private final class SideTransaction implements Runnable {
    private final SideConnection side;
    private final CompletableFuture<Outcome> ended = new CompletableFuture<>();
    private @Nullable RowColumns share;
    private Outcome outcome = Outcome.NOT_COMMITTED;

    /** Whether this transaction has locked the pipeline's row in {@code millrace_state}. */
    private boolean hasStateLock;

    private boolean isMainTransactionOpen;

    SideTransaction(SideConnection side) {
      this.side = side;
    }

    @Override
    public void run() {
      try {
        if (side.write(this::writeShare)) {
          outcome = Outcome.COMMITTED;
          sides.giveBack(side, share != null);
        } else {
          sides.discard(side, "the server or its pooler has few connections left");
        }
      } catch (MillraceException e) {
        sides.discard(side, e.failure());
      } finally {
        ended.complete(outcome);
        if (share != null) {
          if (outcome == Outcome.NOT_COMMITTED) {
            failedShares.add(share);
          }
          outcomes.add(outcome);
        }
      }
    }

    /** Takes a share, if it can, and writes it. The result is always true, and is not used. */
    private boolean writeShare(Connection connection) throws SQLException {
      lock(connection);
      long changedAt;
      CompletableFuture<Outcome> previous;
      synchronized (untaken) {
        share = hasStateLock && isMainTransactionOpen ? untaken.poll() : null;
        if (share == null) {
          return true;
        }
        changedAt = clock.reserveEarly();
        previous = allSidesEnded;
        allSidesEnded =
            ended.thenCombine(
                previous, (own, earlier) -> earlier == Outcome.UNKNOWN ? earlier : own);
      }
      writer.write(connection, share.changedAt(changedAt));
      awaitTurn(connection, previous);
      // COMMIT follows. If it fails, the server may or may not have committed the rows.
      outcome = Outcome.UNKNOWN;
      return true;
    }

    /**
     * Waits until the side transactions that took their shares earlier have ended. Their rows have
     * a lower {@code changed_at}, and so must become visible first.
     */
    private void awaitTurn(Connection connection, CompletableFuture<Outcome> previous)
        throws SQLException {
      Outcome earlier;
      while ((earlier =
              previous
                  .copy()
                  .completeOnTimeout(null, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)
                  .join())
          == null) {
        Queries.any(connection, "SELECT 1");
      }
      if (earlier == Outcome.UNKNOWN) {
        throw new SQLException("an earlier side transaction may still commit", OUTCOME_UNKNOWN);
      }
    }

    /**
     * Takes the locks without waiting for them. Waiting could cause a deadlock that the server
     * cannot detect, because it does not know that the main transaction waits for this one.
     */
    private void lock(Connection connection) throws SQLException {
      StatementQueue queue = StatementQueue.of(connection);
      queue.hold(() -> {
        queue.add("SET LOCAL lock_timeout = '1s'");
        // Do not wait for the disk. The main transaction's commit follows in the write-ahead log,
        // and makes this one durable.
        queue.add("SET LOCAL synchronous_commit = off");
        queue.add(
            "LOCK TABLE %s IN ROW EXCLUSIVE MODE NOWAIT".formatted(dialect.quoted(table.name())));
        // Make a new start of the pipeline wait for this transaction. This lock conflicts with the
        // FOR UPDATE by which a start takes over from older writers, but not with the main
        // transaction's UPDATE of the same row.
        queue.addQuery(
            "SELECT 1 FROM %s WHERE pipeline = ? FOR KEY SHARE SKIP LOCKED"
                .formatted(dialect.quoted("millrace_state")),
            row -> hasStateLock = true,
            pipeline);
        queue.addQuery(
            "SELECT NOT pg_try_advisory_xact_lock_shared(?::bigint)",
            row -> isMainTransactionOpen = row.getBoolean(1),
            Long.toString(mainLockKey));
      });
    }
  }
}
