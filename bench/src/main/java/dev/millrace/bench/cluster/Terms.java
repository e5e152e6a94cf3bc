package dev.millrace.bench.cluster;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * In which terms parcels were stored, in the order in which they were. Each term begins once, and
 * nothing of an older one comes behind that.
 */
public final class Terms {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private long latest;
  private long began;
  private long count;
  private long late;

  /**
   * One more parcel.
   *
   * @param arrived its first change, by {@link System#nanoTime}
   */
  synchronized void note(long term, long arrived) {
    if (term > latest) {
      latest = term;
      began = arrived;
      count++;
      notifyAll();
    } else if (term < latest) {
      late++;
    }
  }

  /** The newest of which there is anything. */
  public synchronized long latest() {
    return latest;
  }

  /** How many there were. */
  public synchronized long count() {
    return count;
  }

  /** Parcels of an older term behind the first of a newer one: written by who leads no more. */
  public synchronized long late() {
    return late;
  }

  /** When the first change of a newer term than this arrived, for which it waits. */
  public synchronized long beganAfter(long term) throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (latest <= term) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        throw new IOException("no change was delivered within a minute after term " + term);
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return began;
  }
}
