package dev.millrace.targets.mongodb.cutover;

import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
    Optional<Position> wayBackStart =
        CutoverRecord.wayBackStart(target.collection(config.states()), pipeline);
    Optional<Long> wayBackSince = wayBackStart.flatMap(this::wayBackSince);
    // A cut-over records the collections together with that start. An older Millrace recorded
    // neither.
    Recorded recorded = new Recorded(readMoved(), /* isComplete= */ wayBackStart.isPresent());
    // Once the reverse pipeline has started, it may have made any change itself.
    Set<Namespace> changed =
        wayBackSince.isPresent() ? Set.of() : changedAmong(listed.get(), recorded, counter);
    return new CutoverRecord(target, config, pipeline)
        .last()
        .map(last -> new Cutover.Completion(last, wayBackSince, changed, recorded::expires));
  }

  /**
   * The source's collections at the time of the cut-over.
   *
   * @param isComplete whether a collection that it lacks did not exist then
   */
  private record Recorded(Map<Namespace, MovedNames.Moved> collections, boolean isComplete) {
    Optional<MovedNames.Moved> find(Namespace name) {
      return Optional.ofNullable(collections.get(name));
    }

    boolean expires(Namespace name) {
      return find(name).filter(MovedNames.Moved::expires).isPresent();
    }

    /** Whether the collection was created, or dropped and created again, after the cut-over. */
    boolean isNew(Definition collection) {
      return find(collection.name())
          .map(it -> !it.originalUuid().equals(collection.uuid()))
          .orElse(isComplete);
    }
  }

  private Map<Namespace, MovedNames.Moved> readMoved() {
    return new MovedNames(target.client(), config.database())
        .read(pipeline).stream().collect(Collectors.toMap(MovedNames.Moved::original, it -> it));
  }

  private Set<Namespace> changedAmong(
      Stream<Definition> listed, Recorded recorded, TimeSeriesCopy counter) {
    return listed
        .filter(it ->
            switch (it.kind()) {
              case VIEW -> false;
              case COLLECTION -> recorded.isNew(it);
              case TIME_SERIES ->
                  recorded
                      .find(it.name())
                      .filter(moved -> hasSameMeasurements(it, moved, counter))
                      .isEmpty();
            })
        .map(Definition::name)
        .collect(Collectors.toCollection(TreeSet::new));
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
