package dev.millrace.targets.mongodb.client;

import com.mongodb.client.MongoClient;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.util.Collections;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Detects whether the target and the source are the same MongoDB deployment. */
public final class Deployments {
  private Deployments() {}

  /**
   * Compares the deployment ids. If one is unknown, compares the names and members of the replica
   * sets, which every user may read; for two sharded clusters, the ids in {@code config.version}.
   *
   * @param id the target's deployment id, from {@code ServerFacts}
   * @param sourceId the source's deployment id; empty if unknown
   * @return whether they are the same; assumed to be true for two sharded clusters if the target's
   *     user may not read {@code config}
   */
  public static boolean isSame(MongoClient target, String id, Secret source, String sourceId) {
    return switch (DeploymentId.compare(id, sourceId)) {
      case SAME -> true;
      case OTHER -> false;
      case UNKNOWN -> lookAlike(target, source);
    };
  }

  private static boolean lookAlike(MongoClient target, Secret source) {
    try (MongoClient sourceClient = MongoClients.connect(source.reveal())) {
      BsonDocument ofTarget = ServerFacts.hello(target);
      BsonDocument ofSource = ServerFacts.hello(sourceClient);
      if (ofTarget.containsKey("setName") || ofSource.containsKey("setName")) {
        return ofTarget
                .getString("setName", new BsonString(""))
                .equals(ofSource.getString("setName", new BsonString("")))
            && !Collections.disjoint(members(ofTarget), members(ofSource));
      }
      String cluster = ServerFacts.clusterId(target);
      return cluster.isEmpty() || cluster.equals(ServerFacts.clusterId(sourceClient));
    }
  }

  private static BsonArray members(BsonDocument hello) {
    return hello.getArray("hosts", new BsonArray());
  }
}
