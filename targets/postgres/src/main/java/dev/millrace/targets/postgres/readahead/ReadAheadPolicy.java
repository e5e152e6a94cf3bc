package dev.millrace.targets.postgres.readahead;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides from measured times when reading ahead starts and ends. Thread-safe.
 *
 * <p>It starts when a {@link StorageProbe} shows that a large batch will wait for storage. It ends
 * for two reasons. Readers can save at most the time that they spend, so it ends if they are mostly
 * idle. And busy readers gain nothing if the storage is at its limit, so now and then one batch is
 * written without them, for a <em>comparison</em>.
 */
final class ReadAheadPolicy {
  /** A row that is in the memory of the server or its operating system takes a fifth of this. */
  static final long SLOW_ROW_NANOS = 100_000;

  private static final long SLOW_BATCH_NANOS = Duration.ofMillis(250).toNanos();
  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** The readers' time is judged in periods of this length. */
  private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  /** The part of a period in which one of the readers must be reading, on average. */
  private static final double LEAST_READING = 1 / 3.0;

  private static final double LEAST_GAIN = 1.1;
  private static final long FIRST_COMPARISON_NANOS = Duration.ofSeconds(30).toNanos();

  /** Comparisons and pauses each double their time, up to this. */
  private static final long LONGEST_NANOS = Duration.ofMinutes(10).toNanos();

  private final LongSupplier nanoClock;
  private State state;

  /** The time without probes after readers have not helped. */
  private long pauseNanos = PERIOD_NANOS;

  /** Why reading ahead has ended. */
  enum End {
    CAUGHT_UP("the pipeline keeps up"),
    NO_READS("the readers have little to read"),
    NO_GAIN("a batch without readers was as fast");

    final String reason;

    End(String reason) {
      this.reason = reason;
    }
  }

  /** What the time of a batch shows. */
  enum Role {
    /** Nothing, because the batch is small or has other work too. */
    INCOMPARABLE,
    WITH_READERS,
    WITHOUT_READERS
  }

  private sealed interface State {}

  private record Off(long probesFromNanos) implements State {}

  private static final class On implements State {
    long periodFromNanos;
    long readNanos;
    long writeNanos;

    /** The first batch waits for the readers to connect, so its time shows nothing. */
    boolean isPastFirstBatch;

    /** The rows and time of recent batches with readers. Each batch halves the earlier sums. */
    double helpedRows;

    double helpedNanos;

    /** What the probe has measured for a row, until the first comparison. */
    double probedNanos;

    long comparedAtNanos;
    long comparesAfterNanos = FIRST_COMPARISON_NANOS;

    /** Whether a row still takes as long as its wait alone did. Readers may then even harm. */
    boolean showsNoGain() {
      return helpedNanos / helpedRows >= probedNanos;
    }

    void beginPeriod(long now) {
      periodFromNanos = now;
      readNanos = 0;
      writeNanos = 0;
    }
  }

  ReadAheadPolicy(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.state = new Off(nanoClock.getAsLong());
  }

  synchronized boolean isOn() {
    return state instanceof On;
  }

  synchronized boolean isProbeDue() {
    return state instanceof Off off && nanoClock.getAsLong() - off.probesFromNanos() >= 0;
  }

  /** Takes the result of a probe before a large batch with this many rows. */
  synchronized void probed(long rowWaitNanos, int rows) {
    long now = nanoClock.getAsLong();
    if (rowWaitNanos < SLOW_ROW_NANOS) {
      state = new Off(now + PROBE_INTERVAL_NANOS);
    } else if (rowWaitNanos * rows >= SLOW_BATCH_NANOS) {
      On on = new On();
      on.beginPeriod(now);
      on.comparedAtNanos = now;
      on.probedNanos = (double) rowWaitNanos;
      state = on;
    }
  }

  /** Chooses the role of the next batch that is large and has only changes. */
  synchronized Role nextRole() {
    long now = nanoClock.getAsLong();
    if (state instanceof On on
        && on.helpedRows > 0
        && (now - on.comparedAtNanos >= on.comparesAfterNanos || on.showsNoGain())) {
      on.comparedAtNanos = now;
      on.probedNanos = Double.POSITIVE_INFINITY;
      return Role.WITHOUT_READERS;
    }
    return Role.WITH_READERS;
  }

  /**
   * Takes the times of a committed batch, and returns whether reading ahead ends with it.
   *
   * @param readNanos the time that all readers together have read since the last call
   */
  synchronized Optional<End> written(Role role, int rows, long writeNanos, long readNanos) {
    if (!(state instanceof On on)) {
      return Optional.empty();
    }
    long now = nanoClock.getAsLong();
    Optional<End> end =
        role == Role.WITHOUT_READERS
            ? compare(on, (double) writeNanos / rows, now)
            : add(on, role, rows, writeNanos, readNanos, now);
    end.ifPresent(it -> turnOff(it, now));
    return end;
  }

  private Optional<End> compare(On on, double rowNanos, long now) {
    if (on.helpedRows > 0 && rowNanos < LEAST_GAIN * on.helpedNanos / on.helpedRows) {
      return Optional.of(End.NO_GAIN);
    }
    pauseNanos = PERIOD_NANOS;
    on.comparedAtNanos = now;
    on.comparesAfterNanos = Math.min(LONGEST_NANOS, 2 * on.comparesAfterNanos);
    on.beginPeriod(now);
    return Optional.empty();
  }

  private static Optional<End> add(
      On on, Role role, int rows, long writeNanos, long readNanos, long now) {
    if (role == Role.WITH_READERS && on.isPastFirstBatch) {
      on.helpedRows = on.helpedRows / 2 + rows;
      on.helpedNanos = on.helpedNanos / 2 + (double) writeNanos;
    }
    on.isPastFirstBatch |= rows > 0;
    on.readNanos += readNanos;
    on.writeNanos += writeNanos;
    long elapsed = now - on.periodFromNanos;
    if (elapsed < PERIOD_NANOS) {
      return Optional.empty();
    }
    if ((double) on.readNanos < LEAST_READING * (double) elapsed) {
      return Optional.of(on.writeNanos < elapsed / 2 ? End.CAUGHT_UP : End.NO_READS);
    }
    on.beginPeriod(now);
    return Optional.empty();
  }

  private void turnOff(End end, long now) {
    if (end == End.CAUGHT_UP) {
      pauseNanos = PERIOD_NANOS;
      state = new Off(now);
    } else {
      state = new Off(now + pauseNanos);
      pauseNanos = Math.min(LONGEST_NANOS, 2 * pauseNanos);
    }
  }
}
