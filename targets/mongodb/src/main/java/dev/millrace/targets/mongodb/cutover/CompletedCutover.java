package dev.millrace.targets.mongodb.cutover;

import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what a completed cut-over has recorded, to detect writes that the source received
 * afterwards. Comparing with the target cannot show these, because applications may be changing the
 * target.
 */
record CompletedCutover(
    TargetClient target, SourceDefinitions source, MongoSettings config, String pipeline) {
  /**
   * Returns empty if no cut-over has ended the pipeline.
   *
   * @param listed lists what the pipeline follows in the source
   */
  Optional<Cutover.Completion> read(Supplier<Stream<Definition>> listed, TimeSeriesCopy counter) {
    Optional<Position> start =
        CutoverRecord.wayBackStart(target.collection(config.states()), pipeline);
    Optional<Long> since = start.flatMap(this::wayBackSince);
    Map<Namespace, MovedNames.Moved> moved =
        new MovedNames(target.client(), config.database())
            .read(pipeline).stream()
                .collect(Collectors.toMap(MovedNames.Moved::original, it -> it));
    Set<Namespace> changed = new TreeSet<>();
    // Once the reverse pipeline has started, it may have made the changes itself.
    for (Definition it : since.isPresent() ? List.<Definition>of() : listed.get().toList()) {
      MovedNames.Moved record = moved.get(it.name());
      // Without a start, an older Millrace has completed the cut-over, and recorded no collections.
      boolean isSame =
          switch (it.kind()) {
            case VIEW -> true;
            case COLLECTION ->
                record == null ? start.isEmpty() : record.originalUuid().equals(it.uuid());
            case TIME_SERIES -> record != null && hasSameMeasurements(it, record, counter);
          };
      if (!isSame) {
        changed.add(it.name());
      }
    }
    Predicate<Namespace> expires =
        name -> Optional.ofNullable(moved.get(name)).filter(MovedNames.Moved::expires).isPresent();
    return new CutoverRecord(target, config, pipeline)
        .last()
        .map(last -> new Cutover.Completion(last, since, changed, expires));
  }

  /**
   * Returns when the reverse pipeline ("way back") started. Empty also if the user may not read
   * Millrace's database in the source, because such a user cannot have run it.
   */
  private Optional<Long> wayBackSince(Position start) {
    return SourceDefinitions.readSource(
        "the start of the rollback",
        () ->
            MongoRefusals.preferred(
                "reading the database " + config.database(),
                "the writes of a rollback count as late writes",
                () ->
                    new MovedNames(source.client(), config.database())
                        .wayBackSince(start)
                        .orElse(null)));
  }

  /** Expired measurements can offset added ones in the count, so this also compares the newest. */
  private boolean hasSameMeasurements(
      Definition listed, MovedNames.Moved moved, TimeSeriesCopy counter) {
    Definition series = source.withIndexesAndShardKey(listed).orElse(listed);
    return moved
        .count()
        .filter(then -> {
          long added = counter.countInSource(series, then.at()) - then.measurements();
          return (added == 0 || (added < 0 && moved.expires()))
              && then.newest().filter(it -> counter.newestInSource(series) > it).isEmpty();
        })
        .isPresent();
  }
}
