package dev.millrace.targets.mongodb.state;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.FindOneAndUpdateOptions;
import com.mongodb.client.model.ReturnDocument;
import com.mongodb.client.model.Updates;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.checkpoint.internal.CheckpointUpdate;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.mongo.WritingSession;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.settings.Words;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline's state in the target: its term, its checkpoint, the session that may write, and the
 * drops, renames and sweeps to run after the last transaction. With {@code checkpoint: sink}, it is
 * also the document of the {@link dev.millrace.checkpoint.mongo.MongoCheckpointStore}.
 */
public final class StateDocument {
  public static final String CUT_OVER = "MR-MONGODB-CUT-OVER";

  public static final String CUTOVER_FIELD = "cutover";
  private static final String STEPS = "endings";

  /** Present from the loss of a collection to another pipeline until the next start. */
  private static final String LOST = "lost";

  /** The {@link DefinitionScope} of the last start. A document without it has copied none. */
  private static final String DEFINITIONS = "definitions";

  private final TargetClient target;
  private final MongoCollection<BsonDocument> states;
  private final BsonString pipeline;
  private final BatchChain batches = new BatchChain(System::nanoTime);
  private Term term = Term.NONE;

  public StateDocument(TargetClient target, Namespace states, String pipeline) {
    this.target = target;
    this.states = target.collection(states);
    this.pipeline = new BsonString(pipeline);
  }

  /**
   * The stored state at a start.
   *
   * @param steps the drops, renames and sweeps that the last transaction planned; they may be
   *     complete already
   * @param definitions what the last start has copied
   */
  public record Stored(
      Optional<Checkpoint> checkpoint, BsonArray steps, DefinitionScope definitions) {}

  /**
   * Makes this session the only writer. It first aborts the previous writer's open transaction,
   * which would lock the document for a minute.
   *
   * @throws MillraceException {@code Fenced} if the document has a higher term
   */
  public Stored takeOver(Term next) {
    BsonDocument before = states.find(id()).first();
    if (before != null) {
      requireKnownFormat(before);
      refuseIfCutOver(before);
      // Parse the checkpoint only to fail before the takeover if a newer Millrace wrote it.
      checkpointIn(before);
    }
    WritingSession.end(target.client(), before);
    BsonDocument found;
    try {
      found =
          states.findOneAndUpdate(
              id().append("term", new BsonDocument("$lte", new BsonInt64(next.number())))
                  .append(CUTOVER_FIELD, new BsonDocument("$exists", BsonBoolean.FALSE)),
              set(new BsonDocument("term", new BsonInt64(next.number()))
                      .append("format", new BsonInt32(Checkpoint.FORMAT))
                      .append(WritingSession.FIELD, target.session()))
                  .append("$unset", new BsonDocument(LOST, BsonBoolean.TRUE)),
              new FindOneAndUpdateOptions().upsert(true).returnDocument(ReturnDocument.AFTER));
    } catch (MongoCommandException e) {
      if (ErrorCategory.fromErrorCode(e.getErrorCode()) != ErrorCategory.DUPLICATE_KEY) {
        throw e;
      }
      throw takeoverFailure(next);
    }
    if (found == null) {
      throw takeoverFailure(next);
    }
    term = next;
    Optional<Checkpoint> own = checkpointIn(found);
    batches.startAfter(own);
    return new Stored(own, found.getArray(STEPS, new BsonArray()), definitionsIn(found));
  }

  /** Reads which definitions the pipeline has copied since its last start. */
  public DefinitionScope definitions() {
    return definitionsIn(states.find(id()).first());
  }

  /** Whether the pipeline has {@link DefinitionScope#DEFAULT}, and no cut-over has ended it. */
  public boolean followsDefinitionsByDefault() {
    BsonDocument found = states.find(id()).first();
    return found != null
        && !found.containsKey(CUTOVER_FIELD)
        && definitionsIn(found) == DefinitionScope.DEFAULT;
  }

  /** Stores the choice of this start. It outlasts the checkpoint, as the collections do. */
  public void saveDefinitions(DefinitionScope scope) {
    if (states
            .updateOne(
                writerFilter(), Updates.set(DEFINITIONS, scope.name().toLowerCase(Locale.ROOT)))
            .getMatchedCount()
        == 0) {
      throw takeoverFailure(term);
    }
  }

  private static DefinitionScope definitionsIn(@Nullable BsonDocument found) {
    return found != null && found.get(DEFINITIONS) instanceof BsonString word
        ? Words.of(DefinitionScope.class).apply(word.getValue()).orElse(DefinitionScope.NONE)
        : DefinitionScope.NONE;
  }

  /** Reads the term and the checkpoint; empty if the pipeline has no document. */
  public Optional<CheckpointStore.Stored> read() {
    requireKnownFormat();
    return Optional.ofNullable(states.find(id()).first())
        .map(it ->
            new CheckpointStore.Stored(
                new Term(it.getNumber("term").longValue()), checkpointIn(it), Optional.empty()));
  }

  /**
   * Deletes the checkpoint and the planned steps. The record of a cut-over stays.
   *
   * @throws MillraceException {@code Fenced} if the document has a higher term
   */
  public void deleteCheckpoint(Term next) {
    BsonInt64 number = new BsonInt64(next.number());
    BsonDocument update =
        set(new BsonDocument("term", number))
            .append(
                "$unset",
                new BsonDocument("checkpoint", BsonBoolean.TRUE).append(STEPS, BsonBoolean.TRUE));
    if (states
            .updateOne(id().append("term", new BsonDocument("$lte", number)), update)
            .getMatchedCount()
        == 0) {
      throw takeoverFailure(next);
    }
  }

  String pipeline() {
    return pipeline.getValue();
  }

  Optional<Checkpoint> storedCheckpoint() {
    return Optional.ofNullable(states.find(id()).first()).flatMap(it -> checkpointIn(it));
  }

  /** Describes the pipeline by source names. Empty without a checkpoint, and after a cut-over. */
  Optional<EarlierPipeline> asEarlierPipeline() {
    BsonDocument found = states.find(id()).first();
    if (found == null || found.containsKey(CUTOVER_FIELD)) {
      return Optional.empty();
    }
    return checkpointIn(found)
        .map(it ->
            EarlierPipeline.of(pipeline(), it, !found.isDocument("owner"), Namespace::toString));
  }

  /**
   * Stops the pipeline's writes before {@link #lose}. A transaction does not wait for a locked
   * document, so it would fail again and again beside a busy or killed pipeline.
   */
  void interrupt() {
    WritingSession.end(target.client(), states.find(id()).first());
    states.updateOne(id(), Updates.set(LOST, new BsonObjectId()));
  }

  /**
   * Rejects the pipeline's writes until it starts again, and cancels its recorded steps on these
   * target collections.
   */
  void lose(ClientSession session, List<Namespace> collections) {
    List<BsonDocument> names = collections.stream().map(StateDocument::nameInStep).toList();
    Bson onThem = Filters.or(Filters.in("at", names), Filters.in("to", names));
    states.updateOne(
        session,
        id(),
        Updates.combine(
            Updates.set(LOST, new BsonObjectId()), Updates.pull(STEPS, onThem.toBsonDocument())));
  }

  /** Returns a target name as the fields {@code at} and {@code to} of a step store it. */
  public static BsonDocument nameInStep(Namespace name) {
    return new BsonDocument("db", new BsonString(name.database()))
        .append("coll", new BsonString(name.collection()));
  }

  /**
   * Tracks the batches that this session has written. Each transaction checks that the previous
   * batch is still stored.
   */
  public BatchChain batches() {
    return batches;
  }

  /**
   * Checks that this version can read the stored format.
   *
   * @throws MillraceException {@code Outdated} if a newer Millrace wrote it
   */
  void requireKnownFormat() {
    BsonDocument found = states.find(id()).first();
    if (found != null) {
      requireKnownFormat(found);
    }
  }

  /**
   * Reads the drops, renames and sweeps that the last transaction planned. They may be complete
   * already.
   */
  public BsonArray steps() {
    BsonDocument found =
        states.find(id()).projection(new BsonDocument(STEPS, new BsonInt32(1))).first();
    return found == null ? new BsonArray() : found.getArray(STEPS, new BsonArray());
  }

  private void requireKnownFormat(BsonDocument found) {
    Format.demand(
        "the state of pipeline %s in %s".formatted(pipeline.getValue(), target.name()),
        Format.of(found),
        Checkpoint.FORMAT);
  }

  private static Optional<Checkpoint> checkpointIn(BsonDocument found) {
    return Optional.ofNullable(found.get("checkpoint")).map(it -> Checkpoint.of(it.asDocument()));
  }

  /**
   * Saves the checkpoint and the planned steps in the caller's transaction.
   *
   * @param link the checkpoint to store, linked to the previous batch; empty to keep the stored
   *     checkpoint
   * @throws MillraceException {@code Fenced} or {@code Transient} if another session has taken
   *     over; {@code Transient} if the target has lost the previous batch
   */
  public void save(ClientSession session, Optional<BatchChain.Link> link, BsonArray steps) {
    BsonDocument fields = new BsonDocument(STEPS, CheckpointUpdate.literal(steps));
    link.ifPresent(
        it -> fields.append("checkpoint", CheckpointUpdate.expression(it.base(), it.checkpoint())));
    write(session, fields);
  }

  /** Fails the transaction if another session has taken over the pipeline or a collection. */
  public void requireWriter(ClientSession session) {
    write(session, new BsonDocument());
  }

  /**
   * Throws if another session has taken over. It needs no transaction, and any thread may call it.
   */
  public void requireWriterNow() {
    if (states.find(writerFilter()).first() == null) {
      throw takeoverFailure(term);
    }
  }

  private BsonDocument writerFilter() {
    return id().append("term", new BsonInt64(term.number()))
        .append(LOST, new BsonDocument("$exists", BsonBoolean.FALSE))
        .append(WritingSession.FIELD, target.session());
  }

  private void refuseIfCutOver(@Nullable BsonDocument found) {
    if (found != null && found.containsKey(CUTOVER_FIELD)) {
      throw cutOver(pipeline.getValue(), target.name());
    }
  }

  public static MillraceException cutOver(String pipeline, String target) {
    return Failure.fatal(
        CUT_OVER,
        "%s, so it may not write to %s again"
            .formatted(Messages.CUTOVER_ENDED_PIPELINE.text(pipeline), target));
  }

  private void write(ClientSession session, BsonDocument fields) {
    BsonDocument unchanged = writerFilter();
    if (!batches.mark().isEmpty()) {
      unchanged.append("checkpoint.mark", new BsonString(batches.mark()));
    }
    if (states.updateOne(session, unchanged, List.of(set(fields))).getMatchedCount() == 0) {
      requireWriterNow();
      throw Continuity.broken(target.name());
    }
  }

  /** Gives each write a new id, by which the checkpoint store detects a concurrent change. */
  private static BsonDocument set(BsonDocument fields) {
    return new BsonDocument("$set", fields.append("write", new BsonObjectId()));
  }

  private BsonDocument id() {
    return new BsonDocument("_id", pipeline);
  }

  private MillraceException takeoverFailure(Term ownTerm) {
    BsonDocument found = states.find(id()).first();
    refuseIfCutOver(found);
    Term by = found == null ? Term.NONE : new Term(found.getNumber("term").longValue());
    if (found != null && found.containsKey(LOST) && by.equals(ownTerm)) {
      return OwnerMessages.lost(pipeline());
    }
    return by.compareTo(ownTerm) > 0
        ? Failure.fenced(
            "another instance has taken over pipeline %s, so MongoDB rejects the writes of this one (term %s)"
                .formatted(pipeline.getValue(), ownTerm),
            by)
        : Failure.transientFailure(
            "MR-MONGODB-STATE",
            "another process changed the state of pipeline %s in %s"
                .formatted(pipeline.getValue(), target.name()),
            null);
  }
}
