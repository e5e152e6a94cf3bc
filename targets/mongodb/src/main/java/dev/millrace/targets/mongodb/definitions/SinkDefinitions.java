package dev.millrace.targets.mongodb.definitions;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the options and indexes that must be right before a batch is written, such as those of a
 * new collection. {@link DefinitionFollower} makes all other changes in the background. Not used
 * with {@link DefinitionScope#NONE}.
 */
public final class SinkDefinitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SinkDefinitions.class);
  private static final List<String> OPTIONS_COPIED_WITH_INDEXES =
      List.of(Definition.CLUSTERED, Definition.IMAGES);

  /** Recorded in {@link OwnDefinitions} for a collection that began with the source's collation. */
  private static final String SOURCE_COLLATION = "collation of the source";

  private final TargetClient target;
  private final SourceDefinitions source;
  private final DefinitionWriter writer;
  private final DefinitionFollower follower;
  private final DefinitionScope scope;
  private Map<Namespace, BsonDocument> created = Map.of();

  /**
   * Connects on first use.
   *
   * @param guard throws if this process may no longer change the target
   */
  SinkDefinitions(TargetClient target, MongoSettings config, SinkContext context, Runnable guard) {
    String pipeline = context.pipeline();
    this.target = target;
    this.scope = config.definitions();
    this.source =
        new SourceDefinitions(config, MongoClients.connect(config.source().reveal()), scope);
    this.writer =
        new DefinitionWriter(
            target,
            config,
            pipeline,
            guard,
            line -> LOG.debug("pipeline {}: target {}", pipeline, line),
            scope);
    this.follower =
        new DefinitionFollower(
            config,
            pipeline,
            source,
            name -> context.identity().filter(it -> it.follows(name)).isPresent(),
            guard);
  }

  public DefinitionFollower follower() {
    return follower;
  }

  /** Call it before the checkpoint's collections are created or followed. */
  public void noteRenames(Checkpoint checkpoint) {
    source.noteRenames(checkpoint);
  }

  /** Remembers the options from the create events of the next transaction, for {@link #options}. */
  public void rememberCreateOptions(Map<Namespace, BsonDocument> options) {
    created = options;
  }

  /**
   * Creates the target collection of a source collection.
   *
   * @param create runs the command with these options
   */
  public void create(Namespace name, Consumer<BsonDocument> create) {
    // A hosted target can refuse the storage options. Queries depend only on the collation.
    if (!attempt(() -> create.accept(options(name)))
        && !attempt(
            () -> create.accept(BsonValues.only(options(name), List.of(IndexSpec.COLLATION))))) {
      create.accept(new BsonDocument());
    }
  }

  /**
   * Runs a step, and returns false if a server refuses it. What no setting has asked for must not
   * hold back documents. {@link DefinitionFollower} meets the same refusal, and reports it.
   */
  private boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (MongoException | MillraceException e) {
      if (scope == DefinitionScope.DEFAULT
          && (e instanceof MillraceException ? e.getCause() : e)
              instanceof MongoCommandException answer
          && !MongoFailures.isTransient(answer)
          && !DroppedCollections.causedError(answer)) {
        DefinitionFollower.noteRefusal(e);
        return false;
      }
      throw e;
    }
  }

  /**
   * Returns the options for a new collection. Prefers those of its create event, because the name
   * may belong to another source collection by now.
   */
  private BsonDocument options(Namespace name) {
    BsonDocument options =
        Optional.ofNullable(created.get(name))
            .or(() ->
                source
                    .listed(name)
                    .filter(it -> it.kind() == Definition.Kind.COLLECTION)
                    .map(Definition::options))
            .orElseGet(BsonDocument::new);
    BsonDocument copied =
        Definition.toCreate(
            options,
            scope.followsChanges() ? Definition.INITIAL_OPTIONS : OPTIONS_COPIED_WITH_INDEXES);
    if (scope == DefinitionScope.DEFAULT) {
      // It changes no answer, but slows each batch: to find some ids in a clustered collection,
      // MongoDB 8.0 reads all documents between the least and the greatest of them.
      copied.remove(Definition.CLUSTERED);
    }
    return copied;
  }

  /** Gives a collection its indexes and shard key while it is empty, when that is fast. */
  public void createInitialIndexes(Namespace name, Namespace targetName) {
    attempt(() ->
        writer
            .catalog()
            .read(targetName)
            .ifPresent(present -> {
              writer.own().add(present, DefinitionFollower.STARTED_EMPTY);
              if (scope == DefinitionScope.DEFAULT
                  && collationOf(name)
                      .equals(Optional.of(IndexSpec.collation(present.options())))) {
                writer.own().add(present, SOURCE_COLLATION);
              }
              source
                  .wantedCollection(name, writer.catalog())
                  .ifPresent(wanted -> createInitialIndexes(name, wanted, present));
            }));
  }

  private void createInitialIndexes(Namespace name, Definition wanted, Definition present) {
    List<DefinitionStep> steps =
        writer.planWhileReplicating(wanted, present).steps().stream()
            .filter(it ->
                scope.followsChanges()
                    || it instanceof DefinitionStep.DropIndex
                    || it instanceof DefinitionStep.CreateIndex)
            .toList();
    // DefinitionFollower retries and reports the steps that the target refuses.
    if (writer.apply(present, steps).isEmpty()) {
      writer.own().add(present, DefinitionFollower.indexedAs(name));
    }
  }

  private Optional<BsonDocument> collationOf(Namespace name) {
    return source
        .listed(name)
        .filter(it -> it.kind() == Definition.Kind.COLLECTION)
        .map(it -> IndexSpec.collation(it.options()));
  }

  /**
   * Changes the collation before a snapshot, if the source has replaced its collection without an
   * event, as between two scans. The former collation could take two of the new ids for equal. The
   * documents stay, because only the end of the snapshot may delete them.
   */
  public void renewCollation(Namespace name, Namespace targetName) {
    // The copy within the target would lose a shard key, which this catalog does not read.
    if (scope != DefinitionScope.DEFAULT || writer.catalog().isSharded()) {
      return;
    }
    attempt(() ->
        collationOf(name)
            .ifPresent(collation ->
                writer
                    .catalog()
                    .listed(targetName)
                    .filter(it -> !IndexSpec.collation(it.options()).equals(collation))
                    .filter(it -> writer.own().marks(it).contains(SOURCE_COLLATION))
                    .flatMap(writer.catalog()::withIndexesAndShardKey)
                    .ifPresent(it ->
                        rebuild(
                            it,
                            it.options().clone().append(IndexSpec.COLLATION, collation),
                            DefinitionPlan.COLLATION))));
  }

  private void rebuild(Definition present, BsonDocument options, String why) {
    Definition wanted = present.with(options, present.indexes(), present.shardKey());
    CollectionRebuild.run(target, writer, present, wanted, why, target.collection(present.name()))
        .forEach(DefinitionFollower::report);
  }

  /** Removes a cap until the cut-over, because transactions cannot write to a capped collection. */
  public void removeCap(Namespace targetName) {
    if (scope != DefinitionScope.ALL) {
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
          rebuild(capped, options, "the capped size");
        });
  }

  /** Drops the pipeline's indexes that the source no longer has. */
  public void dropObsoleteIndexes(Namespace name, Namespace targetName) {
    attempt(() -> planAndDropIndexes(name, targetName));
  }

  private void planAndDropIndexes(Namespace name, Namespace targetName) {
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
    return scope.followsChanges() && writer.dropIfOwn(targetName);
  }

  public void dropped(BsonBinary collection) {
    attempt(() -> writer.own().forget(collection));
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
