package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.sink.Sink;
import dev.millrace.testing.DeliveryCost;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SinkContractTest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** What every sink keeps to, by Kafka with change events in one topic. */
@NeedsServers
@GuardsData
class KafkaSinkTest extends SinkContractTest {
  private final String topic = Lab.freshName("contract");
  private final KafkaTarget config = Topics.config(Lab.kafka(), topic, MisfitPolicy.DEAD_LETTER);

  @Override
  protected Sink openSink() {
    return config.open(context("test"));
  }

  @Override
  protected Kind kind() {
    return Kind.LOG;
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.GUARDS_VERSIONS);
  }

  @Override
  protected void loseAll() throws Exception {
    new Topics(config).delete(List.of(topic));
  }

  @Override
  protected void whileStalled(ThrowingCallable body) throws Throwable {
    Lab.kafka().pause();
    try {
      body.call();
    } finally {
      Lab.kafka().resume();
    }
  }

  @Override
  protected List<BsonDocument> events() {
    return new Topics(config).events(topic);
  }

  /** The number of writes depends on when the client's own thread runs. */
  @Test
  void deliversWithLittleMemory() throws IOException {
    DeliveryCost cost = DeliveryCost.of(started(), source, FIRST);

    assertThat(cost.bytesPerChange()).isLessThan(6_900);
  }
}
