package dev.millrace.targets.nats.stream;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds gaps in atomic JetStream batches: messages that the server left out because its storage was
 * full. The stored messages of such a partial batch are called <em>leftovers</em>.
 *
 * <p>Each message has its index within the batch in a header. Its stream sequence minus that index
 * is its <em>implied batch start</em>. An omitted message uses up no sequence, so a gap lowers this
 * value. For example, a batch begins after sequence 100, and the server omits message 2. Message 1
 * gets sequence 101, which implies the start 100. Message 3 gets sequence 102, which implies 99. A
 * message that was stored and later deleted has used up a sequence, so it does not look like a gap.
 */
final class BatchGaps {
  private BatchGaps() {}

  /**
   * Divides the messages of partial batches into ranges that follow a gap, and ranges that do not.
   *
   * @param leftovers in stream order
   * @param checkpointSequence the sequence of the newest message that carries a checkpoint.
   *     Messages up to this sequence are left out of the result
   */
  static List<LeftoverRange> rangesAfter(long checkpointSequence, List<Leftover> leftovers) {
    Map<String, Long> starts = batchStarts(checkpointSequence, leftovers);
    List<LeftoverRange> ranges = new ArrayList<>();
    List<Leftover> run = new ArrayList<>();
    boolean runFollowsGap = false;
    for (Leftover message : leftovers) {
      if (message.sequence() <= checkpointSequence) {
        continue;
      }
      boolean followsGap = message.impliedBatchStart() < starts.getOrDefault(message.batch(), 0L);
      if (followsGap != runFollowsGap && !run.isEmpty()) {
        ranges.add(LeftoverRange.of(run, runFollowsGap));
        run.clear();
      }
      runFollowsGap = followsGap;
      run.add(message);
    }
    if (!run.isEmpty()) {
      ranges.add(LeftoverRange.of(run, runFollowsGap));
    }
    return ranges;
  }

  /**
   * Returns the stream's last sequence before each batch, by batch id. If a batch's first message
   * was omitted, all its messages imply too low a start. So the start is raised to at least the
   * sequence of the leftover or checkpoint that precedes the batch.
   */
  private static Map<String, Long> batchStarts(long checkpointSequence, List<Leftover> leftovers) {
    Map<String, Long> starts = new HashMap<>();
    long previousSequence = 0;
    for (Leftover message : leftovers) {
      if (!message.batch().isEmpty()) {
        long earliestStart =
            message.sequence() > checkpointSequence
                ? Math.max(previousSequence, checkpointSequence)
                : previousSequence;
        starts.putIfAbsent(message.batch(), Math.max(earliestStart, message.impliedBatchStart()));
        // Only a batch's last message records the true start. For the others, batchStart is 0.
        starts.merge(message.batch(), message.batchStart(), Math::max);
      }
      previousSequence = message.sequence();
    }
    return starts;
  }
}
