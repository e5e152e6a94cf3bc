package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_ORDERED_SNAPSHOTS;
import static dev.millrace.sink.SinkTraits.Flag.STREAMS_DURING_LATER_SNAPSHOTS;

import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Reason;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.sink.parts.FollowedDefinitions;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.SinkParts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonValue;

/** What snapshots need to know of a fenced {@link Sink}. It caches answers for one start. */
public final class SinkFacts {
  private final SinkTraits traits;
  private final SinkParts parts;
  private final boolean movesRenamed;
  private final KeptRows keptRows;

  /** The answers of {@link TableConstraints#allowsChangesDuringSnapshot}, which asks the target. */
  private final Map<Namespace, Boolean> allowsChanges = new HashMap<>();

  public SinkFacts(Sink sink, KeptRows keptRows) {
    this.traits = sink.traits();
    this.parts = sink.parts();
    this.movesRenamed =
        traits.has(MOVES_RENAMED) && keptRows.operations().contains(Operation.RENAME);
    this.keptRows = keptRows;
  }

  KeptRows keptRows() {
    return keptRows;
  }

  boolean has(SinkTraits.Flag flag) {
    return traits.has(flag);
  }

  boolean copiesViews() {
    return parts.definitions().filter(FollowedDefinitions::copiesViews).isPresent();
  }

  /** Whether the sink receives renames and moves the rows. */
  boolean movesRenamed() {
    return movesRenamed;
  }

  /** Whether the stream may have to wait for a snapshot of this collection. */
  boolean needsSnapshotFirst(Namespace collection) {
    return has(NEEDS_ORDERED_SNAPSHOTS) || !allowsChangesDuringSnapshot(collection);
  }

  /**
   * Whether the stream must wait for this snapshot. Unlike {@link #needsSnapshotFirst}, it knows
   * whether the snapshot replaces earlier records, which some sinks need not wait for.
   */
  boolean streamWaitsFor(CollectionSnapshot snapshot) {
    boolean mayBeUnordered = has(STREAMS_DURING_LATER_SNAPSHOTS) && snapshot.copy().replaces();
    return (has(NEEDS_ORDERED_SNAPSHOTS) && !mayBeUnordered)
        || !allowsChangesDuringSnapshot(snapshot.namespace);
  }

  Map<Namespace, Reason> suspended() {
    return parts.suspended();
  }

  Map<Namespace, String> bookmarks() {
    return parts.bookmarks();
  }

  Map<Namespace, Set<Namespace>> parents(Set<Namespace> collections) {
    return parts.constraints().map(it -> it.parents(collections)).orElse(Map.of());
  }

  long deadLetters() {
    return parts.deadLetters();
  }

  Map<Namespace, List<BsonValue>> deadLettersToRetry() {
    return parts.rejections().map(Rejections::rejected).orElse(Map.of());
  }

  /** Asks the target with one request, so that {@link #allowsChangesDuringSnapshot} needs none. */
  void readConstraintsOf(Stream<Namespace> collections) {
    Set<Namespace> unknown =
        collections.filter(it -> !allowsChanges.containsKey(it)).collect(Collectors.toSet());
    if (!unknown.isEmpty()) {
      Set<Namespace> first =
          parts.constraints().map(it -> it.needingSnapshotFirst(unknown)).orElse(Set.of());
      unknown.forEach(it -> allowsChanges.put(it, !first.contains(it)));
    }
  }

  /** False if the collection's table cannot tell whether a snapshot row or a change is newer. */
  boolean allowsChangesDuringSnapshot(Namespace collection) {
    return allowsChanges.computeIfAbsent(
        collection,
        name -> parts.constraints().map(it -> it.allowsChangesDuringSnapshot(name)).orElse(true));
  }
}
