package dev.millrace.targets.postgres.transaction;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.EarlyWrites;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that a sink has beside its main one while it writes a snapshot. No batch depends
 * on them, so one that fails is only closed. Thread-safe.
 */
public final class SideConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SideConnections.class);

  /** How long unused connections stay open, and how long none is opened after a failure. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final String database;
  private final String pipeline;
  private final int maxConnections;
  private final Supplier<SideDatabase> opener;
  private final IntConsumer countChanged;
  private final Set<SideConnection> all = new HashSet<>();
  private final Queue<SideConnection> idle = new ArrayDeque<>();
  private boolean hasReportedUse;
  private boolean hasReportedFewer;
  private long usedAtNanos = System.nanoTime();
  private long opensFromNanos = System.nanoTime();
  private boolean hasLostSession;
  private boolean isClosed;
  private volatile EarlyWrites permitted = EarlyWrites.NONE;

  /**
   * @param countChanged gets the number of these connections, before a new one connects
   */
  public SideConnections(
      String database,
      String pipeline,
      int maxConnections,
      Supplier<SideDatabase> opener,
      IntConsumer countChanged) {
    this.countChanged = countChanged;
    this.database = database;
    this.pipeline = pipeline;
    this.maxConnections = maxConnections;
    this.opener = opener;
  }

  public String pipeline() {
    return pipeline;
  }

  /** The rows of the open batch that these connections may write. */
  public EarlyWrites permitted() {
    return maxConnections == 0 ? EarlyWrites.NONE : permitted;
  }

  public void permit(EarlyWrites rows) {
    permitted = rows;
  }

  /** Returns up to {@code wanted}. The caller must {@link #giveBack} or {@link #discard} each. */
  public List<SideConnection> take(Connection main, int wanted) throws SQLException {
    return take(wanted, ConnectionLimits.spare(main));
  }

  private synchronized List<SideConnection> take(int wanted, int spare) {
    usedAtNanos = System.nanoTime();
    int allowed = isClosed ? 0 : Math.clamp(all.size() + spare, 0, maxConnections);
    if (allowed < maxConnections) {
      reportFewer("the server, the database or the role is near its limit of connections");
    }
    while (all.size() > allowed && !idle.isEmpty()) {
      remove(idle.remove());
    }
    List<SideConnection> taken = new ArrayList<>();
    while (taken.size() < wanted && !idle.isEmpty()) {
      taken.add(idle.remove());
    }
    while (taken.size() < wanted && all.size() < allowed && usedAtNanos - opensFromNanos >= 0) {
      SideConnection side = new SideConnection(opener);
      all.add(side);
      taken.add(side);
    }
    countChanged.accept(all.size());
    return taken;
  }

  public synchronized void giveBack(SideConnection side, boolean hasWritten) {
    if (all.contains(side)) {
      idle.add(side);
    }
    if (hasWritten && !hasReportedUse) {
      hasReportedUse = true;
      LOG.info(
          "{}: writing the snapshot over several connections, up to {}",
          database,
          maxConnections + 1);
    }
  }

  public synchronized void discard(SideConnection side, String reason) {
    if (remove(side)) {
      opensFromNanos = System.nanoTime() + PAUSE_NANOS;
      reportFewer(reason);
    }
  }

  public synchronized void discard(SideConnection side, Failure failure) {
    hasLostSession |= failure.code().equals("MR-POSTGRES-AWAY");
    discard(side, failure.code());
  }

  /** Whether a connection broke since the last call. Its session may still hold locks. */
  public synchronized boolean takeLostSession() {
    boolean lost = hasLostSession;
    hasLostSession = false;
    return lost;
  }

  private boolean remove(SideConnection side) {
    side.close();
    return all.remove(side);
  }

  private void reportFewer(String reason) {
    if (!hasReportedFewer) {
      hasReportedFewer = true;
      LOG.info("{}: the snapshot continues with fewer connections: {}", database, reason);
    }
  }

  /** Closes the connections unless a snapshot still uses them. Call it between batches. */
  public synchronized void trim(boolean isSnapshotPending) {
    if (!isSnapshotPending || System.nanoTime() - usedAtNanos > PAUSE_NANOS) {
      all.forEach(SideConnection::close);
      all.clear();
      idle.clear();
    }
    countChanged.accept(all.size());
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    trim(false);
  }
}
