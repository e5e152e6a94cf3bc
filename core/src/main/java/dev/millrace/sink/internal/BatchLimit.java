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
 * <p>Thread-safe.
 */
public final class BatchLimit {
  private static final int NONE = Integer.MAX_VALUE;

  /** If a younger batch loses its session without a reason, that counts as an outage. */
  private static final long LONG_BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After this time without an ending, slow batches grow too: the target's limit may be gone. */
  private static final long FORGET_AFTER_NANOS = TimeUnit.MINUTES.toNanos(30);

  private final LongSupplier nanoClock;

  private volatile int maxChanges = NONE;

  /** The size of the last batch that was ended; 0 once a batch of a similar size has passed. */
  private int endedChanges;

  private long endedAtNanos;

  /** How long the last batch that was ended had run. */
  private long allowedNanos;

  BatchLimit(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Whether a batch with this many changes should take no more. */
  public boolean isReachedBy(int changes) {
    return changes >= maxChanges;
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
    // A batch of twice the size then still leaves a third of the allowed time unused.
    boolean wasFast = now - beganNanos < allowedNanos / 3;
    if (isReachedBy(changes) && (wasFast || isForgotten(now))) {
      maxChanges = (int) Math.min(NONE, 2L * maxChanges);
    }
  }

  private synchronized void afterEnding(int changes, long beganNanos, boolean isTimeLimit) {
    long now = nanoClock.getAsLong();
    // An empty batch says nothing about the time that changes take.
    if (changes == 0 || (!isTimeLimit && now - beganNanos < LONG_BATCH_NANOS)) {
      return;
    }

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
