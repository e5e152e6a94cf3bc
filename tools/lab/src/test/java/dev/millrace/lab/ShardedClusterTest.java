package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import java.nio.file.Path;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class ShardedClusterTest {
  private static final int UNAUTHORIZED = 13;

  @BeforeAll
  static void needsServers() {
    assumeFalse(Lab.serversSkipped(), "servers=skip");
  }

  @Test
  void aWorkloadWritesToEveryShard() {
    try (ShardedCluster cluster = ShardedCluster.builder().shards(1).start()) {
      assertThat(cluster.addShard()).isEqualTo(1);
      Workload.builder(cluster.client(), "shop")
          .collections(1)
          .documents(200)
          .shardedOn(cluster)
          .build()
          .run();

      long first = collection(cluster.shard(0).client()).countDocuments();
      long second = collection(cluster.shard(1).client()).countDocuments();
      assertThat(first).isPositive();
      assertThat(second).isPositive();
      assertThat(collection(cluster.client()).countDocuments()).isEqualTo(first + second);
    }
  }

  @Test
  void demandsALoginAndSurvivesTheLossOfAShardsPrimary() {
    Path log;
    try (ShardedCluster cluster =
            ShardedCluster.builder().shards(1).members(3).quickElections().auth().start();
        MongoClient stranger =
            MongoClients.create("mongodb://127.0.0.1:" + cluster.routerPort(0))) {
      collection(cluster.client()).insertOne(new Document("_id", 1));
      assertThatThrownBy(() -> collection(stranger).countDocuments())
          .isInstanceOfSatisfying(
              MongoException.class, e -> assertThat(e.getCode()).isEqualTo(UNAUTHORIZED));

      MongoServers shard = cluster.shard(0);
      shard.kill(shard.awaitPrimary());
      log = shard.logFile(shard.awaitPrimary());
      assertThat(collection(cluster.client()).countDocuments()).isEqualTo(1);
    }
    assertThat(log).doesNotExist();
  }

  private static MongoCollection<Document> collection(MongoClient client) {
    return client.getDatabase("shop").getCollection("c0");
  }
}
