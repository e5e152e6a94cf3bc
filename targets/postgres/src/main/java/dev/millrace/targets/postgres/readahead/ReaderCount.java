package dev.millrace.targets.postgres.readahead;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fewest readers with which batches are as fast as with more. No server tells how many
 * reads its storage can serve at once. So this class tries the next higher or lower number, and
 * compares the times. Not thread-safe.
 */
final class ReaderCount {
  /**
   * The numbers of readers to try. They are few, because a trial takes at least one batch, and a
   * whole backlog may have only a dozen.
   */
  private static final List<Integer> STEPS = List.of(Readers.FIRST, 8, Readers.MOST_BY_DEFAULT);

  /** More readers stay only if they make batches faster by this factor. */
  private static final double LEAST_GAIN = 1.15;

  /** More readers are tried only if each one reads for this part of the time of a write. */
  private static final double BUSY_SHARE = 0.5;

  /** The first batch of a trial was read partly by the former number of readers. */
  private static final int BATCHES_OF_TRIAL = 3;

  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

  private final LongSupplier nanoClock;
  private final Pause growth = new Pause();
  private final Pause shrinking = new Pause();
  private int step;

  /** The rows and the time of the batches with this step. Each batch halves the earlier sums. */
  private double rows;

  private double nanos;
  private @Nullable Trial trial;

  private record Trial(int formerStep, double formerRowNanos, int batchesLeft) {}

  /** The time until the next trial in one direction, which doubles while trials gain nothing. */
  private final class Pause {
    private long lengthNanos = FIRST_PAUSE_NANOS;
    private long endsAtNanos;

    boolean isOver() {
      return nanoClock.getAsLong() - endsAtNanos >= 0;
    }

    void begin() {
      endsAtNanos = nanoClock.getAsLong() + lengthNanos;
      lengthNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * lengthNanos);
    }

    void cancel() {
      endsAtNanos = nanoClock.getAsLong();
      lengthNanos = FIRST_PAUSE_NANOS;
    }
  }

  ReaderCount(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    restart();
  }

  /** Forgets all times, because reading ahead begins again. */
  void restart() {
    moveTo(0);
    trial = null;
    growth.cancel();
    shrinking.cancel();
  }

  int wanted() {
    return STEPS.get(step);
  }

  /**
   * Takes the times of a large batch that had only changes.
   *
   * @param readNanos the time that all readers together have read meanwhile
   */
  void written(int batchRows, long writeNanos, long readNanos) {
    rows = rows / 2 + batchRows;
    nanos = nanos / 2 + (double) writeNanos;
    if (trial != null) {
      judge(trial);
    }
    if (trial != null || rows == 0) {
      return;
    }
    boolean areBusy = (double) readNanos >= BUSY_SHARE * wanted() * (double) writeNanos;
    if (areBusy && step + 1 < STEPS.size() && growth.isOver()) {
      tryStep(step + 1);
    } else if (step > 0 && shrinking.isOver()) {
      tryStep(step - 1);
    }
  }

  private void tryStep(int next) {
    trial = new Trial(step, nanos / rows, BATCHES_OF_TRIAL);
    moveTo(next);
  }

  /** A trial ends with the higher number as soon as that is faster, and else with the lower. */
  private void judge(Trial it) {
    boolean hasGrown = step > it.formerStep();
    double gain =
        hasGrown ? it.formerRowNanos() / (nanos / rows) : nanos / rows / it.formerRowNanos();
    if (gain >= LEAST_GAIN) {
      end(Math.max(step, it.formerStep()), shrinking);
      if (hasGrown) {
        growth.cancel();
      }
    } else if (it.batchesLeft() > 1) {
      trial = new Trial(it.formerStep(), it.formerRowNanos(), it.batchesLeft() - 1);
    } else {
      end(Math.min(step, it.formerStep()), growth);
      if (!hasGrown) {
        shrinking.cancel();
      }
    }
  }

  private void end(int chosenStep, Pause ofWayBack) {
    trial = null;
    ofWayBack.begin();
    if (chosenStep != step) {
      moveTo(chosenStep);
    }
  }

  private void moveTo(int next) {
    step = next;
    rows = 0;
    nanos = 0;
  }
}
