package dev.millrace.config;

import java.time.Duration;
import java.util.Optional;

/**
 * The limits of one pipeline.
 *
 * @param readAheadBytes the limit for events that wait for delivery
 * @param transactionBytes transactions of the source up to this size stay in one batch
 * @param saveEvery the shortest interval between two saves of the position
 * @param stopWithin the time limit for a stop
 * @param gather the longest pause between two reads of a steady stream; empty if it is not set
 * @param isReadAheadSet whether the user has set {@code readAheadBytes}; if not, the memory budget
 *     may lower it
 * @param isPrefetchSet the same for the limit of snapshot rows that are read ahead
 */
public record LimitsConfig(
    long readAheadBytes,
    long transactionBytes,
    Duration saveEvery,
    Duration stopWithin,
    Optional<Duration> gather,
    boolean isReadAheadSet,
    boolean isPrefetchSet) {
  public static final LimitsConfig DEFAULT =
      new LimitsConfig(
          32L << 20,
          16L << 20,
          Duration.ofMillis(300),
          Duration.ofSeconds(10),
          Optional.empty(),
          false,
          false);
}
