package dev.millrace.verify;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Exponential backoff with a deadline. */
final class Backoff {
  private static final long FIRST_PAUSE = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long LONGEST_PAUSE = TimeUnit.SECONDS.toNanos(1);

  private final long until;
  private long pause = FIRST_PAUSE;

  Backoff(Duration limit) {
    this.until = System.nanoTime() + limit.toNanos();
  }

  /** Also true for an interrupted thread, which cannot pause. */
  boolean isOver() {
    return left() <= 0 || Thread.currentThread().isInterrupted();
  }

  private long left() {
    return until - System.nanoTime();
  }

  void pause() {
    LockSupport.parkNanos(Math.min(pause, Math.max(1, left())));
    pause = Math.min(2 * pause, LONGEST_PAUSE);
  }
}
