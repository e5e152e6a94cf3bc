package dev.millrace.views;

import dev.millrace.source.internal.views.ViewState;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures the {@link ViewState.Cost} of one view. Thread-safe. */
final class CostMeter {
  private static final long WINDOW_SECONDS = 60;

  private final LongSupplier nanoClock;
  private final long startedAt;
  private final NavigableMap<Long, Long> nanosBySecond = new TreeMap<>();
  private Optional<Duration> lastUpdate = Optional.empty();

  CostMeter(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startedAt = nanoClock.getAsLong();
  }

  synchronized void count(long workNanos) {
    nanosBySecond.merge(advance(), workNanos, Long::sum);
  }

  /** A step that only passes on rows has sent no query, and so is no update. */
  synchronized void countStep(long workNanos) {
    if (workNanos > 0) {
      count(workNanos);
      lastUpdate = Optional.of(Duration.ofNanos(workNanos));
    }
  }

  synchronized ViewState.Cost cost() {
    long windowNanos = TimeUnit.SECONDS.toNanos(Math.min(advance() + 1, WINDOW_SECONDS));
    double workNanos = nanosBySecond.values().stream().mapToDouble(Long::doubleValue).sum();
    return new ViewState.Cost(Math.min(1, workNanos / windowNanos), lastUpdate);
  }

  /** Forgets the work before the window, and returns the present second since the start. */
  private long advance() {
    long second = TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - startedAt);
    nanosBySecond.headMap(second - WINDOW_SECONDS, true).clear();
    return second;
  }
}
