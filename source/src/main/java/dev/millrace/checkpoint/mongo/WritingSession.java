package dev.millrace.checkpoint.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Ends the MongoDB session of a previous sink. The checkpoint document has the session's id. A
 * killed process leaves its transaction open. That would block the next write of this document for
 * a minute ({@code transactionLifetimeLimitSeconds}).
 */
public final class WritingSession {
  /** The field of the checkpoint document that has the session's id. */
  public static final String FIELD = "session";

  private WritingSession() {}

  /**
   * Aborts the session's open transaction, if it has one. Users need no privilege to end their own
   * sessions.
   *
   * @param state the checkpoint document before the takeover; null if it does not exist
   */
  public static void end(MongoClient client, @Nullable BsonDocument state) {
    BsonValue session = state == null ? null : state.get(FIELD);
    if (session == null) {
      return;
    }
    try {
      client
          .getDatabase("admin")
          .runCommand(
              new BsonDocument(
                  "killSessions", new BsonArray(List.of(new BsonDocument("id", session)))));
    } catch (MongoCommandException e) {
      MongoRefusals.requireRefusal(
          e, "killSessions", "a start after a crash may wait until the last transaction times out");
    }
  }
}
