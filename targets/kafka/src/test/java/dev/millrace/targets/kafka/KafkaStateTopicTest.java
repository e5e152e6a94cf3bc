package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.topics.TopicSettings;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** An administrator creates, changes and deletes the state topic. */
@GuardsData
class KafkaStateTopicTest extends PipelineFixture {
  private final String state = config.stateTopic();

  /** Later records then only refer to the state of the snapshots. */
  private void followManyCollections() {
    copy =
        CopyStates.copied(
            IntStream.range(0, 50)
                .mapToObj(i -> new Namespace(database, "c" + i))
                .toArray(Namespace[]::new));
  }

  private void assertReportsTheLossUntilItIsAccepted() {
    for (int i = 0; i < 2; i++) {
      Failure failure = failure(this::start);
      assertThat(failure).isInstanceOf(Failure.PositionLost.class);
      assertThat(failure.code()).isEqualTo("MR-SINK-RESET");
    }
    assertThat(sink.fence(term, Optional.empty())).isEmpty();
    Checkpoint accepted = source.checkpoint(term);
    store.save(accepted);
    assertThat(start()).contains(accepted);
  }

  @Test
  void compactsATopicWithDefaultSettingsAndUsesItsFirstPartition() throws Exception {
    administrator.create(state, 6, Map.of());
    assertThat(start()).isEmpty();
    Checkpoint last = deliver(inserts(1));
    assertThat(start()).contains(last);
    await().until(() -> administrator.facts(state).has(TopicSettings::isCompacted));
  }

  @Test
  void reportsAPositionThatExpiredWhileStopped() throws Exception {
    administrator.create(state, 1, Map.of("cleanup.policy", "compact,delete"));
    assertThat(checked(users)).containsExactly("MR-KAFKA-RETENTION");
    start();
    deliver(inserts(1));
    stop();
    administrator.expire(state, -1);
    assertThat(checked(users)).contains("MR-SINK-RESET");
    assertReportsTheLossUntilItIsAccepted();
  }

  @Test
  void storesANewTopicWithoutRepeatingTheWholeState() {
    followManyCollections();
    start();
    deliver(inserts(1));
    deliver(source.insert(items, document(0, 1)));
    assertThat(records(state).getLast().value()).hasSizeLessThan(1_500);

    start();

    assertThat(
            BsonDocument.parse(Topics.text(records(state).getLast().value()))
                .getDocument("catalog")
                .getDocument("topics"))
        .containsKeys(topic, items.toString());
  }

  @Test
  void reportsAStateThatExpiredInPart() throws Exception {
    administrator.create(state, 1, EXPIRING);
    followManyCollections();
    start();
    deliver(inserts(1));
    deliver(inserts(1));
    stop();
    administrator.expire(state, records(state).getLast().offset());
    assertReportsTheLossUntilItIsAccepted();
  }

  @Test
  void reportsATopicThatWasDeletedWhileStopped() throws Exception {
    start();
    deliver(inserts(1));
    stop();
    administrator.delete(state);
    assertReportsTheLossUntilItIsAccepted();
  }

  @Test
  void findsTheCollectionsOfItsTopicsAfterTheStateWasLost() throws Exception {
    start();
    deliver(inserts(1));
    assertThat(sink.parts().collections()).isEmpty();
    stop();
    administrator.delete(state);
    assertThat(failure(this::start).code()).isEqualTo("MR-SINK-RESET");
    assertThat(sink.fence(term, Optional.empty())).isEmpty();
    assertThat(sink.parts().collections())
        .contains(users)
        .doesNotContain(items, new Namespace("millrace", database));
  }

  @Test
  void keepsItsTermAndReportsATopicThatWasDeletedBetweenTwoAttempts() throws Exception {
    start();
    deliver(inserts(1));
    stop();
    administrator.delete(state);
    try (CheckpointStore retrying = config.parts().positions().orElseThrow().open("test")) {
      assertThat(retrying.resume(term))
          .isEqualTo(new CheckpointStore.Begun(term, Optional.empty()));
    }
    assertReportsTheLossUntilItIsAccepted();
  }

  @Test
  void writesTheStateAgainIfItExpiresOrIsDeletedWhileRunning() throws Exception {
    administrator.create(state, 1, EXPIRING);
    followManyCollections();
    start();
    Checkpoint first = deliver(inserts(1));
    administrator.expire(state, -1);
    assertThat(failure(() -> store.save(first))).isInstanceOf(Failure.Transient.class);
    assertWritesTheStateAgain();

    deliver(inserts(1));
    administrator.delete(state);
    assertWritesTheStateAgain();
  }

  private void assertWritesTheStateAgain() throws Exception {
    sink.watch().step();
    assertThat(sink.needsParcel()).isTrue();
    Checkpoint last = deliver();
    assertThat(sink.needsParcel()).isFalse();
    assertThat(start()).contains(last);
  }
}
