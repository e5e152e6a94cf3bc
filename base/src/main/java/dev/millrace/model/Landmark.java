package dev.millrace.model;

import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;

/**
 * A point in the source's history at or after every write that the target reflects. If the source
 * has history from before and after it, but not the landmark itself, it was restored from a backup.
 *
 * @param time the cluster time of a change event or an oplog entry
 * @param database the database of the event; {@link #OPLOG} for an entry that may have no event
 */
public record Landmark(long time, String database) {
  /** The database that contains the oplog. It has no change events. */
  public static final String OPLOG = "local";

  /** The result of a search that has found nothing. It proves no restore. */
  public static final Landmark NOT_FOUND = new Landmark(ClusterTime.NONE, "");

  public static Landmark of(Event event) {
    return new Landmark(event.clusterTime(), event.namespace().database());
  }

  /** Returns the later of the two. */
  public Landmark orLater(Landmark other) {
    return ClusterTime.isAfter(other.time, time) ? other : this;
  }

  BsonDocument toDocument() {
    return new BsonDocument("t", new BsonTimestamp(time)).append("db", new BsonString(database));
  }

  static Landmark in(BsonDocument stored) {
    return new Landmark(stored.getTimestamp("t").getValue(), stored.getString("db").getValue());
  }
}
