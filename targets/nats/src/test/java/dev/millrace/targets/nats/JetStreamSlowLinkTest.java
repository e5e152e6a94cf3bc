package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.copying;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Checkpoint;
import dev.millrace.targets.nats.connection.Reply;
import dev.millrace.testing.SystemTest;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A link on which one batch, or one message, takes longer than NATS may take for a reply. */
@SystemTest
class JetStreamSlowLinkTest extends JetStreamFixture {
  private static final int BYTES_PER_SECOND = 1_000_000;
  private static final Checkpoint START = copying(1);

  JetStreamSlowLinkTest() {
    super(NatsKind.ATOMIC);
  }

  private NatsTarget overSlowLink(NatsServer server) {
    TcpProxy link = keep(TcpProxy.to("127.0.0.1", server.port()));
    link.throttle(BYTES_PER_SECOND);
    return config("nats://" + link.address(), MisfitPolicy.STOP);
  }

  @Test
  void deliversALargeBatch() throws Exception {
    JetStreamSink sink = keep(JetStreamSink.open(overSlowLink(server()), "test"));
    sink.fence(FIRST, Optional.empty());
    String text = "x".repeat(BYTES_PER_SECOND / 10);

    send(sink, START, IntStream.rangeClosed(1, 65).mapToObj(i -> Samples.insert(i, text)).toList())
        .await();

    assertThat(reader().ids())
        .isEqualTo(IntStream.rangeClosed(1, 65).mapToObj(Samples::token).toList());
  }

  @Test
  void readsALargeLastMessage() {
    NatsServer server =
        keep(builder().maxPayload(8 << 20).settings("write_deadline: \"1m\"").start());
    JetStreamSink first = sink(server);
    first.fence(FIRST, Optional.empty());
    deliver(first, START, Samples.insert(1, "x".repeat(5 * BYTES_PER_SECOND)));

    Reply reply =
        keep(overSlowLink(server).connect("test"))
            .read("STREAM.MSG.GET." + stream, "{\"last_by_subj\": \"%s.>\"}".formatted(stream));

    assertThat(reply.body().getDocument("message").getString("data").getValue().length())
        .isGreaterThan(5 * BYTES_PER_SECOND);
  }
}
