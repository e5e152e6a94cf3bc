package dev.millrace.views;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.TcpProxy;
import dev.millrace.targets.nats.message.MessageHeader;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SystemTest;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.StreamContext;
import java.util.ArrayList;
import java.util.HexFormat;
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
  @GuardsData
  void publishesNoShardKeyInItsPositionsAndResumesFromThem() throws Exception {
    cluster.createDatabase(database);
    cluster.shardCollection(
        new MongoNamespace(database, "customers"), "email", List.of("canary@2"));
    fillShop();
    configure("{type: nats, url: '%s', stream: %s}".formatted(Lab.nats().url(), database));
    startAndAwaitSnapshots();

    for (int round = 0; round < 3; round++) {
      collection("customers").updateMany(Filters.empty(), Updates.set("name", "running " + round));
      awaitCommit();
      stop();
      collection("customers").updateMany(Filters.empty(), Updates.set("city", round));
      start();
    }
    awaitCommit();

    assertEqualsViews(JetStreamImage.read(Lab.nats().url(), database));
    String inTokens = HexFormat.of().withUpperCase().formatHex("canary".getBytes(UTF_8));
    assertThat(publishedStates()).isNotEmpty().noneMatch(it -> it.contains(inTokens));
  }

  private List<String> publishedStates() throws Exception {
    Connection nats = Nats.connect(NatsClients.options().server(Lab.nats().url()).build());
    try {
      StreamContext stream = nats.getStreamContext(database);
      long last = stream.getStreamInfo().getStreamState().getLastSequence();
      List<String> states = new ArrayList<>();
      for (long sequence = 1; sequence <= last; sequence++) {
        Optional.ofNullable(stream.getMessage(sequence).getHeaders())
            .map(it -> it.getFirst(MessageHeader.STATE))
            .ifPresent(states::add);
      }
      return states;
    } finally {
      nats.close();
    }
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
