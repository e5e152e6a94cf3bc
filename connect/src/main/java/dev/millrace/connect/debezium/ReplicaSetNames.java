package dev.millrace.connect.debezium;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.util.ArrayList;
import java.util.List;

/**
 * The names of a deployment's replica sets.
 *
 * @param own has one name, or none for a sharded cluster
 * @param ofShards empty for a replica set, and if the user may not read them
 */
record ReplicaSetNames(List<String> own, List<String> ofShards) {
  /**
   * Asks MongoDB, because the URI need not name its replica set.
   *
   * @throws dev.millrace.model.MillraceException if MongoDB does not answer
   */
  static ReplicaSetNames of(String uri) {
    try (MongoClient client = MongoFailures.opened("the source", () -> MongoClients.connect(uri))) {
      ServerFacts facts = ServerFacts.probe(client);
      return facts.isSharded()
          ? new ReplicaSetNames(List.of(), shards(client))
          : new ReplicaSetNames(List.of(facts.setName()), List.of());
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the names of the shards");
    }
  }

  private static List<String> shards(MongoClient client) {
    // A shard's own name can differ from that of its replica set, which precedes its hosts.
    return MongoRefusals.<List<String>>preferred(
            "reads of config.shards",
            "it cannot find offsets that Debezium 2 stored for each shard",
            () ->
                client
                    .getDatabase("config")
                    .getCollection("shards")
                    .find()
                    .map(shard -> shard.getString("host").split("/", 2)[0])
                    .into(new ArrayList<>()))
        .orElse(List.of());
  }
}
