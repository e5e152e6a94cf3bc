package dev.millrace.targets.mongodb.state;

import dev.millrace.model.Namespace;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.targets.mongodb.client.CollectionUuids;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.bson.BsonBinary;

/**
 * Finds the collections of the pipelines that have not registered as owners. Their {@code
 * sink.namespaces} are unknown here, so the UUIDs in {@link WrittenCollections} identify the
 * collections.
 */
final class EarlierPipelines {
  private final TargetClient target;
  private final MongoSettings config;
  private final WrittenCollections written;
  private List<WrittenCollections.Entry> resolved = List.of();
  private final Map<BsonBinary, Namespace> targetNames = new HashMap<>();

  EarlierPipelines(TargetClient target, MongoSettings config, WrittenCollections written) {
    this.target = target;
    this.config = config;
    this.written = written;
  }

  List<EarlierPipeline> except(List<String> registered) {
    List<WrittenCollections.Entry> entries = written.ofPipelinesExcept(registered);
    List<EarlierPipeline> found = new ArrayList<>();
    entries.stream()
        .collect(Collectors.groupingBy(WrittenCollections.Entry::pipeline))
        .forEach((pipeline, its) ->
            new StateDocument(target, config.states(), pipeline)
                .asEarlierPipeline()
                .ifPresent(it -> {
                  resolve(entries);
                  found.add(byTargetName(it, its));
                }));
    return found;
  }

  /** The entries of an abandoned pipeline stay, and must not cost a listing for each new claim. */
  private void resolve(List<WrittenCollections.Entry> entries) {
    if (!entries.equals(resolved)) {
      targetNames.clear();
      new CollectionUuids(target)
          .outside(config.database())
          .forEach((name, uuid) -> targetNames.put(uuid, name));
      resolved = entries;
    }
  }

  private EarlierPipeline byTargetName(
      EarlierPipeline pipeline, List<WrittenCollections.Entry> entries) {
    List<Namespace> sources = entries.stream().map(WrittenCollections.Entry::source).toList();
    Map<String, EarlierPipeline.Use> bySource =
        pipeline.alsoWriting(sources, Namespace::toString).tables();
    Map<String, EarlierPipeline.Use> tables = new HashMap<>();
    for (WrittenCollections.Entry each : entries) {
      Namespace name = targetNames.get(each.uuid());
      if (name != null) {
        tables.put(name.toString(), Objects.requireNonNull(bySource.get(each.source().toString())));
      }
    }
    return new EarlierPipeline(pipeline.writer(), tables, pipeline.reached());
  }
}
