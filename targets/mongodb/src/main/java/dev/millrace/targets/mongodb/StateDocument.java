package dev.millrace.targets.mongodb;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.FindOneAndUpdateOptions;
import com.mongodb.client.model.ReturnDocument;
import dev.millrace.checkpoint.mongo.WritingSession;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline's document among Millrace's own collections: term, checkpoint, the session that may
 * write, and what is to be done behind the last transaction. Where the position is kept in the sink
 * it is also the document of its {@link dev.millrace.checkpoint.mongo.MongoCheckpointStore}.
 */
final class StateDocument {
  static final String CUT_OVER = "MR-MONGODB-CUT-OVER";

  private static final String ENDINGS = "endings";

  private final TargetClient target;
  private final MongoCollection<BsonDocument> states;
  private final BsonString pipeline;
  private Term term = Term.NONE;

  StateDocument(TargetClient target, Namespace states, String pipeline) {
    this.target = target;
    this.states = target.collection(states);
    this.pipeline = new BsonString(pipeline);
  }

  /**
   * What a start finds.
   *
   * @param endings what the last transaction left to be done
   */
  record Taken(Optional<Checkpoint> checkpoint, BsonArray endings) {}

  /**
   * Has only this session write from now on. Whatever another one has open is given up first: it
   * would hold the document for a minute.
   *
   * @throws MillraceException {@code Fenced} where a higher term was here
   */
  Taken take(Term next) {
    BsonDocument before = states.find(id()).first();
    if (before != null) {
      demandKnown(before);
      refuseIfCutOver(before);
      // Of a newer Millrace it cannot be read, and is left to that.
      checkpointIn(before);
    }
    WritingSession.end(target.client(), before);
    BsonDocument found;
    try {
      found =
          states.findOneAndUpdate(
              id().append("term", new BsonDocument("$lte", new BsonInt64(next.number())))
                  .append(CutoverRecord.FIELD, new BsonDocument("$exists", BsonBoolean.FALSE)),
              set(
                  new BsonDocument("term", new BsonInt64(next.number()))
                      .append("format", new BsonInt32(Checkpoint.FORMAT))
                      .append(WritingSession.FIELD, target.session())),
              new FindOneAndUpdateOptions().upsert(true).returnDocument(ReturnDocument.AFTER));
    } catch (MongoCommandException e) {
      if (ErrorCategory.fromErrorCode(e.getErrorCode()) != ErrorCategory.DUPLICATE_KEY) {
        throw e;
      }
      throw lost(next);
    }
    if (found == null) {
      throw lost(next);
    }
    term = next;
    return new Taken(checkpointIn(found), found.getArray(ENDINGS, new BsonArray()));
  }

  /**
   * For who reads what belongs to it.
   *
   * @throws MillraceException {@code Outdated} where a newer Millrace wrote it
   */
  void demandKnown() {
    BsonDocument found = states.find(id()).first();
    if (found != null) {
      demandKnown(found);
    }
  }

  /** The steps that follow the last transaction. They stay in the document when they are done. */
  BsonArray endings() {
    BsonDocument found =
        states.find(id()).projection(new BsonDocument(ENDINGS, new BsonInt32(1))).first();
    return found == null ? new BsonArray() : found.getArray(ENDINGS, new BsonArray());
  }

  private void demandKnown(BsonDocument found) {
    Format.demand(
        "the state of pipeline %s in %s".formatted(pipeline.getValue(), target.name()),
        Format.of(found),
        Checkpoint.FORMAT);
  }

  private static Optional<Checkpoint> checkpointIn(BsonDocument found) {
    return Optional.ofNullable(found.get("checkpoint")).map(it -> Checkpoint.of(it.asDocument()));
  }

  /**
   * Writes it with what else the transaction has; none of it becomes durable where another session
   * was let in.
   *
   * @param checkpoint empty leaves it as it is
   * @throws MillraceException {@code Fenced} or {@code Transient} where it was
   */
  void save(ClientSession session, Optional<Checkpoint> checkpoint, BsonArray endings) {
    BsonDocument fields = new BsonDocument(ENDINGS, endings);
    checkpoint.ifPresent(it -> fields.append("checkpoint", it.toDocument()));
    write(session, fields);
  }

  /** Has the transaction fail where another session was let in. */
  void demand(ClientSession session) {
    write(session, new BsonDocument());
  }

  /** As {@link #demand}, before a change that no transaction can hold. Any thread may call it. */
  void demandMine() {
    if (states.find(mine()).first() == null) {
      throw lost(term);
    }
  }

  private BsonDocument mine() {
    return id().append("term", new BsonInt64(term.number()))
        .append(WritingSession.FIELD, target.session());
  }

  private void refuseIfCutOver(@Nullable BsonDocument found) {
    if (found != null && found.containsKey(CutoverRecord.FIELD)) {
      throw cutOver(pipeline.getValue(), target.name());
    }
  }

  static MillraceException cutOver(String pipeline, String target) {
    return Failure.fatal(
        CUT_OVER,
        "`millrace cutover` has ended pipeline %s, so it may not write to %s again"
            .formatted(pipeline, target));
  }

  private void write(ClientSession session, BsonDocument fields) {
    if (states.updateOne(session, mine(), set(fields)).getMatchedCount() == 0) {
      throw lost(term);
    }
  }

  /** Each write has an id, which who keeps checkpoints in the same document goes by. */
  private static BsonDocument set(BsonDocument fields) {
    return new BsonDocument("$set", fields.append("write", new BsonObjectId()));
  }

  private BsonDocument id() {
    return new BsonDocument("_id", pipeline);
  }

  private MillraceException lost(Term mine) {
    BsonDocument found = states.find(id()).first();
    refuseIfCutOver(found);
    Term by = found == null ? Term.NONE : new Term(found.getNumber("term").longValue());
    return by.compareTo(mine) > 0
        ? Failure.fenced(
            "another instance has taken over pipeline %s, so MongoDB rejects the writes of this one (term %s)"
                .formatted(pipeline.getValue(), mine),
            by)
        : Failure.transientFailure(
            "MR-MONGODB-STATE",
            "another process changed the state of pipeline %s in %s"
                .formatted(pipeline.getValue(), target.name()),
            null);
  }
}
