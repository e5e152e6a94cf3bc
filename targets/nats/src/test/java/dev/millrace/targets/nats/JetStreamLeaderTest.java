package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonMode;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.NatsServer;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A stream of a cluster that loses its leader. An election takes up to nine seconds, so the cluster
 * is played: the server has no JetStream, and the test answers in its place.
 */
@NeedsServers
@GuardsData
class JetStreamLeaderTest {
  private static final Term FIRST = new Term(1);

  private NatsServer server;
  private Connection cluster;
  private volatile String leader = "n1";
  private final AtomicInteger silences = new AtomicInteger();
  private final AtomicInteger errors = new AtomicInteger();

  @BeforeEach
  void play() throws Exception {
    server = NatsServer.builder().settings("jetstream: disabled").start();
    cluster = NatsClients.connect(server.url());
    Dispatcher answers = cluster.createDispatcher(this::answer);
    answers.subscribe("$JS.API.STREAM.INFO.shop");
    cluster.flush(Patience.LIMIT);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
    server.close();
  }

  private void answer(Message request) {
    if (silences.getAndDecrement() > 0) {
      return;
    }
    String reply =
        errors.getAndDecrement() > 0
            ? "{\"error\": {\"code\": 503, \"err_code\": 10008, \"description\": \"JetStream system temporarily unavailable\"}}"
            : """
            {"created": "2026-11-21T09:20:34Z", "state": {"first_seq": 0, "last_seq": 0},
             "config": {"name": "shop", "subjects": ["shop.>"], "retention": "limits", "allow_atomic": true},
             "cluster": {"name": "c", "leader": "%s"}}
            """
                .formatted(leader);
    cluster.publish(request.getReplyTo(), reply.getBytes(StandardCharsets.UTF_8));
  }

  private JetStreamSink sink() {
    return JetStreamSink.open(
        new NatsTarget(
            List.of(new Secret(server.url())),
            "shop",
            new NatsLogin.None(),
            Optional.empty(),
            false,
            JsonMode.RELAXED,
            3),
        "test");
  }

  @Test
  void readsTheStreamAgainAsSoonAsItHasANewLeader() throws Exception {
    try (JetStreamSink sink = sink()) {
      // What is published reaches the former leader, which does not answer any more.
      cluster.subscribe("shop.>");
      cluster.flush(Patience.LIMIT);
      sink.fence(FIRST, Optional.empty());
      Delivery delivery =
          JetStreamFixture.send(sink, Samples.start(FIRST), JetStreamFixture.inserts(1, 3));
      leader = "n2";
      Failure failure = JetStreamFixture.failure(delivery::await);
      // A sink that waits until its timeout reports MR-NATS-UNREACHABLE.
      assertThat(failure).isInstanceOf(Failure.Transient.class);
      assertThat(failure.code()).isEqualTo("MR-NATS-NO-STREAM");
    }
  }

  @Test
  void asksAgainUntilTheStreamHasALeader() {
    try (JetStreamSink sink = sink()) {
      silences.set(1);
      errors.set(1);
      assertThat(sink.fence(FIRST, Optional.empty())).isEmpty();
      assertThat(errors).hasNegativeValue();
    }
  }
}
