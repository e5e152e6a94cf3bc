package dev.millrace.targets.nats;

import static dev.millrace.targets.nats.JetStreamCopyCases.copying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Finding;
import dev.millrace.testing.SystemTest;
import io.nats.client.api.Republish;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Streams that NATS fills from the pipeline's stream. */
@SystemTest
class JetStreamRepublishTest extends JetStreamFixture {
  JetStreamRepublishTest() {
    super(NatsKind.ATOMIC);
  }

  @Test
  void checkWarnsOfRepublish() throws Exception {
    Republish republish = new Republish(stream + ".>", "out" + stream + ".>", false);
    reader().make(StreamConfiguration.builder().subjects(stream + ".>").republish(republish));

    assertThat(JetStreamCheck.check(config(server())))
        .filteredOn(it -> it.level() != Finding.Level.OK)
        .singleElement()
        .asString()
        .contains("WARNING", "MR-NATS-REPUBLISH", "--source " + stream);
  }

  @Test
  void theAdvisedStreamGetsEveryMessage() throws Exception {
    JetStreamSink sink = sink();
    sink.fence(FIRST, Optional.empty());
    StreamReader reader = reader();
    String copy = "copy" + stream;
    Source source = Source.builder().name(stream).build();
    reader.manage().addStream(StreamConfiguration.builder().name(copy).sources(source).build());

    send(sink, copying(1), inserts(1, 20)).await();

    await().until(() -> reader.manage().getStreamInfo(copy).getStreamState().getMsgCount() == 20);
    assertThat(JetStreamCheck.check(config(server())))
        .allMatch(it -> it.level() == Finding.Level.OK);
  }
}
