package dev.millrace.source.mongo.scan;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The collections, views and time series of a database that the user may see. The methods throw the
 * driver's exceptions.
 *
 * @param isComplete whether the user may list the whole database. Only then does a missing name
 *     show that no such collection exists.
 */
record DatabaseListing(String database, Map<String, Definition> byName, boolean isComplete) {
  /** Lists all that the filter matches, or else as much as {@link #ofAuthorized} does. */
  static DatabaseListing of(MongoClient client, String database, BsonDocument filter) {
    Map<String, Definition> found = new TreeMap<>();
    try {
      for (BsonDocument info :
          client
              .getDatabase(database)
              .listCollections(BsonDocument.class)
              .filter(filter)
              .into(new ArrayList<>())) {
        String name = info.getString("name").getValue();
        found.put(name, new Definition(new Namespace(database, name), info, false));
      }
      return new DatabaseListing(database, found, true);
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isForbidden(e) || MongoFailures.isMissingLogin(e)) {
        throw e;
      }
      DatabaseListing authorized = ofAuthorized(client, database, filter);
      MongoRefusals.doWithout(
          e,
          "listCollections in " + database,
          "a scan reads only the collections on which the user has a privilege");
      return authorized;
    }
  }

  /**
   * Lists the names and types of the collections on which the user has any privilege. MongoDB
   * refuses this only if the user has no privilege in the database.
   */
  static DatabaseListing ofAuthorized(MongoClient client, String database, BsonDocument filter) {
    // The driver's method for this request would return the names without their types.
    BsonDocument command =
        BsonDocument.parse("{listCollections: 1, nameOnly: true, authorizedCollections: true}")
            .append("filter", filter);
    MongoDatabase from = client.getDatabase(database);
    List<BsonValue> infos = new ArrayList<>();
    try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION)) {
      BsonDocument cursor =
          from.runCommand(session, command, BsonDocument.class).getDocument("cursor");
      infos.addAll(cursor.getArray("firstBatch"));
      while (cursor.getNumber("id").longValue() != 0) {
        BsonDocument next = ReadCommands.listNextPage(cursor.getNumber("id").longValue());
        cursor = from.runCommand(session, next, BsonDocument.class).getDocument("cursor");
        infos.addAll(cursor.getArray("nextBatch"));
      }
    }
    Map<String, Definition> found = new TreeMap<>();
    for (BsonValue info : infos) {
      String name = info.asDocument().getString("name").getValue();
      found.put(name, new Definition(new Namespace(database, name), info.asDocument(), true));
    }
    return new DatabaseListing(database, found, false);
  }
}
