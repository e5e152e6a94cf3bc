package dev.millrace.connect.task;

import dev.millrace.connect.offsets.OffsetRequest;
import dev.millrace.connect.offsets.Resumption;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.StartFrom;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Starts a task where the replaced connector would start. Both replaced connectors take their
 * snapshot only if they have no offset, or one of an incomplete snapshot.
 *
 * @param reader lists the task's collections
 */
record Takeover(
    CapturePlan plan,
    CapturePlan.Predecessor predecessor,
    OffsetStorageReader offsets,
    CopySource reader) {
  /**
   * Returns the start of a connector that has no offsets of Millrace.
   *
   * @param scope the scope of the task's checkpoints
   */
  Resumption firstStart(String scope) {
    List<Map<String, Object>> found = predecessor.find(offsets, plan.source().uri());
    List<Position> positions =
        found.stream().flatMap(it -> predecessor.position(it).stream()).toList();
    if (positions.isEmpty()) {
      warnOfFreshStart(!found.isEmpty());
      return Resumption.FIRST;
    }
    boolean repeatsSnapshot = plan.snapshot() && positions.size() < found.size();
    if (found.size() > 1) {
      Warning.of(
              "MR-CONNECT-OFFSET",
              "records can arrive twice, because the replaced connector read each shard separately: Millrace resumes from its oldest offset{}",
              repeatsSnapshot
                  ? ", and takes a snapshot, because not every shard has the offset of a complete one"
                  : "")
          .log(Takeover.class);
    }
    CopyState snapshots =
        repeatsSnapshot
            ? CopyState.NEW
            : plan.snapshot() ? allCopiedExcept(Set.of()) : CopyState.NONE;
    return Resumption.at(
        Checkpoint.initial(Collections.min(positions), Term.NONE, "", scope).with(snapshots));
  }

  private void warnOfFreshStart(boolean hasOffset) {
    String effect =
        plan.snapshot()
            ? "publishes all existing documents, and no earlier deletes"
            : plan.first() instanceof StartFrom.At
                ? "starts at the configured time"
                : "publishes no earlier changes";
    if (hasOffset) {
      Warning.of(
              "MR-CONNECT-OFFSET",
              "the connector {}, because the offset of the replaced connector has no resume position, as during a snapshot",
              effect)
          .log(Takeover.class);
    } else {
      Warning.of(
              "MR-CONNECT-OFFSET",
              "the connector {}, because it found no offset of a replaced connector under {}",
              effect,
              predecessor.partition())
          .advice(
              "That is right for a new connector. Otherwise, compare this with `GET /connectors/NAME/offsets` of the old one")
          .log(Takeover.class);
    }
  }

  /**
   * Returns a start at Millrace's own offsets. A changed mode causes a snapshot only without an
   * {@link OriginalOffset}.
   */
  Resumption laterStart(Resumption stored) {
    boolean isSwitchedOn =
        plan.snapshot() && stored.checkpoint().filter(it -> !it.copy().active()).isPresent();
    if (!isSwitchedOn || !new OriginalOffset(plan, predecessor, offsets).exists()) {
      return stored;
    }
    Warning.of(
            "MR-CONNECT-OFFSET",
            "the connector publishes no existing documents for its new mode, because that applies only to a start without an offset")
        .advice("To take a snapshot of a collection, {}", OffsetRequest.STEPS)
        .log(Takeover.class);
    return new Resumption(
        stored.run(),
        stored.checkpoint().map(it -> it.with(allCopiedExcept(stored.snapshotRequests()))),
        stored.delivered(),
        stored.snapshotRequests());
  }

  private CopyState allCopiedExcept(Set<Namespace> requested) {
    Map<Namespace, CollectionCopy> snapshots = new HashMap<>();
    reader
        .list(reader.now())
        .collections()
        .forEach((name, entry) -> {
          if (entry instanceof CopySource.Entry.Copyable copyable) {
            snapshots.put(name, CollectionCopy.empty(copyable.uuid(), Generation.NONE));
          }
        });
    requested.forEach(
        name -> snapshots.put(name, CollectionCopy.pending(null, Generation.NONE, true)));
    CopyState none = CopyState.NEW;
    return new CopyState(
        true,
        none.revision(),
        true,
        snapshots,
        none.barrier(),
        none.committed(),
        false,
        none.edits());
  }
}
