package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.NatsCluster;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.PemFiles;
import dev.millrace.lab.Ports;
import dev.millrace.settings.Secret;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.message.MessageKinds;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server in the settings is not the only one. */
@NeedsServers
@SystemTest
class JetStreamTopologyTest extends JetStreamFixture {
  JetStreamTopologyTest() {
    super(NatsKind.ATOMIC);
  }

  private NatsTarget target(String url, Optional<NatsTls> tls, String domain) {
    return new NatsTarget(
        List.of(new Secret(url)),
        stream,
        new NatsLogin.None(),
        tls,
        false,
        JsonMode.RELAXED,
        OptionalInt.of(1),
        MisfitPolicy.STOP,
        domain,
        MessageKinds.ALL);
  }

  @ParameterizedTest
  @CsvSource({"false, ''", "true, ''", "false, hub"})
  void usesTheStreamOfTheHubThroughALeafNode(boolean leafHasJetStream, String domain)
      throws Exception {
    int port = Ports.free();
    NatsServer hub =
        keep(
            builder()
                .jetStream("domain: hub")
                .settings("leafnodes { listen: \"127.0.0.1:%d\" }".formatted(port))
                .start());
    StreamReader atHub = keep(new StreamReader(hub, "EVENTS"));
    atHub.make(StreamConfiguration.builder().subjects(stream + ".>"));
    NatsServer leaf =
        keep(
            builder()
                .settings(leafHasJetStream ? "" : "jetstream: disabled")
                .settings("leafnodes { remotes: [{url: \"nats://127.0.0.1:%d\"}] }".formatted(port))
                .start());
    StreamReader atLeaf = keep(new StreamReader(leaf, stream));
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> atLeaf.publish(stream + ".hello", new Headers(), "") != null);

    JetStreamSink sink =
        keep(JetStreamSink.open(target(leaf.url(), Optional.empty(), domain), "test"));
    sink.fence(FIRST, Optional.empty());
    deliver(sink, Samples.start(FIRST), Samples.insert(1), Samples.insert(2));

    assertThat(atHub.messagesOf(stream + ".*.*.*")).hasSize(2);
    if (leafHasJetStream) {
      assertThat(atLeaf.manage().getStreamNames()).isEmpty();
    }
  }

  @Test
  void reachesAnAnnouncedServerWithTheLoginAndTheTlsNameOfTheGivenOne(@TempDir Path folder)
      throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "dns:localhost");
    NatsCluster cluster =
        keep(
            NatsCluster.start(
                any -> builder().user("ann", "secret").tls(pem.certificate(), pem.key())));
    NatsTarget target =
        target(cluster.server(0).url().replace("127.0.0.1", "localhost"), trusting(pem), "");
    // A stream with three replicas shows that the first server knows both others.
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> {
          try (NatsSession session = target.connect("test")) {
            return !session
                .change("STREAM.CREATE.s", "{\"name\": \"s\", \"num_replicas\": 3}")
                .isError();
          }
        });

    cluster.server(0).kill();
    cluster.server(1).pause();

    Awaitility.await().until(target.probe()::answers);
    Awaitility.await()
        .untilAsserted(
            () -> assertThatCode(() -> target.connect("test").close()).doesNotThrowAnyException());
  }

  @Test
  void acceptsACertificateForTheAddressOfAName(@TempDir Path folder) throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "ip:127.0.0.1");
    NatsServer server = keep(builder().tls(pem.certificate(), pem.key()).start());
    NatsTarget byName = target(server.url().replace("127.0.0.1", "localhost"), trusting(pem), "");

    assertThatCode(() -> byName.connect("test").close()).doesNotThrowAnyException();
  }

  @Test
  void advisesOnlyItsOwnSettingsForACertificateOfAnotherName(@TempDir Path folder)
      throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "dns:other.example");
    NatsServer server = keep(builder().tls(pem.certificate(), pem.key()).start());
    NatsTarget target = target(server.url(), trusting(pem), "");

    assertThat(failure(() -> target.connect("test")).message())
        .contains("No subject alternative")
        .doesNotContain("tlsServerName");
  }

  @Test
  void refusesAWebSocketThatWouldIgnoreTheTlsSettings(@TempDir Path folder) throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "ip:127.0.0.1");
    NatsTarget target = target("ws://127.0.0.1:" + Ports.free(), trusting(pem), "");

    assertThat(failure(() -> target.connect("test")).message()).contains("write wss://");
  }

  private static Optional<NatsTls> trusting(PemFiles pem) {
    return Optional.of(
        new NatsTls(Optional.of(pem.certificate()), Optional.empty(), Optional.empty()));
  }

  @Test
  void beginsTlsIfTheServerRequiresIt(@TempDir Path folder) throws Exception {
    PemFiles pem = PemFiles.make(folder, "server", "ip:127.0.0.1");
    NatsServer server = keep(builder().tls(pem.certificate(), pem.key()).start());
    NatsTarget plain = target(server.url().replace("tls:", "nats:"), Optional.empty(), "");

    // Only a handshake can find that Java does not trust this certificate.
    assertThat(failure(() -> plain.connect("test")).message()).contains("NATS_TLS_CA");
  }
}
