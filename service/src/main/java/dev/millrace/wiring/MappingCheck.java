package dev.millrace.wiring;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.owner.OccupiedTables;
import dev.millrace.owner.OwnSource;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.targets.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a mistake in a mapping of names from deleting data. Users map a collection to another name
 * to protect what the target has under its own name. If the key is misspelt, the collection keeps
 * its name, and {@code --overwrite} deletes exactly that data.
 *
 * <p>A key may also name a collection that is created later. So a key without a collection is an
 * error only while a snapshot would delete data that the pipeline did not write.
 */
record MappingCheck(Wiring wiring, PipelineConfig pipeline) {
  static final String CODE = "MR-MAPPING-UNUSED";

  private static final int MAX_NAMES = 10;

  /** Logs the warning, or throws the error. */
  void requireHarmless() {
    run()
        .ifPresent(it -> {
          if (it.level() == Finding.Level.FAULT) {
            throw Failure.fatal(it.code(), it.message());
          }
          Warning.from(it).log(MappingCheck.class);
        });
  }

  /** Asks no server if the target has no mapping, or the pipeline takes no snapshots. */
  Optional<Finding> run() {
    Target target = pipeline.target();
    if (!pipeline.copy().isOn() || target.parts().unusedMappings(Set.of()).isEmpty()) {
      return Optional.empty();
    }
    Listing listed = wiring.list(pipeline, CopyState.Edits.NONE);
    if (target.parts().unusedMappings(listed.collections().keySet()).isEmpty()) {
      return Optional.empty();
    }

    Optional<Checkpoint> stored = stored();
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    if (!progress.edits().equals(CopyState.Edits.NONE)) {
      listed = wiring.list(pipeline, progress.edits());
    }
    Set<Namespace> begun = OccupiedTables.begunIn(progress);
    Set<Namespace> known = new HashSet<>(begun);
    known.addAll(listed.collections().keySet());
    Map<String, Set<String>> unused = target.parts().unusedMappings(known);
    if (unused.isEmpty()) {
      return Optional.empty();
    }

    Map<Namespace, UUID> unwritten = new HashMap<>(OwnSource.uuidsIn(listed));
    unwritten.keySet().removeAll(begun);
    Set<String> endangered =
        new TreeSet<>(new OwnerCheck(wiring, pipeline).foreignData(unwritten, stored).values());
    String cause = describe(unused, listed.collections().keySet());
    return Optional.of(
        endangered.isEmpty()
            ? Finding.warning(
                CODE, cause + ". Correct the key, unless the collection is created later")
            : Warning.of(
                    CODE,
                    "a snapshot would DELETE data that this pipeline did not write, in {}. A mapping may be meant to prevent that, but {}",
                    shown(endangered),
                    cause)
                .advice(
                    "Correct the key; letter case counts. To replace that data, remove the entry")
                .risk(Warning.Risk.DELETES)
                .finding(Finding.Level.FAULT));
  }

  private Optional<Checkpoint> stored() {
    try (CheckpointStore store = wiring.store(pipeline)) {
      return store.read().flatMap(CheckpointStore.Stored::checkpoint);
    }
  }

  private static String describe(Map<String, Set<String>> unused, Set<Namespace> collections) {
    Set<String> names =
        collections.stream()
            .flatMap(it -> Stream.of(it.database(), it.collection(), it.toString()))
            .collect(Collectors.toSet());
    List<String> parts = new ArrayList<>();
    unused.forEach((setting, keys) ->
        keys.forEach(key ->
            parts.add(
                "%s in `%s` matches no collection of the pipeline%s"
                    .formatted(
                        key,
                        setting,
                        Nearest.to(key, names)
                            .filter(it -> !it.equals(key))
                            .map(" (did you mean %s?)"::formatted)
                            .orElse("")))));
    return String.join(", and ", parts);
  }

  static String shown(Set<String> places) {
    String first = places.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    return places.size() > MAX_NAMES
        ? "%s and %d more".formatted(first, places.size() - MAX_NAMES)
        : first;
  }
}
