package dev.millrace.engine.pipeline;

import java.time.Duration;

/**
 * The times after which a pipeline acts although nothing has happened. Tests lengthen them, so that
 * a stalled machine does not change their results.
 *
 * @param silentAfter the source counts as unresponsive after this time. Even an idle source
 *     responds every second, and each reply wakes the delivering thread.
 * @param saveEvery the shortest interval between a save and that of an idle position; see {@link
 *     SaveStage}
 */
public record IdleTimes(Duration silentAfter, Duration saveEvery) {
  public static final IdleTimes DEFAULT =
      new IdleTimes(Duration.ofSeconds(5), Duration.ofSeconds(10));
}
