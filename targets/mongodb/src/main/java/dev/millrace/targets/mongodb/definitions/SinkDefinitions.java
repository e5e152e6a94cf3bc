package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the options and indexes that must be right before a batch is written, such as those of a
 * new collection. {@link DefinitionFollower} makes all other changes in the background. Used if
 * {@code indexes} or {@code definitions} is set.
 */
public final class SinkDefinitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SinkDefinitions.class);
  private static final List<String> OPTIONS_COPIED_WITH_INDEXES =
      List.of(Definition.CLUSTERED, Definition.IMAGES);

  private final TargetClient target;
  private final SourceDefinitions source;
  private final DefinitionWriter writer;
  private final DefinitionFollower follower;
  private final boolean followsAllDefinitions;
  private Map<Namespace, BsonDocument> created = Map.of();

  /**
   * Connects on first use.
   *
   * @param guard throws if this process may no longer change the target
   */
  public SinkDefinitions(
      TargetClient target, MongoSettings config, String pipeline, Runnable guard) {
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
    this.followsAllDefinitions = config.definitions();
  }

  public DefinitionFollower follower() {
    return follower;
  }

  /** Remembers the options from the create events of the next transaction, for {@link #options}. */
  public void rememberCreateOptions(Map<Namespace, BsonDocument> options) {
    created = options;
  }

  /**
   * Returns the options for a new collection. Prefers those of its create event, because the name
   * may belong to another source collection by now.
   */
  public BsonDocument options(Namespace name) {
    BsonDocument options =
        Optional.ofNullable(created.get(name))
            .or(() ->
                source
                    .listed(name)
                    .filter(it -> it.kind() == Definition.Kind.COLLECTION)
                    .map(Definition::options))
            .orElseGet(BsonDocument::new);
    return Definition.toCreate(
        options, followsAllDefinitions ? Definition.INITIAL_OPTIONS : OPTIONS_COPIED_WITH_INDEXES);
  }

  /** Gives a collection its indexes and shard key while it is empty, when that is fast. */
  public void createInitialIndexes(Namespace name, Namespace targetName) {
    writer
        .catalog()
        .read(targetName)
        .ifPresent(present -> {
          writer.own().add(present, DefinitionFollower.STARTED_EMPTY);
          source
              .wantedCollection(name, writer.catalog())
              .ifPresent(wanted -> createInitialIndexes(name, wanted, present));
        });
  }

  private void createInitialIndexes(Namespace name, Definition wanted, Definition present) {
    List<DefinitionStep> steps =
        writer.plan(wanted, present, DefinitionPlan.Phase.REPLICATING).steps().stream()
            .filter(it ->
                followsAllDefinitions
                    || it instanceof DefinitionStep.DropIndex
                    || it instanceof DefinitionStep.CreateIndex)
            .toList();
    // DefinitionFollower retries and reports the steps that the target refuses.
    if (writer.apply(present, steps).isEmpty()) {
      writer.own().add(present, DefinitionFollower.indexedAs(name));
    }
  }

  /** Removes a cap until the cut-over, because transactions cannot write to a capped collection. */
  public void removeCap(Namespace targetName) {
    if (!followsAllDefinitions) {
      return;
    }
    writer
        .catalog()
        .listed(targetName)
        .filter(Definition::isCapped)
        .flatMap(writer.catalog()::withIndexesAndShardKey)
        .ifPresent(capped -> {
          DefinitionFollower.report(
              "target %s is capped, so Millrace cannot write to it. Millrace removes the cap, keeps all documents, and sets the source's cap in the cut-over"
                  .formatted(capped));
          BsonDocument options = capped.options().clone();
          options.keySet().removeAll(Definition.CAP);
          Definition wanted = capped.with(options, capped.indexes(), capped.shardKey());
          CollectionRebuild.run(
                  target, writer, capped, wanted, "the capped size", target.collection(targetName))
              .forEach(DefinitionFollower::report);
        });
  }

  /** Drops the pipeline's indexes that the source no longer has. */
  public void dropObsoleteIndexes(Namespace name, Namespace targetName) {
    Optional<Definition> present = writer.catalog().read(targetName);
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
  public boolean dropIfOwn(Namespace targetName) {
    return followsAllDefinitions && writer.dropIfOwn(targetName);
  }

  public void dropped(BsonBinary collection) {
    writer.own().forget(collection);
  }

  /** Runs a rename, and updates the record of which indexes the pipeline owns. */
  public void rename(Runnable rename, BsonBinary collection, Namespace to) {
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
