package dev.millrace.sink.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the changes of a batch, for a target that ends the session of a long transaction. The
 * limit falls to a quarter of a batch that was ended, and doubles after a full batch that was fast.
 *
 * <p>A pooler or an administrator's job ends a session with the same error as a restart. Such an
 * ending lowers the limit only if it repeats, because one outage says nothing about batches.
 *
 * <p>A batch normally exceeds the limit to complete a lookup or a small view, because readers would
 * otherwise see a state that the source never had. The limit divides these only in a backlog that
 * cannot pass otherwise.
 *
 * <p>Thread-safe.
 */
public final class BatchLimit {
  private static final int NONE = Integer.MAX_VALUE;

  /** If a younger batch loses its session without a reason, that counts as an outage. */
  private static final long LONG_BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A batch with so few changes has probably waited for a lock, so a smaller one would not help.
   */
  private static final int FEW_CHANGES = 10;

  /** The limit ends after this time without an ending, because its cause may be gone. */
  private static final long FORGET_AFTER_NANOS = TimeUnit.MINUTES.toNanos(30);

  private final LongSupplier nanoClock;

  private volatile int maxChanges = NONE;

  /** The size of the last batch that was ended; 0 once a batch of a similar size has passed. */
  private int endedChanges;

  private long endedAtNanos;

  /** How long the last batch that was ended had run. */
  private long allowedNanos;

  private boolean hasCommittedSinceEnding;

  /** Whether lookups and small views are divided too. */
  private volatile boolean dividesReads;

  /** How many changes of the batch that made that necessary are not committed yet. */
  private int undeliveredChanges;

  BatchLimit(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Whether a batch with this many changes should take no more. */
  public boolean isReachedBy(int changes) {
    return changes >= maxChanges;
  }

  /** Whether a batch with this many changes must end even inside a lookup or a small view. */
  public boolean dividesReadsAt(int changes) {
    return dividesReads && isReachedBy(changes);
  }

  /** Begins to time one attempt to write a batch. */
  public Attempt attempt(int changes) {
    return new Attempt(changes);
  }

  /** One attempt. If it fails for another reason than an ended session, report nothing. */
  public final class Attempt {
    private final long beganNanos = nanoClock.getAsLong();
    private final int changes;

    private Attempt(int changes) {
      this.changes = changes;
    }

    public void committed() {
      afterCommit(changes, beganNanos);
    }

    /** The server has named its time limit as the reason. */
    public void exceededTimeLimit() {
      afterEnding(changes, beganNanos, true);
    }

    /** The session has ended, and the error does not show why. */
    public void lostSession() {
      afterEnding(changes, beganNanos, false);
    }
  }

  private synchronized void afterCommit(int changes, long beganNanos) {
    long now = nanoClock.getAsLong();
    if (changes > endedChanges / 2) {
      endedChanges = 0;
    }
    hasCommittedSinceEnding |= changes > 0;
    undeliveredChanges = Math.max(0, undeliveredChanges - changes);
    if (undeliveredChanges == 0 && !isReachedBy(changes)) {
      // A batch that is not full shows that the backlog has ended.
      dividesReads = false;
    }

    // A batch of twice the size then still leaves a third of the allowed time unused.
    boolean wasFast = now - beganNanos < allowedNanos / 3;
    if (isForgotten(now) && !dividesReads) {
      maxChanges = NONE;
    } else if (isReachedBy(changes) && wasFast) {
      maxChanges = (int) Math.min(NONE, 2L * maxChanges);
    }
  }

  private synchronized void afterEnding(int changes, long beganNanos, boolean isTimeLimit) {
    long now = nanoClock.getAsLong();
    if (changes <= FEW_CHANGES || (!isTimeLimit && now - beganNanos < LONG_BATCH_NANOS)) {
      return;
    }

    // The batch could not end at the limit. If a smaller one has passed meanwhile, no lock is to
    // blame.
    if (changes > maxChanges && hasCommittedSinceEnding) {
      dividesReads = true;
      undeliveredChanges = changes;
    }
    hasCommittedSinceEnding = false;

    if (isTimeLimit || (endedChanges > 0 && !isForgotten(now))) {
      maxChanges = Math.clamp(changes / 4, 1, maxChanges);
    }
    endedChanges = changes;
    endedAtNanos = now;
    allowedNanos = now - beganNanos;
  }

  private boolean isForgotten(long now) {
    return now - endedAtNanos >= FORGET_AFTER_NANOS;
  }
}
