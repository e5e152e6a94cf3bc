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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonValue;

/** A read-only view of a fenced {@link Sink}, which caches answers for one start. */
public final class SinkFacts {
  private final Sink sink;
  private final SinkTraits traits;
  private final boolean movesRenamed;
  private final KeptRows keptRows;

  /**
   * Whether the target can receive each collection's snapshot together with its changes. Caches
   * {@link Sink#copiesBeside}, which may query the target.
   */
  private final Map<Namespace, Boolean> copiesBeside = new HashMap<>();

  /**
   * @param operations those that the pipeline delivers
   */
  public SinkFacts(Sink sink, Set<Operation> operations) {
    this.sink = sink;
    this.traits = sink.traits();
    this.movesRenamed = traits.has(MOVES_RENAMED) && operations.contains(Operation.RENAME);
    this.keptRows = new KeptRows(operations, sink.keepsDropped());
  }

  KeptRows keptRows() {
    return keptRows;
  }

  boolean has(SinkTraits.Flag flag) {
    return traits.has(flag);
  }

  /** Whether the sink receives renames and moves the rows. */
  boolean movesRenamed() {
    return movesRenamed;
  }

  /** Whether the stream may have to wait for a snapshot of this collection. */
  boolean needsSnapshotFirst(Namespace namespace) {
    return has(NEEDS_ORDERED_SNAPSHOTS) || !copiesBeside(namespace);
  }

  /**
   * As {@link #needsSnapshotFirst}, but false for a later snapshot that the sink does not await.
   */
  boolean awaits(CollectionSnapshot snapshot) {
    return (has(NEEDS_ORDERED_SNAPSHOTS)
            && (!has(STREAMS_DURING_LATER_SNAPSHOTS) || !snapshot.copy().replaces()))
        || !copiesBeside(snapshot.namespace);
  }

  Map<Namespace, Reason> suspended() {
    return sink.suspended();
  }

  Map<Namespace, String> bookmarks() {
    return sink.bookmarks();
  }

  Map<Namespace, Set<Namespace>> parents(Set<Namespace> collections) {
    return sink.parents(collections);
  }

  long deadLetters() {
    return sink.deadLetters();
  }

  Map<Namespace, List<BsonValue>> deadLettersToRetry() {
    return sink.rejected();
  }

  /** Fills the cache of {@link #copiesBeside} with one request. */
  void preloadCopiesBeside(Stream<Namespace> collections) {
    Set<Namespace> unknown =
        collections.filter(it -> !copiesBeside.containsKey(it)).collect(Collectors.toSet());
    if (!unknown.isEmpty()) {
      Set<Namespace> first = sink.copiesFirst(unknown);
      unknown.forEach(it -> copiesBeside.put(it, !first.contains(it)));
    }
  }

  boolean copiesBeside(Namespace namespace) {
    return copiesBeside.computeIfAbsent(namespace, sink::copiesBeside);
  }
}
