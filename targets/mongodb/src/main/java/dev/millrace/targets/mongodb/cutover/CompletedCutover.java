package dev.millrace.targets.mongodb.cutover;

import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Catalog;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a completed cut-over has recorded, to detect writes that the source received
 * afterwards. Comparing with the target cannot show these, because applications may be changing the
 * target.
 */
final class CompletedCutover {
  private final TargetClient target;
  private final SourceDefinitions source;
  private final MongoSettings config;
  private final String pipeline;

  CompletedCutover(
      TargetClient target, SourceDefinitions source, MongoSettings config, String pipeline) {
    this.target = target;
    this.source = source;
    this.config = config;
    this.pipeline = pipeline;
  }

  /**
   * Returns empty if no completed cut-over is recorded.
   *
   * @param series lists the source's time series that belong to the pipeline
   */
  Optional<Cutover.Completion> read(Supplier<Stream<Definition>> series, TimeSeriesCopy counter) {
    return CutoverRecord.wayBackStart(target.collection(config.states()), pipeline)
        .map(start -> {
          Map<Namespace, MovedNames.Moved> moved =
              new MovedNames(target.client(), config.database())
                  .read(pipeline).stream()
                      .collect(Collectors.toMap(MovedNames.Moved::original, it -> it));
          Optional<Long> since = wayBackSince(start);
          // Find time series that have gained measurements. Once the reverse pipeline has started,
          // it may have added them itself, so they prove no late write.
          Set<Namespace> grown =
              since.isPresent()
                  ? Set.of()
                  : series
                      .get()
                      .filter(it -> hasGrown(it, moved.get(it.name()), counter))
                      .map(Definition::name)
                      .collect(Collectors.toSet());
          return new Cutover.Completion(
              new CutoverRecord(target, config, pipeline).last().orElseThrow(),
              since,
              grown,
              name ->
                  Optional.ofNullable(moved.get(name))
                      .filter(MovedNames.Moved::expires)
                      .isPresent());
        });
  }

  /**
   * Returns when the reverse pipeline ("way back") started. Empty also if the user may not read
   * Millrace's database in the source, because such a user cannot have run it.
   */
  private Optional<Long> wayBackSince(Position start) {
    return SourceDefinitions.readSource(
        "the start of the way back",
        () ->
            Catalog.unlessUnauthorized(
                () -> new MovedNames(source.client(), config.database()).wayBackSince(start)));
  }

  private static boolean hasGrown(
      Definition series, MovedNames.@Nullable Moved moved, TimeSeriesCopy counter) {
    return moved == null
        || moved
            .count()
            .filter(it -> counter.countInSource(series, it.at()) > it.measurements())
            .isPresent();
  }
}
