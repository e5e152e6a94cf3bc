package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.NatsCluster;
import dev.millrace.lab.NatsServer;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The settings name one of three NATS servers, and the stream has three replicas. */
@GuardsData
class NatsClusterOutageTest extends RelayFixture {
  @Test
  void eachChangeArrivesOnceThroughRestartsAndEditsOfTheStream() throws Exception {
    NatsCluster cluster = keep(NatsCluster.start(any -> NatsServer.builder()));
    Relay relay =
        relay(
                "relay",
                "{name: shop, source: {uri: '%s'}, %s, sink: {type: nats, url: '%s', stream: %s, replicas: 3}}"
                    .formatted(
                        mongo().uri(database), Patience.YAML, cluster.server(0).url(), stream))
            .inThisJvm();
    relay.run();
    settle(relay);

    BackgroundWriter writer = BackgroundWriter.start(round -> insert("orders", round, round));
    for (int i = 0; i < cluster.servers().size(); i++) {
      NatsServer server = cluster.server(i);
      server.kill();
      settle(relay);
      server.restart();
      setMaxAge(server, Duration.ofDays(i + 1));
    }
    cluster.servers().forEach(NatsServer::kill);
    cluster.servers().forEach(NatsServer::restart);
    writer.stop();
    settle(relay);

    Awaitility.await()
        .ignoreExceptionsInstanceOf(IllegalStateException.class)
        .until(() -> {
          assertStreamIsRight(cluster.server(0), stream);
          return true;
        });
    assertThat(relay.said()).doesNotContain("MR-SINK-RESET");
  }

  /** Returns when the edit has succeeded, and all replicas have caught up. */
  private void setMaxAge(NatsServer server, Duration age) throws Exception {
    Connection connection = NatsClients.connect(server.url());
    try {
      JetStreamManagement streams =
          connection.jetStreamManagement(
              JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(2)).build());
      Awaitility.await()
          .ignoreExceptions()
          .until(() ->
              streams.updateStream(
                      StreamConfiguration.builder(streams.getStreamInfo(stream).getConfiguration())
                          .maxAge(age)
                          .build())
                  != null);
      Awaitility.await()
          .ignoreExceptions()
          .until(() ->
              streams.getStreamInfo(stream).getClusterInfo().getReplicas().stream()
                  .allMatch(Replica::isCurrent));
    } finally {
      connection.close();
    }
  }
}
