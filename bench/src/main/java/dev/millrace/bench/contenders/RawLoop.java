package dev.millrace.bench.contenders;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.millrace.bench.setup.Scenario;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.RawBsonDocument;

/**
 * The baseline for streams: sends {@code aggregate} and {@code getMore}, and only counts events.
 */
final class RawLoop implements Contender {
  @Override
  public void run(Scenario scenario) {
    try (MongoClient client = MongoClients.create(scenario.mongoUri());
        ClientSession session = client.startSession()) {
      MongoDatabase database = client.getDatabase(scenario.database());
      BsonDocument cursor =
          cursor(database.runCommand(session, open(scenario), RawBsonDocument.class));
      BsonDocument more =
          new BsonDocument("getMore", new BsonInt64(cursor.getNumber("id").longValue()))
              .append("collection", new BsonString("$cmd.aggregate"))
              .append("maxTimeMS", new BsonInt64(1_000));
      long seen = cursor.getArray("firstBatch").size();
      while (seen < scenario.events()) {
        seen +=
            cursor(database.runCommand(session, more, RawBsonDocument.class))
                .getArray("nextBatch")
                .size();
      }
    }
  }

  private static BsonDocument cursor(RawBsonDocument reply) {
    return reply.getDocument("cursor");
  }

  private static BsonDocument open(Scenario scenario) {
    BsonDocument stage = new BsonDocument("startAtOperationTime", scenario.from());
    if (scenario.lookup()) {
      stage.append("fullDocument", new BsonString("updateLookup"));
    }
    return new BsonDocument("aggregate", new BsonInt32(1))
        .append("pipeline", new BsonArray(List.of(new BsonDocument("$changeStream", stage))))
        .append("cursor", new BsonDocument())
        .append("readConcern", new BsonDocument("level", new BsonString("majority")));
  }
}
