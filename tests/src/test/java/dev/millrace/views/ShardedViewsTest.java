package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.TcpProxy;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@SystemTest
class ShardedViewsTest extends ViewScenario {
  private static ShardedCluster cluster;

  @BeforeAll
  static void startCluster() {
    cluster = ShardedCluster.builder().shards(2).members(1).routers(2).start();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Override
  MongoDeployment servers() {
    return cluster;
  }

  @Test
  void followsJoinsAcrossShardsWithoutAFurtherSnapshot() throws Exception {
    cluster.createDatabase(database);
    cluster.shardCollection(new MongoNamespace(database, "orders"), "_id", List.of(15));
    cluster.shardCollection(new MongoNamespace(database, "customers"), "_id", List.of(2));
    cluster.shardCollection(new MongoNamespace(database, "lines"), "_id", List.of(30));
    run("{collMod: 'lines', changeStreamPreAndPostImages: {enabled: true}}");
    fillShop();
    configure(sqlite(""));
    startAndAwaitSnapshots();

    set("customers", 1, "name", "Ada");
    delete("customers", 4);
    set("lines", 6, "order", 27);
    delete("lines", 38);
    awaitEqualTables();
    assertThat(furtherSnapshots()).isEmpty();
  }

  @Test
  void readsManyRowsThroughALoadBalancer() throws Exception {
    cluster.createDatabase(database);
    fillShop();
    run(
        "{collMod: 'names', viewOn: 'lines', pipeline: [{$project: {price: 1, n: {$range: [0, 300]}}}, {$unwind: '$n'}, {$group: {_id: '$n', sum: {$sum: '$price'}}}]}");
    try (TcpProxy service =
        TcpProxy.balancing("127.0.0.1", List.of(cluster.routerPort(0), cluster.routerPort(1)))) {
      // With that idle time, a pool takes a new connection, and so another mongos, for most
      // commands.
      sourceUri =
          Optional.of("mongodb://%s/%s?maxIdleTimeMS=1".formatted(service.address(), database));
      configure(sqlite(""));
      startAndAwaitSnapshots();

      set("lines", 7, "price", 100);
      awaitEqualTables();
      assertThat(furtherSnapshots()).isEmpty();
    }
  }

  @Test
  void followsAJoinAndAGroupWithoutPreImages() throws Exception {
    cluster.createDatabase(database);
    cluster.shardCollection(new MongoNamespace(database, "lines"), "_id", List.of(30));
    fillShop();
    run(
        "{collMod: 'names', viewOn: 'lines', pipeline: [{$group: {_id: '$order', sum: {$sum: '$price'}}}]}");
    configure(sqlite(""));
    startAndAwaitSnapshots();

    set("lines", 7, "price", 100);
    awaitEqualTables();
    set("lines", 6, "order", 27);
    delete("lines", 36);
    awaitEqualTables();
    assertThat(furtherSnapshots()).isEmpty();
  }
}
