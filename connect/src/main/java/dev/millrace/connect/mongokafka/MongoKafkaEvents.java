package dev.millrace.connect.mongokafka;

import dev.millrace.connect.changeover.EventMatch;
import dev.millrace.connect.changeover.SnapshotSelection;
import dev.millrace.connect.changeover.Stages;
import dev.millrace.model.Change;
import dev.millrace.model.RawValue;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Turns changes into the events that MongoDB's own connector gets from its cursors.
 *
 * @param match the filter of {@code pipeline}
 * @param ofSnapshots the stages that a snapshot's document passes before it becomes an event
 * @param isOfOneCollection whether that connector would watch a collection, not a database
 */
record MongoKafkaEvents(
    EventMatch match,
    Stages pipeline,
    Stages ofSnapshots,
    SnapshotSelection snapshots,
    boolean isOfOneCollection) {
  private static final String ID = "_id";
  private static final String NAMESPACE = "ns";

  /** Returns null if MongoDB's connector would see no event. */
  @Nullable RawValue of(Change change) {
    return switch (change) {
      case Change.Created created -> null;
      case Change.DatabaseDropped dropped when isOfOneCollection -> null;
      case Change.Streamed streamed ->
          match.passes(streamed.event())
              ? pipeline.project(PlainEvent.of(streamed.event().raw()))
              : null;
      case Change.Read read -> snapshotEvent(read, read.document());
      case Change.Renewed renewed -> snapshotEvent(renewed, renewed.document());
      case Change.Reset reset -> {
        snapshots.warnIfLeftOut(reset);
        yield null;
      }
      case Change.Swept swept -> null;
      case Change.Committed committed -> null;
    };
  }

  /** Builds the synthetic event that MongoDB's connector writes for a snapshot document. */
  private RawValue snapshotEvent(Change.OnDocument change, @Nullable RawValue document) {
    BsonValue key = change.id().toValue();
    BsonDocument event =
        new BsonDocument(ID, new BsonDocument(ID, key).append("copyingData", BsonBoolean.TRUE))
            .append("operationType", new BsonString(document == null ? "delete" : "insert"))
            .append(
                NAMESPACE,
                new BsonDocument("db", new BsonString(change.namespace().database()))
                    .append("coll", new BsonString(change.namespace().collection())))
            .append("documentKey", new BsonDocument(ID, key));
    if (document != null) {
      event.append(
          "fullDocument",
          ofSnapshots.project(
              new RawBsonDocument(document.bytes(), document.offset(), document.length())));
    }
    BsonDocument projected = pipeline.project(event);
    // That connector moves the namespace to the end, after the user's stages.
    return RawValue.of(projected.append(NAMESPACE, projected.remove(NAMESPACE)));
  }
}
