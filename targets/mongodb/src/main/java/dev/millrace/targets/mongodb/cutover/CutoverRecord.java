package dev.millrace.targets.mongodb.cutover;

import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoCollection;
import dev.millrace.checkpoint.mongo.WritingSession;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.StateDocument;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Stores the stage of a cut-over in the pipeline's {@link StateDocument}. Each transaction of the
 * pipeline writes that document, so one atomic update blocks all further writes.
 */
public final class CutoverRecord {
  private static final String FIELD = StateDocument.CUTOVER_FIELD;

  private static final String LAST = "last";
  private static final String NOTES = "notes";
  private static final String START = "wayBackStart";
  private static final String WAY_BACK = "wayBack";

  private final TargetClient target;
  private final MongoCollection<BsonDocument> states;
  private final BsonDocument id;

  public CutoverRecord(TargetClient target, MongoSettings config, String pipeline) {
    this.target = target;
    this.states = target.collection(config.states());
    this.id = new BsonDocument("_id", new BsonString(pipeline));
  }

  public Cutover.Stage read() {
    BsonDocument state = states.find(id).first();
    if (state == null || !state.containsKey(FIELD)) {
      return new Cutover.Stage.Replicating();
    }
    BsonDocument stage = state.getDocument(FIELD);
    if (!stage.containsKey(NOTES)) {
      return new Cutover.Stage.Ended(Checkpoint.of(stage.getDocument(LAST)));
    }
    return new Cutover.Stage.Complete(
        stage.getArray(NOTES).stream().map(note -> note.asString().getValue()).toList(),
        Optional.ofNullable(stage.get(WAY_BACK)).map(text -> text.asString().getValue()));
  }

  /** The last checkpoint of the pipeline; empty until a cut-over has ended it. */
  Optional<Checkpoint> last() {
    return field(states, id, LAST).map(it -> Checkpoint.of(it.asDocument()));
  }

  /**
   * The position in the target's change stream at which the reverse pipeline starts. Empty if the
   * cut-over is incomplete, or an older Millrace completed it.
   */
  static Optional<Position> wayBackStart(MongoCollection<BsonDocument> states, String pipeline) {
    return field(states, new BsonDocument("_id", new BsonString(pipeline)), START)
        .map(it -> Position.of(it.asDocument()));
  }

  private static Optional<BsonValue> field(
      MongoCollection<BsonDocument> states, BsonDocument id, String name) {
    return Optional.ofNullable(states.find(id).first())
        .map(it -> it.getDocument(FIELD, new BsonDocument()).get(name));
  }

  /** Tests that the user may open a change stream in the target, as {@link #complete} does. */
  void rehearse() {
    states.watch().cursor().close();
  }

  void end(Checkpoint last) {
    // First abort the open transaction of the pipeline's last writer. If that process was killed,
    // its transaction would block the update below for a minute.
    WritingSession.end(target.client(), states.find(id).first());
    set(
        new BsonDocument(FIELD + "." + LAST, last.toDocument())
            .append(WritingSession.FIELD, target.session()));
  }

  /** Returns a position of the target that lies after all changes of the cut-over. */
  private Position position() {
    // A stream that resumes from here may deliver the last write again. Make that a write to
    // Millrace's own state, not to a user's collection.
    set(new BsonDocument(FIELD + ".at", new BsonDateTime(Instant.now().toEpochMilli())));
    try (MongoChangeStreamCursor<?> changes =
        states.watch().maxAwaitTime(1, TimeUnit.MILLISECONDS).cursor()) {
      BsonDocument token = changes.getResumeToken();
      while (token == null) {
        changes.tryNext();
        token = changes.getResumeToken();
      }
      return Position.of(token);
    }
  }

  void complete(Cutover.Stage.Complete stage) {
    BsonDocument fields =
        new BsonDocument(
            FIELD + "." + NOTES,
            new BsonArray(stage.notes().stream().map(BsonString::new).toList()));
    fields.append(FIELD + "." + START, position().token());
    stage.wayBack().ifPresent(text -> fields.append(FIELD + "." + WAY_BACK, new BsonString(text)));
    set(fields);
  }

  private void set(BsonDocument fields) {
    if (states.updateOne(id, new BsonDocument("$set", fields)).getMatchedCount() == 0) {
      throw Failure.fatal(
          "MR-VERIFY-NOTHING",
          "%s has no state of this pipeline, so the pipeline never wrote to it"
              .formatted(target.name()));
    }
  }
}
