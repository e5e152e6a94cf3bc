package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonValue;

/** What the order of things depends on in the sink. Belongs to the delivering thread. */
public final class SinkTraits {
  private final Sink sink;
  private final boolean movesRenamed;

  /** Asked again and again, and the answer may wait for the sink. It holds for one start. */
  private final Map<Namespace, Boolean> beside = new HashMap<>();

  /**
   * @param sink fenced
   * @param toldOfRenames whether renames reach it
   */
  SinkTraits(Sink sink, boolean toldOfRenames) {
    this.sink = sink;
    this.movesRenamed = sink.movesRenamed() && toldOfRenames;
  }

  /** As {@link Sink#keepsCheckpoint}. */
  boolean keepsCheckpoint() {
    return sink.keepsCheckpoint();
  }

  /**
   * Whether rows move with a rename: it is told of it, and once, for moving what was moved before
   * leaves nothing.
   */
  boolean movesRenamed() {
    return movesRenamed;
  }

  /** As {@link Sink#needsSnapshotMarkers}. */
  boolean needsSnapshotMarkers() {
    return sink.needsSnapshotMarkers();
  }

  /** As {@link Sink#suspended}. */
  Map<Namespace, String> suspended() {
    return sink.suspended();
  }

  /** As {@link Sink#deadLetters}. */
  long deadLetters() {
    return sink.deadLetters();
  }

  /** As {@link Sink#rejected}. */
  Map<Namespace, List<BsonValue>> rejected() {
    return sink.rejected();
  }

  /** Asks at once what {@link #copiesBeside} is going to be asked about these collections. */
  void askAhead(Stream<Namespace> collections) {
    Set<Namespace> unknown =
        collections.filter(it -> !beside.containsKey(it)).collect(Collectors.toSet());
    if (!unknown.isEmpty()) {
      Set<Namespace> first = sink.copiesFirst(unknown);
      unknown.forEach(it -> beside.put(it, !first.contains(it)));
    }
  }

  /** As {@link Sink#copiesBeside}. */
  boolean copiesBeside(Namespace namespace) {
    return beside.computeIfAbsent(namespace, sink::copiesBeside);
  }
}
