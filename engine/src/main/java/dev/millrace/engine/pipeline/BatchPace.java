package dev.millrace.engine.pipeline;

import dev.millrace.model.Change;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long a small batch waits for more changes, in a target that has a {@link
 * dev.millrace.sink.SinkTraits#batchInterval}. The first change after a quiet time does not wait.
 */
final class BatchPace {
  private final long intervalNanos;
  private final LongSupplier nanoClock;
  private long sentAtNanos;
  private boolean isUrgent;

  BatchPace(Duration interval, LongSupplier nanoClock) {
    this.intervalNanos = interval.toNanos();
    this.nanoClock = nanoClock;
    this.sentAtNanos = isOn() ? nanoClock.getAsLong() - intervalNanos : 0;
  }

  boolean isOn() {
    return intervalNanos > 0;
  }

  /**
   * Only changes of the stream may wait. Snapshots, repairs and commit points hold up other work.
   */
  void added(Change change) {
    if (isOn()) {
      isUrgent |=
          !(change instanceof Change.Streamed
              || (change instanceof Change.Renewed row && row.isFromStream()));
    }
  }

  void sent() {
    if (isOn()) {
      sentAtNanos = nanoClock.getAsLong();
      isUrgent = false;
    }
  }

  /** How much longer the batch that is being filled should wait; 0 if it is due. */
  long remainingMillis() {
    if (!isOn() || isUrgent) {
      return 0;
    }
    long nanos = intervalNanos - (nanoClock.getAsLong() - sentAtNanos);
    return Math.max(0, Math.ceilDiv(nanos, TimeUnit.MILLISECONDS.toNanos(1)));
  }
}
