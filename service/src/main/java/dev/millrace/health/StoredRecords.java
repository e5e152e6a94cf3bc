package dev.millrace.health;

import dev.millrace.engine.CopyView;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * What one reading has found in a pipeline's checkpoint store and target.
 *
 * @param checkpoint empty if the pipeline never ran, or was removed
 * @param deadLetters empty if they were not counted
 * @param missingValues has each collection that the target could count, also if it lacks nothing
 * @param isCountedBySink whether each run counts the missing values of older rows itself
 * @param suspended read only for a pipeline that is stopped on request
 */
public record StoredRecords(
    Optional<Checkpoint> checkpoint,
    OptionalLong deadLetters,
    Map<Namespace, Map<MissingField, Long>> missingValues,
    boolean isCountedBySink,
    Set<Namespace> suspended) {

  private static final Reason SUSPENDED =
      Reason.other("Its table rejected changes before the stop. The next start shows why.");

  /** Whether a later start can find out which values the collection's columns lack. */
  boolean canCount(Namespace collection) {
    return isCountedBySink || missingValues.containsKey(collection);
  }

  boolean lacksValues() {
    return missingValues.values().stream().anyMatch(it -> !it.isEmpty());
  }

  /** The progress of the snapshots according to the checkpoint. */
  CopyView copy() {
    CopyState stored = checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE);
    List<CopyView.Collection> collections =
        new TreeMap<>(stored.collections())
            .entrySet().stream()
                .filter(it -> it.getValue().status() != CollectionCopy.Status.LEFT)
                .map(it -> collection(it.getKey(), it.getValue(), stored.edits()))
                .toList();
    return new CopyView(
        stored.active(),
        stored.listed(),
        collections,
        new CommitPoint(
            stored.committed(), stored.consistent(), "", List.copyOf(stored.edits().removed())),
        "",
        stored.edits());
  }

  private CopyView.Collection collection(
      Namespace name, CollectionCopy copy, CopyState.Edits edits) {
    return new CopyView.Collection(
        name,
        copy.status(),
        suspended.contains(name) ? SUSPENDED : copy.reason(),
        copy.copied(),
        copy.estimated(),
        /* rangesComplete= */ 0,
        /* ranges= */ 0,
        /* reading= */ 0,
        edits.pauses(name),
        suspended.contains(name),
        copy.hasSharedIds());
  }
}
