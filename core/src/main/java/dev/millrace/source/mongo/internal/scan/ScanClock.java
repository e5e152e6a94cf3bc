package dev.millrace.source.mongo.internal.scan;

import dev.millrace.model.ClusterTime;
import java.util.concurrent.TimeUnit;

/**
 * Makes up the cluster times of scans, from which rows get their versions. A time has the second of
 * the server's clock, unless an earlier time was later, and a counter. Thread-safe.
 */
public final class ScanClock {
  /** Leaves room between two times, because the engine also uses the two before each. */
  private static final long STEP = 4;

  private long last = ClusterTime.NONE;
  private long serverSeconds;
  private long serverReadAtNanos = System.nanoTime();

  /** Follows the server's clock from here on. */
  public synchronized void follow(long serverTime) {
    serverSeconds = ClusterTime.seconds(serverTime);
    serverReadAtNanos = System.nanoTime();
  }

  /**
   * Moves past a stored time. It skips the rest of that second, because the target can have rows
   * that are a little newer than its stored position.
   */
  public synchronized void skipPast(long stored) {
    last = ClusterTime.later(last, ClusterTime.firstOfScan(ClusterTime.seconds(stored) + 1));
  }

  /** Returns a time after all earlier ones, and ends a wait in {@link #awaitTick}. */
  public synchronized long tick() {
    long passed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - serverReadAtNanos);
    last = ClusterTime.later(last, ClusterTime.firstOfScan(serverSeconds + passed)) + STEP;
    notifyAll();
    return last;
  }

  /** As {@link #tick}, but first waits for up to {@code millis} if {@code seen} is the newest. */
  @SuppressWarnings("WaitNotInLoop") // An early tick does no harm.
  synchronized long awaitTick(long seen, long millis) throws InterruptedException {
    if (last == seen && millis > 0) {
      wait(millis);
    }
    return tick();
  }
}
