package dev.millrace.targets.mongodb;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.internal.connection.MongoClients;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the changes of definitions that a batch depends on, on the writing thread. {@link
 * DefinitionFollower} makes all others. Used if {@code indexes} or {@code definitions} is set.
 */
final class SinkDefinitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SinkDefinitions.class);
  private static final List<String> WITH_INDEXES = List.of(Definition.CLUSTERED, Definition.IMAGES);

  private final TargetClient target;
  private final SourceDefinitions source;
  private final DefinitionWriter writer;
  private final DefinitionFollower follower;
  private final boolean all;
  private Map<Namespace, BsonDocument> created = Map.of();

  /**
   * Connects on first use.
   *
   * @param guard throws if this process may no longer change the target
   */
  SinkDefinitions(TargetClient target, MongoSettings config, String pipeline, Runnable guard) {
    this.target = target;
    this.source = new SourceDefinitions(config, MongoClients.connect(config.source().reveal()));
    this.writer =
        new DefinitionWriter(
            target,
            config,
            pipeline,
            guard,
            line -> LOG.debug("pipeline {}: target {}", pipeline, line));
    this.follower = new DefinitionFollower(config, pipeline, source, guard);
    this.all = config.definitions();
  }

  DefinitionFollower follower() {
    return follower;
  }

  /**
   * @param options of the collections that the next transaction creates, from their events
   */
  void expect(Map<Namespace, BsonDocument> options) {
    created = options;
  }

  /**
   * Returns the options for a new collection. Prefers those of its create event, because the name
   * may belong to another source collection by now.
   */
  BsonDocument options(Namespace name) {
    BsonDocument options =
        Optional.ofNullable(created.get(name))
            .or(() ->
                source
                    .listed(name)
                    .filter(it -> it.kind() == Definition.Kind.COLLECTION)
                    .map(Definition::options))
            .orElseGet(BsonDocument::new);
    return Definition.toCreate(options, all ? Definition.HARMLESS : WITH_INDEXES);
  }

  /** Gives a collection its indexes and shard key while it is empty, when that is fast. */
  void equip(Namespace name, Namespace at) {
    writer
        .catalog()
        .read(at)
        .ifPresent(present -> {
          writer.own().add(present, DefinitionFollower.FILLED);
          source
              .wantedCollection(name, writer.catalog())
              .ifPresent(wanted -> equip(name, wanted, present));
        });
  }

  private void equip(Namespace name, Definition wanted, Definition present) {
    List<DefinitionStep> steps =
        writer.plan(wanted, present, DefinitionPlan.Phase.REPLICATING).steps().stream()
            .filter(it ->
                all
                    || it instanceof DefinitionStep.DropIndex
                    || it instanceof DefinitionStep.CreateIndex)
            .toList();
    // DefinitionFollower retries and reports the steps that the target refuses.
    if (writer.apply(present, steps).isEmpty()) {
      writer.own().add(present, DefinitionFollower.indexedAs(name));
    }
  }

  /** Removes a cap until the cut-over, because transactions cannot write to a capped collection. */
  void removeCap(Namespace at) {
    if (!all) {
      return;
    }
    writer
        .catalog()
        .listed(at)
        .filter(Definition::isCapped)
        .flatMap(writer.catalog()::completed)
        .ifPresent(capped -> {
          DefinitionFollower.report(
              "target %s is capped, so Millrace cannot write to it. Millrace removes the cap, keeps all documents, and sets the source's cap in the cut-over"
                  .formatted(capped));
          BsonDocument options = capped.options().clone();
          options.keySet().removeAll(Definition.CAP);
          Definition wanted = capped.with(options, capped.indexes(), capped.shardKey());
          CollectionRebuild.run(
                  target, writer, capped, wanted, "the capped size", target.collection(at))
              .forEach(DefinitionFollower::report);
        });
  }

  /** Drops the pipeline's indexes that the source no longer has. */
  void dropObsoleteIndexes(Namespace name, Namespace at) {
    Optional<Definition> present = writer.catalog().read(at);
    Optional<Definition> wanted = source.wantedCollection(name, writer.catalog());
    if (present.isEmpty() || wanted.isEmpty()) {
      return;
    }
    List<DefinitionStep> drops =
        writer.plan(wanted.get(), present.get(), DefinitionPlan.Phase.REPLICATING).steps().stream()
            .filter(DefinitionStep.DropIndex.class::isInstance)
            .toList();
    writer.apply(present.get(), drops);
  }

  /** Drops the pipeline's own view or time series of this name. Returns whether there was one. */
  boolean dropIfOwn(Namespace at) {
    return all && writer.dropIfOwn(at);
  }

  void dropped(BsonBinary collection) {
    writer.own().forget(collection);
  }

  /** Runs a rename, and updates the record of which indexes the pipeline owns. */
  void around(Runnable rename, BsonBinary collection, Namespace to) {
    dropIfOwn(to);
    Optional<BsonBinary> replaced = writer.catalog().listed(to).flatMap(Definition::uuid);
    rename.run();
    Optional<BsonBinary> renamed = writer.catalog().listed(to).flatMap(Definition::uuid);
    if (!renamed.equals(replaced)) {
      replaced.ifPresent(this::dropped);
      renamed
          .filter(it -> !it.equals(collection))
          .ifPresent(it -> writer.own().move(collection, it));
    }
    follower.wake();
  }

  @Override
  public void close() {
    follower.close();
    source.close();
  }
}
