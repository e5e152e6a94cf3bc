package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Aborts a connection if, during a transaction, the server neither answers nor works on a
 * statement. Without it, the caller could wait forever.
 *
 * <p>A running pipeline detects by itself that its sink hangs. This guard is for other connections,
 * such as those of command-line commands and of the audit. Thread-safe.
 */
public final class SilenceGuard implements AutoCloseable {
  private final Supplier<PostgresSession> currentSession;
  private final String database;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Counts the beginnings and ends of transactions, so it is odd during one. */
  private final AtomicLong beginsAndEnds = new AtomicLong();

  private volatile boolean hasAborted;

  public SilenceGuard(Supplier<PostgresSession> currentSession, String database) {
    this.currentSession = currentSession;
    this.database = database;
  }

  /** Starts to watch. A silent transaction is aborted after one to two times {@code timeout}. */
  public void start(Duration timeout) {
    Thread.ofVirtual()
        .name("millrace-postgres-guard")
        .start(LogContext.inherited(() -> watch(timeout)));
  }

  /** Runs a transaction. The guard watches the connection only during such a call. */
  public <T> T during(Supplier<T> transaction) {
    beginsAndEnds.incrementAndGet();
    try {
      return transaction.get();
    } finally {
      beginsAndEnds.incrementAndGet();
    }
  }

  public boolean hasAborted() {
    return hasAborted;
  }

  private void watch(Duration timeout) {
    try {
      for (long before = 0;
          !hasAborted && !closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
          before = beginsAndEnds.get()) {
        PostgresSession session = currentSession.get();
        // Look closer only if one transaction was open for the whole wait, without any traffic.
        if (before % 2 == 0 || beginsAndEnds.get() != before || session.hadTraffic(timeout)) {
          continue;
        }
        if (session.isMakingProgress(timeout)) {
          Warning.of(
                  "MR-POSTGRES-SLOW",
                  "{}: waiting for a slow statement, which pg_stat_activity shows",
                  database)
              .log(SilenceGuard.class);
        } else if (beginsAndEnds.get() == before) {
          hasAborted = true;
          session.abort();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
