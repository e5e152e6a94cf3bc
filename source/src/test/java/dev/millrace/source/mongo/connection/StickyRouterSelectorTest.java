package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import com.mongodb.selector.ServerSelector;
import dev.millrace.lab.Ports;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which server a client of {@link MongoClients} chooses. */
class StickyRouterSelectorTest {
  private ServerSelector selector;

  @BeforeEach
  void takeTheSelectorOfAClient() {
    try (MongoClient client = MongoClients.connect("mongodb://127.0.0.1:" + Ports.free())) {
      selector = client.getClusterDescription().getClusterSettings().getServerSelector();
    }
  }

  @Test
  void staysWithTheNearestRouterWhenAnotherBecomesNearer() {
    assertThat(chosen(ClusterType.SHARDED, server("a", 9), server("b", 2))).containsExactly("b");
    assertThat(chosen(ClusterType.SHARDED, server("a", 1), server("b", 2))).containsExactly("b");
  }

  @Test
  void changesTheRouterOnceWhenItFails() {
    chosen(ClusterType.SHARDED, server("a", 1), server("b", 2));

    assertThat(chosen(ClusterType.SHARDED)).isEmpty();
    assertThat(chosen(ClusterType.SHARDED, server("b", 2))).containsExactly("b");
    assertThat(chosen(ClusterType.SHARDED, server("a", 1), server("b", 2))).containsExactly("b");
  }

  @Test
  void leavesTheMembersOfAReplicaSetToTheDriver() {
    assertThat(chosen(ClusterType.REPLICA_SET, server("a", 1), server("b", 2)))
        .containsExactly("a", "b");
  }

  private List<String> chosen(ClusterType type, ServerDescription... servers) {
    return selector
        .select(new ClusterDescription(ClusterConnectionMode.MULTIPLE, type, List.of(servers)))
        .stream()
        .map(server -> server.getAddress().getHost())
        .toList();
  }

  private static ServerDescription server(String host, int millis) {
    return ServerDescription.builder()
        .address(new ServerAddress(host))
        .state(ServerConnectionState.CONNECTED)
        .ok(true)
        .roundTripTime(millis, TimeUnit.MILLISECONDS)
        .build();
  }
}
