package dev.millrace.engine.pipeline;

import dev.millrace.source.internal.rounds.PollEnd;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how often a steady stream is read. A <em>round</em> is a series of polls that finds
 * changes and ends when none waits. Its changes share their requests to the source, and their
 * commit.
 *
 * <p>The limit is a token bucket with one round for each interval. So a few changes after a quiet
 * time do not wait, and no pause is longer than the interval.
 */
final class ReadRounds {
  /** This many rounds can follow each other without a pause. */
  private static final int BURST = 3;

  private final long intervalNanos;
  private final LongSupplier nanoClock;
  private long nextRoundAt;
  private boolean isInsideRound;

  ReadRounds(Duration interval, LongSupplier nanoClock) {
    this.intervalNanos = interval.toNanos();
    this.nanoClock = nanoClock;
    this.nextRoundAt = nanoClock.getAsLong() - BURST * intervalNanos;
  }

  void polled(PollEnd end) {
    if (end == PollEnd.CAUGHT_UP || (end == PollEnd.QUIET && isInsideRound)) {
      long now = nanoClock.getAsLong();
      long credit = Math.clamp(now - nextRoundAt, 0, (BURST - 1) * intervalNanos);
      nextRoundAt = now + intervalNanos - credit;
    }
    isInsideRound = end == PollEnd.UNFINISHED;
  }

  /** How much longer the next poll should wait; 0 if it is due. */
  long pauseMillis() {
    long nanos = isInsideRound ? 0 : nextRoundAt - nanoClock.getAsLong();
    return Math.max(0, Math.ceilDiv(nanos, TimeUnit.MILLISECONDS.toNanos(1)));
  }
}
