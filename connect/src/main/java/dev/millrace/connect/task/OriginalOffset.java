package dev.millrace.connect.task;

import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.plan.CapturePlan;
import java.util.Map;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Tells whether the replaced connector would have an offset, if it had run instead of Millrace. It
 * stores one only with a record, and has no heartbeats by default, whereas Millrace has a position
 * from its start. Users rely on that: they see an empty topic, and then switch the snapshot on.
 */
record OriginalOffset(
    CapturePlan plan, CapturePlan.Predecessor predecessor, OffsetStorageReader offsets) {

  boolean exists() {
    return isMarked()
        || predecessor.find(offsets, plan.source().uri()).stream()
            .anyMatch(it -> predecessor.position(it).isPresent());
  }

  /**
   * Lets the queue store a mark when the replaced connector would store its offset. A task that
   * takes snapshots stores none, or a task that starts after it would skip its snapshots.
   *
   * @param tookSnapshots whether the connector has taken snapshots under its present offset name
   */
  void markIn(RecordQueue queue, boolean tookSnapshots) {
    if (plan.snapshot() || isMarked()) {
      return;
    }
    if (tookSnapshots || plan.heartbeat().everyMillis() > 0) {
      queue.store(mark());
    } else {
      queue.storeWithNextChange(mark());
    }
  }

  private boolean isMarked() {
    return offsets.offset(mark().partition()) != null;
  }

  private Entry mark() {
    return new Entry(predecessor.offsetName().usedPartition(), Map.of(OffsetName.USED, "true"));
  }
}
