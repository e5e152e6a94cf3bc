package dev.millrace.source.mongo.scan;

import dev.millrace.model.ClusterTime;
import java.util.concurrent.TimeUnit;

/**
 * Generates substitutes for cluster times, because a scanned server may have none, and rows need
 * them for their versions. Each time consists of a second and a counter. The second is that of the
 * server's clock, except that it never moves backwards. Thread-safe.
 */
public final class ScanClock {
  /**
   * The distance between two generated times. The engine derives other times by subtracting 1 or 2,
   * to order something just before a generated time. The derived times must still be after the
   * previous generated time.
   */
  private static final long STEP = 4;

  private long last = ClusterTime.NONE;
  private long serverSeconds;
  private long serverReadAtNanos = System.nanoTime();

  /**
   * Sets this clock to the server's time, given as a cluster time. Later ticks add the time that
   * has elapsed locally since this call.
   */
  public synchronized void follow(long serverTime) {
    serverSeconds = ClusterTime.seconds(serverTime);
    serverReadAtNanos = System.nanoTime();
  }

  /**
   * Makes all further times later than the time of a stored resume position. This skips the rest of
   * that second, because the target can have rows that are a little newer than its stored position.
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

  /**
   * Waits up to {@code millis} for another thread to call {@link #tick}, and then returns a new
   * time.
   *
   * @param seen the last time that the caller got; if a later time was already generated, this
   *     method does not wait
   */
  @SuppressWarnings("WaitNotInLoop") // An early tick does no harm.
  synchronized long awaitTick(long seen, long millis) throws InterruptedException {
    if (last == seen && millis > 0) {
      wait(millis);
    }
    return tick();
  }
}
