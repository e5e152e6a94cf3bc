package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bson.Document;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class ShardedTransactionsTest {
  private static final int TRANSFERS = 40;

  @Test
  void eachBatchHasBothPartsOfATransaction() {
    List<Integer> batchSizes = new CopyOnWriteArrayList<>();
    try (ShardedCluster cluster = ShardedCluster.builder().start()) {
      MongoCollection<Document> users = cluster.client().getDatabase("shop").getCollection("users");
      cluster.createDatabase("shop");
      // Berlin is on one shard, and Paris on the other.
      cluster.shardCollection(users.getNamespace(), "city", List.of("M"));
      try (Replication replication =
              Replication.builder("transfers", cluster.uri("shop"))
                  .closeWithin(Patience.LIMIT)
                  .changesOnly()
                  .lastPosition(() -> null)
                  .start(batch -> batchSizes.add(batch.size()));
          ClientSession session = cluster.client().startSession()) {
        await().until(() -> replication.state().name().equals("running"));
        for (int i = 0; i < TRANSFERS; i++) {
          List<Document> parts = List.of(user(2 * i, "Berlin"), user(2 * i + 1, "Paris"));
          session.withTransaction(() -> users.insertMany(session, parts));
        }
        await().until(() -> batchSizes.stream().mapToInt(size -> size).sum() >= 2 * TRANSFERS);
      }
    }
    assertThat(batchSizes).allMatch(size -> size % 2 == 0);
  }

  private static Document user(int id, String city) {
    return new Document("_id", id).append("city", city);
  }
}
