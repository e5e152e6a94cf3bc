package dev.millrace.targets.mongodb;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_SNAPSHOT_MARKERS;

import com.mongodb.client.ClientSession;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.Owners;
import dev.millrace.settings.Secret;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.table.DataMark;
import dev.millrace.table.MissingTables;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.Deployments;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.cutover.WayBackStart;
import dev.millrace.targets.mongodb.definitions.ChosenDefinitions;
import dev.millrace.targets.mongodb.state.CommitDocument;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.state.MongoDeadLetterStore;
import dev.millrace.targets.mongodb.state.MongoOwnerStore;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.SuspendedCollections;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import dev.millrace.targets.mongodb.writing.BatchPart;
import dev.millrace.targets.mongodb.writing.CollectionErrors;
import dev.millrace.targets.mongodb.writing.CollectionSteps;
import dev.millrace.targets.mongodb.writing.ExistingDocuments;
import dev.millrace.targets.mongodb.writing.LateRecords;
import dev.millrace.targets.mongodb.writing.MongoBatch;
import dev.millrace.targets.mongodb.writing.MovedCollections;
import dev.millrace.targets.mongodb.writing.PartTransaction;
import dev.millrace.targets.mongodb.writing.PartTransaction.Components;
import dev.millrace.targets.mongodb.writing.SinkCalls;
import dev.millrace.targets.mongodb.writing.TargetCollections;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.GuardedOwners;
import dev.millrace.writer.batch.TableWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonBinary;
import org.bson.BsonValue;

/**
 * Writes documents unchanged to collections of another MongoDB, or to other collections of the
 * source deployment.
 *
 * <p>A batch is normally one transaction, which first checks that this instance is still the
 * leader, and writes the checkpoint. So documents and resume position always agree, and a former
 * leader writes nothing. Drops, renames and the deletion of stale documents after a snapshot run
 * outside transactions ({@link CollectionSteps}). Such a step ends a <em>part</em> of the batch,
 * and each part has its own transaction. If snapshots are enabled, the engine ends the whole batch
 * after such a step, so the batch has only one part.
 *
 * <p>Documents need no version field, because each change arrives once and in order. While a
 * snapshot writes over existing documents, the sink records the ids that it writes. Afterwards it
 * deletes all other documents of that collection as stale.
 *
 * <p>The <em>engine</em> is the part of Millrace that reads the source and calls this sink.
 */
final class MongoSink extends TableWriter implements CollectionListing {
  private final TargetClient target;
  private final Secret sourceUri;
  private final StateDocument state;
  private final MongoOwnerStore owners;
  private final GuardedOwners owning;

  private final ChosenDefinitions definitions;
  private final DefinitionScope configuredScope;
  private final TargetCollections collections;

  /** The stored list of the target collections that the pipeline has written to. */
  private final WrittenCollections written;

  /** Detects collections that the setting {@code sink.namespaces} now maps to another database. */
  private final MovedCollections moved;

  private final DeadLetters deadLetters;
  private final DeadLetterStore deadLetterStore;
  private final RetriedDocuments retries = new RetriedDocuments();

  /** The collections whose changes are skipped, because they cannot be written to the target. */
  private final SuspendedCollections suspended;

  /** Stores the commit point. */
  private final CommitDocument commits;

  private final Components components;
  private final CollectionSteps steps;
  private final LateRecords lateRecords;
  private final ExistingDocuments existing;

  /** Runs requests on other threads, so that closing the sink can interrupt them. */
  private final SinkCalls calls;

  /**
   * Supplies the first checkpoint of a reverse pipeline; empty for all other pipelines. After a
   * cut-over from a source A to its target B, a reverse pipeline (the "way back") replicates from B
   * to A.
   */
  private final Supplier<Optional<Checkpoint>> afterCutover;

  /** The id of the target's replica set or cluster; empty if the database user may not read it. */
  private String deployment = "";

  private boolean hasComparedDeployments;
  private volatile boolean hasTakenOver;

  MongoSink(MongoSettings config, TableOptions options, SinkContext context) {
    super(options, context);
    String pipeline = context.pipeline();
    // Use a long timeout, because a rename to another database copies the whole collection. The
    // engine has its own limit on how long it waits for the sink.
    this.target = TargetClient.withLongTimeout(config, context.escalation());
    this.sourceUri = config.source();
    this.commits = new CommitDocument(target, config.database(), pipeline);
    this.state = new StateDocument(target, config.states(), pipeline);
    this.configuredScope = config.definitions();
    this.definitions = new ChosenDefinitions(target, config, context, state);
    this.collections =
        new TargetCollections(
            target,
            new TargetNames(config.namespaces()),
            config.database(),
            definitions::get,
            state::requireWriterNow);
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.moved = new MovedCollections(collections, config.namespaces());
    this.deadLetters = new DeadLetters(target, config.database(), pipeline);
    this.deadLetterStore = new MongoDeadLetterStore(target, config, pipeline);
    this.suspended = new SuspendedCollections(target, config.database(), pipeline);
    CollectionErrors errors = new CollectionErrors(target, collections, config.uri().reveal());
    Bookkeeping<ClientSession, RuntimeException> books =
        new Bookkeeping<>(suspended, deadLetters, commits);
    this.lateRecords = new LateRecords(target, collections, written, state, suspended);
    this.steps =
        new CollectionSteps(target, collections, written, state, books, errors, lateRecords);
    this.components =
        new Components(
            target,
            state,
            collections,
            written,
            deadLetters,
            books,
            options,
            steps,
            errors,
            config.misfits());
    this.afterCutover =
        () -> config.wayBackOf().map(new WayBackStart(target, config, pipeline, state)::after);
    this.calls = new SinkCalls(target, "millrace-" + pipeline + "-mongodb");
    this.owners = new MongoOwnerStore(target, config, state, written, calls::call);
    this.owning = new GuardedOwners(owners, this::filledTables, /* isReadableBeforeFence= */ false);
    this.existing =
        new ExistingDocuments(
            collections, written, new MongoOwnerStore(target, config, pipeline), errors);
  }

  private Map<Namespace, FilledTable> filledTables(
      Set<Namespace> sources, boolean includesRecorded) {
    return calls.call(
        "looking for existing documents in",
        () -> existing.filledTables(sources, includesRecorded));
  }

  /** The records of suspended collections, dead letters and commit points. */
  @Override
  protected Bookkeeping<?, ?> books() {
    return components.books();
  }

  /**
   * Takes over the pipeline, so that the writes of earlier leaders fail, and returns the checkpoint
   * to resume from.
   *
   * @param term the new leader's term
   * @param stored the checkpoint from the checkpoint store, which may differ from the checkpoint
   *     that was written with the last batch
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return calls.call("taking over the pipeline in", () -> takeOver(term, stored));
  }

  private Optional<Checkpoint> takeOver(Term term, Optional<Checkpoint> stored) {
    ServerFacts facts = target.facts();
    target.requireTransactions(facts);
    deployment = facts.deployment();
    StateDocument.Stored targetState = state.takeOver(term);
    definitions.choose(targetState);
    Optional<Checkpoint> targetCheckpoint = targetState.checkpoint();
    if (targetCheckpoint.isEmpty()) {
      // Create Millrace's own collections in advance, because on a sharded cluster a batch's
      // transaction cannot create them.
      collections.create(commits.namespace());
      collections.create(written.namespace());
    }
    collections.create(suspended.namespace());
    collections.create(owners.namespace());
    suspended.load();
    deadLetters.load();
    if (!targetState.steps().isEmpty()) {
      // steps.finish below repeats an interrupted drop, rename or deletion, and may add a
      // collection to the list in `written`. Load that list first, or the step would miss an
      // existing entry and overwrite it.
      written.read();
    }
    steps.finish(targetState.steps(), targetCheckpoint, sweepCheck());
    collections.dropUnusedIdCollections(written::isInUse);
    // Choose between the target's checkpoint and that of the checkpoint store.
    Optional<Checkpoint> resumeFrom =
        DataMark.holding(targetCheckpoint, stored, target.name()).or(afterCutover);
    Map<Namespace, BsonBinary> uuids = written.read();
    Set<Namespace> missing = collections.missing(uuids);
    moved.review(missing, uuids);
    // Add to `written` the collections that earlier versions of Millrace wrote but did not list.
    targetCheckpoint
        .map(it -> Owners.read(owners).withoutForeignTables(it.copy()))
        .ifPresent(lateRecords::recordDelivered);
    if (!missing.isEmpty()) {
      withdrawCommitPoint("a target collection no longer exists");
    }
    hasTakenOver = true;
    resumeFrom.ifPresent(this::noteRenames);
    followDefinitions(resumeFrom.map(Checkpoint::copy).orElse(CopyState.NONE));
    return resumeFrom.map(
        checkpoint -> withNewSnapshotsOf(missing, checkpoint).marked(state.batches().mark()));
  }

  private void noteRenames(Checkpoint checkpoint) {
    definitions.get().ifPresent(it -> it.noteRenames(checkpoint));
  }

  /** Passes the current collections to the thread that replicates their indexes and options. */
  private void followDefinitions(CopyState snapshots) {
    definitions.get().ifPresent(it -> it.follower().follow(snapshots));
  }

  /**
   * Whether the sink needs a batch, even an empty one. That is so after a cut-over or the loss of a
   * collection, and when it is time to check that the target still has all committed batches. The
   * sink reacts to these only when it writes, so an idle pipeline would miss them.
   */
  @Override
  public boolean needsParcel() {
    return state.batches().isCheckDue()
        || definitions.get().filter(it -> it.follower().isLockedOut()).isPresent();
  }

  /** Records in the target that it is no longer consistent with the source. */
  private void withdrawCommitPoint(String reason) {
    target.inTransaction(
        "writing to",
        session -> {
          state.requireWriter(session);
          // The transaction may be retried, so forget what a failed attempt changed in memory.
          books().rolledBack();
          commits.withdraw(session, reason);
          return true;
        });
    books().committed();
  }

  /**
   * Returns the checkpoint with new snapshots scheduled for the missing collections. Throws if a
   * collection is missing and snapshots are turned off.
   */
  private Checkpoint withNewSnapshotsOf(Set<Namespace> missing, Checkpoint checkpoint) {
    return new MissingTables(target.name(), "MR-MONGODB-GONE")
        .leftOut(
            missing,
            checkpoint,
            ", or, to continue with empty collections, delete their documents from %s"
                .formatted(written.namespace()));
  }

  /** A snapshot's first marker creates even an empty collection, and so does its announcement. */
  @Override
  public SinkTraits traits() {
    return OF_TABLES
        .with(KEEPS_CHECKPOINT, MOVES_RENAMED)
        .withIf(configuredScope == DefinitionScope.ALL, NEEDS_SNAPSHOT_MARKERS)
        .withIf(
            configuredScope == DefinitionScope.DEFAULT, SinkTraits.Flag.NEEDS_EMPTY_COLLECTIONS);
  }

  @Override
  public SinkParts parts() {
    return bookkeepingParts()
        .withListing(this)
        .withEmptinessCheck(this::areEmpty)
        .withProgressCheck(target::takeProgress)
        .withDefinitions(definitions)
        .withOwning(owning);
  }

  /** Returns the source names that map to an existing target collection. */
  @Override
  public Set<Namespace> collections() {
    return calls.call("listing the collections in", collections::sources);
  }

  /** Returns the source names whose target collection any pipeline has written to. */
  @Override
  public Set<Namespace> writtenCollections() {
    return calls.call(
        "listing the collections in", () -> collections.writtenAmong(written.ofAllPipelines()));
  }

  private Map<Namespace, Boolean> areEmpty(Set<Namespace> sources) {
    return calls.call("looking for empty collections in", () -> collections.areEmpty(sources));
  }

  /** Returns the ids of the rejected documents (dead letters) to retry next. */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    return calls.call(
        "reading dead letters from",
        () -> retries.next(deadLetterStore::page, suspended.reasons().keySet()));
  }

  /** Returns an empty batch ({@code Parcel}), which the engine fills and sends. */
  @Override
  public Parcel newParcel() {
    return new MongoBatch(retries, this::send);
  }

  private Delivery send(List<BatchPart> parts, Checkpoint batchCheckpoint) {
    if (!hasTakenOver) {
      throw new IllegalStateException("the pipeline was not taken over before the first write");
    }
    return calls.write(() -> write(parts, batchCheckpoint));
  }

  private Checkpoint write(List<BatchPart> parts, Checkpoint batchCheckpoint) {
    return target.translatingErrors(
        "writing to",
        () -> {
          compareDeployments(batchCheckpoint.deployment());
          suspended.requireRepairable(
              batchCheckpoint,
              "MR-MONGODB-SUSPENDED",
              target.name(),
              suspended.namespace().toString());
          Checkpoint stored = batchCheckpoint;
          for (BatchPart part : parts) {
            boolean last = part == parts.getLast();
            // A part before the last stores the batch's checkpoint with the part's own position.
            // That cannot store snapshot progress too early, because only a pipeline without
            // snapshots has batches of several parts.
            Optional<Checkpoint> checkpoint =
                last ? Optional.of(batchCheckpoint) : part.through().map(batchCheckpoint::at);
            stored = write(part, checkpoint, batchCheckpoint).orElse(stored);
          }
          followDefinitions(batchCheckpoint.copy());
          return stored;
        });
  }

  /**
   * Checks once whether the target is the same deployment as the source, because {@code
   * collections} must then refuse to write a collection onto itself.
   *
   * @param sourceDeployment the source's deployment id
   */
  private void compareDeployments(String sourceDeployment) {
    if (!hasComparedDeployments) {
      if (Deployments.isSame(target.client(), deployment, sourceUri, sourceDeployment)) {
        collections.markSameDeployment();
      }
      hasComparedDeployments = true;
    }
  }

  /**
   * Writes one part in a transaction, and then runs the drop, rename or deletion that follows it.
   *
   * @param partCheckpoint the checkpoint to store with the part; empty keeps the stored checkpoint
   * @return the checkpoint that was stored with the part, if any
   */
  private Optional<Checkpoint> write(
      BatchPart part, Optional<Checkpoint> partCheckpoint, Checkpoint batchCheckpoint) {
    noteRenames(batchCheckpoint);
    definitions.get().ifPresent(it -> it.rememberCreateOptions(part.created()));
    Optional<BatchChain.Link> link = partCheckpoint.map(state.batches()::next);
    PartTransaction transaction =
        PartTransaction.admitted(components, part, link, batchCheckpoint, owning.guard());
    transaction.write();
    link.ifPresent(state.batches()::committed);
    steps.finish(transaction.steps(), Optional.of(batchCheckpoint), sweepCheck());
    owning.guard().committed();
    return link.map(BatchChain.Link::checkpoint);
  }

  @Override
  protected void disconnect() {
    calls.close();
    definitions.close();
    target.close();
  }
}
