package dev.millrace.writer.internal;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.owner.Writer;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.writer.storage.Records;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the pipelines that last ran with a release that recorded no owners. */
final class EarlierPipelines {
  private final Records records;
  private final @Nullable PositionKeeper positions;
  private @Nullable Set<String> withState;

  EarlierPipelines(Records records, @Nullable PositionKeeper positions) {
    this.records = records;
    this.positions = positions;
  }

  List<EarlierPipeline> except(Set<String> registered, Collection<Claim> claims) {
    if (withState == null) {
      withState = positions == null ? Set.of() : records.owners().pipelines();
    }
    Map<String, List<Namespace>> written = new TreeMap<>();
    Stream.concat(withState.stream(), claims.stream().flatMap(it -> it.pipelines().stream()))
        .forEach(it -> written.put(it, new ArrayList<>()));
    records
        .readTables()
        .forEach((name, entry) ->
            written.computeIfAbsent(entry.owner(), any -> new ArrayList<>()).add(name));
    return written.entrySet().stream()
        .filter(it -> !it.getKey().isEmpty() && !registered.contains(it.getKey()))
        .map(it -> named(it.getKey()).alsoWriting(it.getValue(), Namespace::toString))
        .toList();
  }

  private EarlierPipeline named(String pipeline) {
    // The catalog names the last pipeline that opened a table. Without a checkpoint, nothing shows
    // that this one has ever stopped writing it.
    EarlierPipeline unknown = new EarlierPipeline(Writer.named(pipeline), Map.of(), Long.MAX_VALUE);
    if (positions == null) {
      return unknown;
    }
    try (CheckpointStore store = positions.open(pipeline)) {
      return store
          .read()
          .flatMap(state ->
              state
                  .checkpoint()
                  .map(it ->
                      EarlierPipeline.of(
                          pipeline, it, state.holder().isEmpty(), Namespace::toString)))
          .orElse(unknown);
    }
  }
}
