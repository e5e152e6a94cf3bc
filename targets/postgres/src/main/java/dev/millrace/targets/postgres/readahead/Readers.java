package dev.millrace.targets.postgres.readahead;

import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.targets.postgres.transaction.ConnectionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Reader}s of a pipeline, and the limit of their number. Thread-safe. */
public final class Readers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Readers.class);

  /** Reading ahead begins with this many readers. {@link ReaderCount} then tries more. */
  static final int FIRST = 3;

  static final int MOST_BY_DEFAULT = 16;

  private static final Duration CANCEL_WAIT = Duration.ofMillis(100);

  /** After these attempts, DDL treats a reader like any other session that has a lock. */
  private static final int CANCEL_ATTEMPTS = 10;

  final ReadQueue queue = new ReadQueue();
  private final PostgresUrl url;
  private final String pipeline;
  private final OptionalInt configured;
  private final OptionalInt sharedConnections;
  private final List<Reader> all = new ArrayList<>();
  private final AtomicLong readNanos = new AtomicLong();
  private final AtomicBoolean hasReportedFewer = new AtomicBoolean();
  private int usedBySnapshot;
  private int wanted = FIRST;
  private boolean isClosed;

  /**
   * @param configured the user's limit
   * @param sharedConnections without that limit, readers share this many connections with
   *     snapshots. If it is empty too, they share as many as they want
   */
  public Readers(
      PostgresUrl url, String pipeline, OptionalInt configured, OptionalInt sharedConnections) {
    this.url = url;
    this.pipeline = pipeline;
    this.configured = configured;
    this.sharedConnections = sharedConnections;
  }

  boolean areTurnedOff() {
    return configured.equals(OptionalInt.of(0));
  }

  /** The number of readers with which reading ahead begins. */
  int first() {
    return configured.orElse(Math.min(FIRST, sharedConnections.orElse(FIRST)));
  }

  /**
   * Sets the number of readers, unless the user has. Closes any beyond it, but opens none.
   *
   * @return whether the number differs from the former one
   */
  synchronized boolean want(int count) {
    boolean differs = count != wanted;
    wanted = count;
    shrinkTo(limit());
    return differs;
  }

  /** Closes all readers, and forgets how far their number has grown. */
  synchronized void end() {
    wanted = FIRST;
    shrinkTo(0);
  }

  private int limit() {
    return configured.orElse(Math.min(wanted, sharedConnections.orElse(wanted) - usedBySnapshot));
  }

  /** Whether a snapshot has all the connections that readers would share with it. */
  synchronized boolean waitForSnapshot() {
    return configured.isEmpty() && usedBySnapshot > 0 && limit() <= 0;
  }

  /** Closes readers to make room for the connections that a snapshot has or is about to open. */
  public synchronized void leaveToSnapshot(int connections) {
    usedBySnapshot = connections;
    shrinkTo(limit());
  }

  /** Returns how many more readers the limit allows. */
  synchronized int missing(boolean isPooled) {
    return isClosed || (isPooled && configured.isEmpty()) ? 0 : limit() - count();
  }

  synchronized int count() {
    all.removeIf(Reader::isClosed);
    return all.size();
  }

  /**
   * Starts readers, which connect in the background. Those beyond the first ones take at most half
   * of the spare connections, so that another pipeline still finds some.
   *
   * @param spare see {@link ConnectionLimits#spare}
   */
  synchronized void open(int count, int spare) {
    for (int opened = 1; opened <= count && !isClosed; opened++) {
      int leftToOthers = Math.max(0, count() + 1 - first());
      if (spare - opened < leftToOthers) {
        reportFewer(Reader.NO_ROOM);
        return;
      }
      Reader reader =
          new Reader(
              "millrace-" + pipeline + "-reader",
              url,
              queue,
              leftToOthers,
              readNanos::addAndGet,
              this::reportFewer);
      all.add(reader);
      reader.start();
    }
  }

  void reportFewer(String reason) {
    if (!hasReportedFewer.getAndSet(true)) {
      LOG.info("{}: reading ahead with fewer connections: {}", url.shown(), reason);
    }
  }

  /** Returns the server's time for all reads since the last call. */
  long takeReadNanos() {
    return readNanos.getAndSet(0);
  }

  /** Ends the running reads, and begins no others until their tables are found again. */
  public void cancelReads() {
    if (!queue.forgetTables()) {
      return;
    }
    try {
      // The server ignores a request that overtakes its statement, so it is repeated.
      boolean areFinished = queue.awaitFinished(Duration.ZERO);
      for (int i = 0; i < CANCEL_ATTEMPTS && !areFinished; i++) {
        cancelEach();
        areFinished = queue.awaitFinished(CANCEL_WAIT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void cancelEach() {
    all.forEach(Reader::cancel);
  }

  private void shrinkTo(int count) {
    while (count() > Math.max(0, count)) {
      all.removeLast().close();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    shrinkTo(0);
  }
}
