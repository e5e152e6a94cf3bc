package dev.millrace.engine.pipeline;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** The followed collections that earlier starts of the pipeline have seen in its source. */
final class KnownCollections {
  private final Map<Namespace, CollectionCopy> known = new HashMap<>();

  KnownCollections(CopyState progress, Set<Namespace> followed) {
    progress
        .collections()
        .forEach((name, it) -> {
          if (followed.contains(name)
              && (it.isPending() || it.status() == Status.DONE)
              && !it.generation().equals(Generation.NONE)) {
            known.put(name, it);
          }
        });
  }

  Set<Namespace> names() {
    return known.keySet();
  }

  /** Whether the pipeline has recorded a UUID that another server cannot have. */
  boolean hasUniqueUuid() {
    return uniqueUuids().findAny().isPresent();
  }

  /** Whether one of these collections proves that their server is the pipeline's own. */
  boolean hasUuidAmong(Set<UUID> existing) {
    return uniqueUuids().anyMatch(existing::contains);
  }

  private Stream<UUID> uniqueUuids() {
    return known.values().stream()
        .flatMap(it -> Stream.ofNullable(it.uuid()))
        .filter(CollectionUuids::isUnique);
  }

  /** Returns those whose tables have rows. For a target that cannot tell, the checkpoint does. */
  Set<Namespace> withRows(Map<Namespace, Boolean> emptyTables) {
    Set<Namespace> filled = new TreeSet<>();
    known.forEach((name, it) -> {
      if (!emptyTables.getOrDefault(name, !it.hasDelivered() && !it.replaces())) {
        filled.add(name);
      }
    });
    return filled;
  }
}
