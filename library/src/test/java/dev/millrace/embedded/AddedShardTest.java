package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.Version;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** A replica set that becomes a shard brings its databases along, and no event reports them. */
@NeedsServers
@GuardsData
class AddedShardTest {
  private static final Version ADDS_ONLY_EMPTY_SHARDS = new Version(8, 3, 0);

  @Test
  void deliversTheCollectionsOfANewShardWhileRunningAndAfterAStop() {
    DocumentStore running = new DocumentStore();
    DocumentStore stopped = new DocumentStore();
    try (ShardedCluster cluster = ShardedCluster.builder().shards(1).start()) {
      insertUser(cluster.client(), "shop");
      if (Binaries.version(Binaries.system().mongod()).isAtLeast(ADDS_ONLY_EMPTY_SHARDS)) {
        assertThatThrownBy(() -> addFilledShard(cluster)).hasMessageContaining("not empty");
        return;
      }
      try (Replication live = start(cluster, "running", running)) {
        try (Replication earlier = start(cluster, "stopped", stopped)) {
          awaitUser(live, running, "shop");
          awaitUser(earlier, stopped, "shop");
        }

        addFilledShard(cluster);

        try (Replication resumed = start(cluster, "stopped", stopped)) {
          awaitUser(live, running, "legacy");
          awaitUser(resumed, stopped, "legacy");
        }
      }
    }
  }

  private static void addFilledShard(ShardedCluster cluster) {
    cluster.addShard(set -> insertUser(set.client(), "legacy"));
  }

  private static void insertUser(MongoClient client, String database) {
    client.getDatabase(database).getCollection("users").insertOne(new Document("_id", 1));
  }

  private static Replication start(ShardedCluster cluster, String name, DocumentStore store) {
    return Replication.builder(name, cluster.uri())
        .closeWithin(Patience.LIMIT)
        .lastPosition(store::position)
        .start(store::store);
  }

  private static void awaitUser(Replication replication, DocumentStore store, String database) {
    await()
        .untilAsserted(() ->
            assertThat(store.documents(new Namespace(database, "users")).values())
                .as("%s", replication.state())
                .containsExactly(BsonDocument.parse("{_id: 1}")));
  }
}
