package dev.millrace.tap;

import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries transient errors with exponential backoff, and gives up after five minutes without
 * progress. Not thread-safe.
 */
final class TapRetries {
  private static final Logger LOG = LoggerFactory.getLogger(TapRetries.class);
  private static final Duration GIVE_UP_AFTER = Duration.ofMinutes(5);
  private static final long FIRST_PAUSE = 100;
  private static final long LONGEST_PAUSE = 10_000;

  private final boolean disabled;
  private final CountDownLatch stop;
  private final LongSupplier nanoClock;
  private long failingSince;
  private int failures;
  private long furthest;

  /**
   * @param disabled whether retries are disabled
   * @param stop interrupts a pause
   */
  TapRetries(boolean disabled, CountDownLatch stop, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.disabled = disabled;
    this.stop = stop;
  }

  /** Resets the backoff after a successful read. */
  void succeeded() {
    failures = 0;
  }

  /**
   * Resets the backoff if a read has got further than all earlier attempts. A read that begins
   * again and always fails at the same place makes no progress.
   */
  void reached(long documents) {
    if (documents > furthest) {
      furthest = documents;
      succeeded();
    }
  }

  /** Calls the supplier, with retries. */
  <T> T answer(Supplier<T> question) throws InterruptedException {
    while (true) {
      try {
        T answer = question.get();
        succeeded();
        return answer;
      } catch (MillraceException e) {
        failed(e);
      }
    }
  }

  /**
   * Waits before the next attempt.
   *
   * @throws MillraceException the given one, if it is not transient or the time limit has passed
   */
  void failed(MillraceException e) throws InterruptedException {
    boolean isTransient =
        e.failure() instanceof Failure.Transient || e.failure() instanceof Failure.Again;
    long now = nanoClock.getAsLong();
    if (failures == 0) {
      failingSince = now;
    }
    if (!isTransient || disabled || now - failingSince > GIVE_UP_AFTER.toNanos()) {
      throw e;
    }
    long pause = Math.min(FIRST_PAUSE << Math.min(failures, 10), LONGEST_PAUSE);
    failures++;
    CodedLog.warn(LOG, e.failure(), "retrying: {} (next attempt in {} ms)", e.getMessage(), pause);
    if (stop.await(pause, TimeUnit.MILLISECONDS)) {
      throw new InterruptedException("stopping");
    }
  }
}
