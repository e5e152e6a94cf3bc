package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsCluster;
import dev.millrace.settings.Secret;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.message.MessageKinds;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.testing.LoggedWarnings;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** How many replicas a new stream gets. */
@NeedsServers
@SystemTest
class JetStreamReplicasTest extends JetStreamFixture {
  JetStreamReplicasTest() {
    super(NatsKind.ATOMIC);
  }

  private NatsTarget target(String url, OptionalInt replicas) {
    return new NatsTarget(
        List.of(new Secret(url)),
        stream,
        new NatsLogin.None(),
        Optional.empty(),
        false,
        JsonMode.RELAXED,
        replicas,
        MisfitPolicy.STOP,
        "",
        MessageKinds.ALL);
  }

  /** Delivers a change into a new stream, and returns the stream's number of replicas. */
  private int replicasOfNewStream(String url, OptionalInt configured) {
    stream = Lab.freshName("js");
    NatsTarget target = target(url, configured);
    // A new cluster first elects a leader.
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> {
          try (JetStreamSink sink = JetStreamSink.open(target, "test")) {
            sink.fence(FIRST, Optional.empty());
            return true;
          }
        });
    JetStreamSink sink = keep(JetStreamSink.open(target, "test"));
    sink.fence(FIRST, Optional.empty());
    deliver(sink, Samples.start(FIRST), Samples.insert(1));
    try (NatsSession session = target.connect("test")) {
      return new StreamAdmin(session, target.neededSubjects()).find().orElseThrow().replicas();
    }
  }

  @Test
  void hasOneOnASingleServer() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      assertThat(replicasOfNewStream(server().url(), OptionalInt.empty())).isOne();
      assertThat(log.text()).isEmpty();
    }
  }

  @Test
  void hasThreeInAClusterOnlyIfTheAccountIsKnownToHaveRoom() {
    String accounts =
        """
        accounts {
          free { jetstream: enabled, users: [
            {user: ann, password: x},
            {user: blind, password: x, permissions: {publish: {deny: ["$JS.API.INFO"]}}}] }
          limited { jetstream: {max_file: 100MB}, users: [{user: bob, password: x}] }
        }
        """;
    NatsCluster cluster = keep(NatsCluster.start(any -> builder().settings(accounts)));
    String url = cluster.server(0).url().replace("//", "//%s:x@");

    assertThat(replicasOfNewStream(url.formatted("ann"), OptionalInt.empty())).isEqualTo(3);
    assertThat(replicasOfNewStream(url.formatted("ann"), OptionalInt.of(1))).isOne();
    assertThat(replicasOfNewStream(url.formatted("blind"), OptionalInt.empty())).isOne();
    assertThat(replicasOfNewStream(url.formatted("bob"), OptionalInt.empty())).isOne();
    assertThat(replicasOfNewStream(url.formatted("bob"), OptionalInt.of(3))).isEqualTo(3);
  }

  @Test
  void hasOneAndWarnsIfOnlyTwoServersTakeStreams() {
    NatsCluster cluster =
        keep(
            NatsCluster.start(
                i -> builder().settings(i == 2 ? "server_tags: [\"!jetstream\"]" : "")));
    try (LoggedWarnings log = new LoggedWarnings()) {
      assertThat(replicasOfNewStream(cluster.server(0).url(), OptionalInt.empty())).isOne();
      assertThat(log.text())
          .containsOnlyOnce("MR-NATS-ONE-REPLICA")
          .contains("nats stream edit %s --replicas 3".formatted(stream));
    }
  }
}
