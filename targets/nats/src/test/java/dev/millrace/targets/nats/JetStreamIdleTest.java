package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.NatsServer;
import dev.millrace.model.Failure;
import dev.millrace.targets.SinkContext;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The stream loses messages while the pipeline has nothing to publish. */
@NeedsServers
@GuardsData
class JetStreamIdleTest extends JetStreamFixture {
  private final AtomicLong nanos = new AtomicLong();

  JetStreamIdleTest() {
    super(NatsKind.ATOMIC);
  }

  private JetStreamSink idleSink(NatsServer server) {
    JetStreamSink sink =
        keep(new JetStreamSink(config(server), SinkContext.of("test"), nanos::get));
    sink.fence(FIRST, Optional.empty());
    deliver(sink, Samples.start(FIRST), Samples.insert(1));
    assertThat(sink.needsParcel()).isFalse();
    return sink;
  }

  private static String awaitRestart(JetStreamSink sink) {
    Awaitility.await().pollInSameThread().until(sink::needsParcel);
    Failure failure = failure(() -> sink.newParcel().send(Samples.start(FIRST)).await());
    assertThat(failure).isInstanceOf(Failure.Transient.class);
    return failure.code();
  }

  @Test
  void restartsThePipelineWhenTheConnectionEnds() {
    NatsServer server = keep(ownServer());
    JetStreamSink sink = idleSink(server);

    server.restart();

    assertThat(awaitRestart(sink)).isEqualTo("MR-NATS-UNREACHABLE");
  }

  @Test
  void restartsThePipelineIfTheStreamEndsEarlierOnTheSameConnection() throws Exception {
    JetStreamSink sink = idleSink(server());
    reader().manage().deleteStream(stream);
    reader().make(StreamConfiguration.builder().subjects(stream + ".>"));

    nanos.addAndGet(Duration.ofMinutes(1).toNanos());

    assertThat(awaitRestart(sink)).isEqualTo("MR-NATS-SEQUENCE");
  }
}
