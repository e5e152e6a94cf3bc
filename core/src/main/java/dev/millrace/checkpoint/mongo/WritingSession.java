package dev.millrace.checkpoint.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The session that a sink writes its rows through, noted in the document that its transactions
 * write as well. One that was killed leaves a transaction open, and who wants to write the document
 * next would wait for a minute ({@code transactionLifetimeLimitSeconds}).
 */
public final class WritingSession {
  /** The session's id, in the document. */
  public static final String FIELD = "session";

  private WritingSession() {}

  /**
   * Ends what it has open; to a session that has nothing open it does nothing. Anybody may do that
   * to sessions of the same user.
   *
   * @param state as it is before it is taken; null where there is none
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
      // Atlas Free and Flex clusters do not have the command: there the transaction times out.
      if (!MongoFailures.isRefusedByAtlas(e)) {
        throw e;
      }
    }
  }
}
