package dev.millrace.model.internal;

import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * How the documents that the stream has delivered relate to a checkpoint's position. It says
 * nothing about snapshots, suspensions or dead letters.
 *
 * @param newest no delivered event or looked-up document is newer than this cluster time
 * @param isExact whether the checkpoint covers all events up to that time
 */
public record Exactness(long newest, boolean isExact) {
  public BsonDocument toDocument() {
    return new BsonDocument("t", new BsonTimestamp(newest))
        .append("exact", BsonBoolean.valueOf(isExact));
  }

  public static Exactness in(BsonDocument stored) {
    return new Exactness(
        stored.getTimestamp("t").getValue(), stored.getBoolean("exact").getValue());
  }
}
