package dev.millrace.targets.mongodb.cutover;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.Cutover.Estimate;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.Catalog.Size;
import dev.millrace.targets.mongodb.definitions.CollectionRebuild;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionPlan;
import dev.millrace.targets.mongodb.definitions.DefinitionStep;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.targets.mongodb.definitions.IndexSpec;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import dev.millrace.targets.mongodb.definitions.Translation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;

/**
 * Estimates the duration of the cut-over's steps that grow with the data. It assumes the speed of a
 * small server, because the real speed is unknown until a step runs.
 */
final class StepEstimates {
  private static final Rate COPY = new Rate(15_000, 15 << 20);
  private static final Rate INDEX = new Rate(150_000, 150 << 20);

  /** The rate for making an index unique. {@code collMod} reads only the index. */
  private static final Rate UNIQUE = new Rate(1_000_000, Long.MAX_VALUE);

  /**
   * How long it takes to confirm that a sharded source gets no writes: an idle shard advances its
   * oplog only this often.
   */
  private static final Duration IDLE_SHARD_INTERVAL = Duration.ofSeconds(10);

  private static final int CHECKS_OF_THE_SOURCE = 5;

  private final SourceDefinitions source;
  private final DefinitionWriter writer;
  private final TimeSeriesCopy series;

  /** Documents and bytes per second. The limit that gives the longer time applies. */
  private record Rate(long documents, long bytes) {
    Duration of(Size size) {
      return Duration.ofMillis(
          Math.max(1_000 * size.documents() / documents, 1_000 * size.bytes() / bytes));
    }
  }

  StepEstimates(SourceDefinitions source, DefinitionWriter writer, TimeSeriesCopy series) {
    this.source = source;
    this.writer = writer;
    this.series = series;
  }

  /**
   * @param moves maps each definition of the source to the one that the target needs
   */
  List<Estimate> of(Map<Definition, Translation.Wanted> moves) {
    List<Estimate> all = new ArrayList<>();
    if (SourceDefinitions.readSource(
        "the source's topology", new Catalog(source.client())::isSharded)) {
      all.add(
          new Estimate(
              "waiting until all shards of the source report no write",
              IDLE_SHARD_INTERVAL.multipliedBy(CHECKS_OF_THE_SOURCE)));
    }
    moves.forEach((original, translated) ->
        translated
            .definition()
            .ifPresent(wanted ->
                all.addAll(
                    switch (wanted.kind()) {
                      case VIEW -> List.of();
                      case TIME_SERIES -> List.of(ofTimeSeries(original, wanted));
                      case COLLECTION ->
                          writer
                              .catalog()
                              .read(wanted.name())
                              .filter(it -> it.kind() == wanted.kind())
                              .map(it -> ofCollection(wanted, it))
                              .orElse(List.of());
                    })));
    return all;
  }

  private Estimate ofTimeSeries(Definition original, Definition wanted) {
    long measurements = series.countInSource(original, Instant.now());
    return new Estimate(
        "%s: copy %,d measurements".formatted(wanted, measurements),
        COPY.of(new Size(measurements, 0)));
  }

  private List<Estimate> ofCollection(Definition wanted, Definition present) {
    DefinitionPlan plan = writer.plan(wanted, present, DefinitionPlan.Phase.FINAL);
    Map<String, Rate> steps = new LinkedHashMap<>();
    if (plan.needingRebuild().isEmpty()) {
      plan.steps().forEach(step -> rate(step).ifPresent(rate -> steps.put(step.what(), rate)));
    } else {
      steps.put(CollectionRebuild.describe(String.join(" and ", plan.needingRebuild())), COPY);
      wanted.indexes().forEach(it -> steps.put(new DefinitionStep.CreateIndex(it).what(), INDEX));
    }
    if (steps.isEmpty()) {
      return List.of();
    }
    Size size = size(present.name());
    return steps.entrySet().stream()
        .map(it ->
            new Estimate(
                "%s: %s (%,d documents)".formatted(wanted, it.getKey(), size.documents()),
                it.getValue().of(size)))
        .toList();
  }

  private static Optional<Rate> rate(DefinitionStep step) {
    if (step instanceof DefinitionStep.Modify modify
        && modify.changes().stream()
            .anyMatch(
                it -> it.getDocument("index", new BsonDocument()).containsKey(IndexSpec.UNIQUE))) {
      return Optional.of(UNIQUE);
    }
    return step instanceof DefinitionStep.CreateIndex ? Optional.of(INDEX) : Optional.empty();
  }

  private Size size(Namespace name) {
    Catalog catalog = writer.catalog();
    return MongoRefusals.preferred(
            "$collStats", "the forecast ignores the size of documents", () -> catalog.size(name))
        .orElseGet(() -> new Size(catalog.collection(name).estimatedDocumentCount(), 0));
  }
}
