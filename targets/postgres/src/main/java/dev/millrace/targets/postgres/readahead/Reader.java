package dev.millrace.targets.postgres.readahead;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.targets.postgres.transaction.ConnectionLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection that runs the reads of a {@link ReadQueue}, on a thread of its own. Each read is a
 * whole transaction, so a frozen process keeps no lock. Nothing depends on a reader, so it ends at
 * the first problem with its connection. Thread-safe.
 */
final class Reader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reader.class);

  /** An idle pipeline writes no batch after which it could close its readers. */
  static final Duration LONGEST_IDLE = Duration.ofSeconds(10);

  private static final Duration LONGEST_SILENCE = KeyedTable.TIME_LIMIT.multipliedBy(2);

  /** How often a reader checks that the server still has room for other clients. */
  private static final long CHECKS_ROOM_NANOS = Duration.ofSeconds(10).toNanos();

  static final String NO_ROOM = "the server, the database, the role or the pooler has few left";

  /**
   * The readers of a database connect one after the other, and each counts the sessions before the
   * next begins. Otherwise several pipelines could together take all that the server has left.
   */
  private static final Map<String, Lock> CONNECTING = new ConcurrentHashMap<>();

  private final PostgresUrl url;
  private final int leftToOthers;
  private final ReadQueue queue;
  private final LongConsumer readNanos;
  private final Consumer<String> lost;
  private final Thread thread;
  private volatile @Nullable PostgresSession session;
  private volatile boolean isClosed;

  /**
   * @param leftToOthers the reader ends if fewer connections are spare
   * @param readNanos gets the server's time for each read
   * @param lost gets the reason if the reader ends although it has work
   */
  Reader(
      String name,
      PostgresUrl url,
      ReadQueue queue,
      int leftToOthers,
      LongConsumer readNanos,
      Consumer<String> lost) {
    this.url = url;
    this.queue = queue;
    this.leftToOthers = leftToOthers;
    this.readNanos = readNanos;
    this.lost = lost;
    this.thread =
        Thread.ofPlatform().daemon().name(name).unstarted(LogContext.inherited(this::run));
  }

  void start() {
    thread.start();
  }

  boolean isClosed() {
    return isClosed;
  }

  private void run() {
    try {
      PostgresSession opened = connect();
      if (opened != null) {
        readWhileNeeded(opened.driver());
      }
    } catch (MillraceException e) {
      report(e.failure());
    } catch (SQLException e) {
      report(PostgresFailures.of(e, "reading ahead in", url.shown()).failure());
    } catch (InterruptedException e) {
      LOG.trace("closed while waiting for a read", e);
    } finally {
      close();
    }
  }

  /** Returns null if the server has no room for this reader, or it was closed meanwhile. */
  private @Nullable PostgresSession connect() throws SQLException, InterruptedException {
    Lock turn = CONNECTING.computeIfAbsent(url.shown(), any -> new ReentrantLock());
    turn.lockInterruptibly();
    try {
      PostgresSession opened = PostgresSession.openQuietly(url);
      session = opened;
      opened.driver().setNetworkTimeout(Runnable::run, (int) LONGEST_SILENCE.toMillis());
      opened.driver().setAutoCommit(true);
      if (!isClosed && !opened.isPoolExhausted() && hasRoom(opened.driver())) {
        return opened;
      }
      report(NO_ROOM);
      close();
      return null;
    } finally {
      turn.unlock();
    }
  }

  private boolean hasRoom(Connection connection) throws SQLException {
    return ConnectionLimits.spareOutsideTransaction(connection) >= leftToOthers;
  }

  private void readWhileNeeded(Connection connection) throws SQLException, InterruptedException {
    do {
      long checkedAt = System.nanoTime();
      while (System.nanoTime() - checkedAt < CHECKS_ROOM_NANOS) {
        ReadQueue.Read read = queue.take(LONGEST_IDLE);
        if (read == null) {
          return;
        }
        run(connection, read);
      }
    } while (hasRoom(connection));
    report(NO_ROOM);
  }

  private void run(Connection connection, ReadQueue.Read read) throws SQLException {
    try {
      readNanos.accept(read.table.read(connection, read.ids));
    } catch (SQLException e) {
      if (!connection.isValid((int) LONGEST_SILENCE.toSeconds())) {
        throw e;
      }
      // The table is locked, was dropped, or is too slow. Other tables can still be read.
      LOG.debug("reading ahead in table {}: SQLSTATE {}", read.table.quotedName(), e.getSQLState());
      queue.skip(read.table);
    } finally {
      queue.finish(read);
    }
  }

  private void report(Failure failure) {
    report("one has failed with " + failure.code());
  }

  private void report(String reason) {
    if (!isClosed) {
      lost.accept(reason);
    }
  }

  /**
   * Asks the server to end the running read, without waiting. A pooler could pass that request to a
   * session that already serves another client, so a read behind a pooler runs to its end.
   */
  void cancel() {
    PostgresSession open = session;
    if (open != null && !open.isPooled() && !isClosed) {
      Thread.ofVirtual().name(thread.getName()).start(LogContext.inherited(() -> cancel(open)));
    }
  }

  private static void cancel(PostgresSession open) {
    try {
      open.driver().unwrap(PGConnection.class).cancelQuery();
    } catch (SQLException e) {
      LOG.debug("cancelling a read", e);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    PostgresSession open = session;
    if (open != null) {
      open.abort();
    }
    thread.interrupt();
  }
}
