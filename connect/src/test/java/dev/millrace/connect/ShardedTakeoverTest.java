package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.OtherConnector;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Debezium 2 stores one offset for a sharded cluster, or one for each shard. */
@NeedsServers
@SystemTest
class ShardedTakeoverTest extends SwitchFixture {
  private static ShardedCluster cluster;

  @BeforeAll
  static void startShards() {
    cluster = ShardedCluster.builder().shards(2).start();
  }

  @AfterAll
  static void stopShards() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Override
  MongoDeployment mongo() {
    return cluster;
  }

  @ParameterizedTest
  @CsvSource({"sharded, 1", "replica_set, 2"})
  void losesNoChangeOfAnyShard(String mode, int offsets) throws InterruptedException {
    cluster.createDatabase(database);
    cluster.shardCollection(collection("items").getNamespace(), "_id", List.of(100));
    Map<String, String> config =
        debezium("heartbeat.interval.ms=0 poll.interval.ms=10 mongodb.connection.mode=" + mode);
    List.of(1, 101).forEach(id -> insert("items", id));
    try (OtherConnector old = OtherConnector.debezium2(config, Map.of())) {
      old.take(2);
      List.of(2, 102).forEach(id -> insert("items", id));
      old.take(2).forEach(it -> worker.offsets().put(it.sourcePartition(), it.sourceOffset()));
    }
    assertThat(worker.offsets()).hasSize(offsets);
    List.of(3, 103).forEach(id -> insert("items", id));

    run(config, 1);
    deliver("items", 4);

    assertThat(ids("items")).endsWith(3, 103, 4).doesNotContain(1, 101, 2);
  }
}
