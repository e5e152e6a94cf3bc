package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Checkpoint;
import dev.millrace.settings.Secret;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.SocketFaults;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors of the JetStream API that last, or that meet a stream which exists. */
@GuardsData
class JetStreamRecoveryTest extends JetStreamFixture {
  JetStreamRecoveryTest() {
    super(NatsKind.ATOMIC);
  }

  /** The URL of a proxy that refuses the first requests of one kind. */
  private String refusing(String request, int times, String error) throws IOException {
    AtomicInteger count = new AtomicInteger();
    SocketFaults proxy =
        new SocketFaults(
            server().port(),
            it ->
                it.equals(request) && count.incrementAndGet() <= times
                    ? Optional.of(new Fault.Refused(error))
                    : Optional.empty(),
            port -> new NatsFrames());
    return "nats://" + keep(proxy).address();
  }

  private JetStreamSink open(String... urls) {
    NatsTarget config =
        new NatsTarget(
            Stream.of(urls).map(Secret::new).toList(),
            stream,
            new NatsLogin.None(),
            Optional.empty(),
            true,
            JsonMode.RELAXED,
            1,
            MisfitPolicy.STOP);
    SinkContext context =
        SinkContext.of("test").withWatchdog(new Escalation(System::nanoTime, pause -> {}));
    return keep(new JetStreamSink(config, context, System::nanoTime));
  }

  @Test
  void triesTheNextServerIfOneHasTurnedJetStreamOff() throws IOException {
    String off = refusing("STREAM.INFO", Integer.MAX_VALUE, "10076");
    Optional<Checkpoint> stored = Optional.of(Samples.start(FIRST));
    assertThat(failure(() -> open(off, server().url()).fence(FIRST, stored)).code())
        .isEqualTo("MR-NATS-NO-JETSTREAM");
    assertThat(open(off, server().url()).fence(FIRST, stored)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"10008", "19999"})
  void keepsAtomicBatchesAfterAPassingError(String error) throws Exception {
    reader().make(StreamConfiguration.builder().subjects(stream + ".>"));
    // The first request only tests the permission.
    open(refusing("STREAM.UPDATE", 2, error)).fence(FIRST, Optional.empty());
    assertThat(reader().info().getConfiguration().getAllowAtomicPublish()).isTrue();
  }

  @Test
  void repeatsOneOfSeveralReadsThatNoServerHeard() throws IOException {
    JetStreamSink sink = open(server().url());
    sink.fence(FIRST, Optional.empty());
    deliver(sink, Samples.start(FIRST), Samples.insert(1, "a"));
    NatsTarget config =
        config(refusing("STREAM.MSG.GET", 1, NatsFrames.UNHEARD), MisfitPolicy.STOP);
    assertThat(new StreamAdmin(keep(config.connect("test")), config.neededSubjects()).stored(1, 2))
        .hasSize(1);
  }
}
