package dev.millrace.targets.mongodb.client;

import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;

/**
 * Lists the UUIDs of the target's collections, without views, time series and system collections.
 */
public record CollectionUuids(TargetClient target) {
  public Map<Namespace, BsonBinary> in(String database) {
    Map<Namespace, BsonBinary> listed = new HashMap<>();
    for (BsonDocument each :
        target
            .database(database)
            .listCollections(BsonDocument.class)
            .filter(Filters.eq("type", "collection"))) {
      String name = each.getString("name").getValue();
      if (!name.startsWith("system.")) {
        listed.put(new Namespace(database, name), each.getDocument("info").getBinary("uuid"));
      }
    }
    return listed;
  }

  public Optional<Map<Namespace, BsonBinary>> ifAllowedIn(String database) {
    return MongoRefusals.unlessRefused(
        "listCollections in " + database,
        "it notices a dropped collection only when it writes to it",
        () -> in(database));
  }

  /** Lists all databases except MongoDB's and Millrace's own. */
  public Map<Namespace, BsonBinary> outside(String ownDatabase) {
    Map<Namespace, BsonBinary> all = new HashMap<>();
    for (String database : target.client().listDatabaseNames()) {
      if (!List.of("admin", "config", "local", ownDatabase).contains(database)) {
        // With `clusterMonitor`, a user also sees databases whose collections it may not list.
        ifAllowedIn(database).ifPresent(all::putAll);
      }
    }
    return all;
  }
}
