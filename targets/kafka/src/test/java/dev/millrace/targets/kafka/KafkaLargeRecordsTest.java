package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.testing.LoggedWarnings;
import dev.millrace.testing.SystemTest;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Only the documents that are too large become dead letters. */
@SystemTest
class KafkaLargeRecordsTest extends PipelineFixture {
  private void assertRejectsOnly(int count, int every, int largeBytes) {
    start();
    deliver(
        IntStream.range(0, count)
            .mapToObj(
                id -> source.insert(users, document(id, id % every == 1 ? largeBytes - id : 600)))
            .toArray(Change[]::new));
    assertThat(keys(topic))
        .isEqualTo(
            IntStream.range(0, count)
                .filter(id -> id % every != 1)
                .mapToObj(Integer::toString)
                .toList());
    assertThat(records(topic)).hasSize(count - count / every);
    assertThat(sink.deadLetters()).isEqualTo(count / every);
  }

  @Test
  void createsATopicThatHoldsTheLargestDocument() {
    start();
    deliver(source.insert(users, document(1, (16 << 20) - 100)));
    assertThat(keys(topic)).containsExactly("1");
    assertThat(sink.deadLetters()).isZero();
  }

  @Test
  void deliversTheSmallDocumentsAroundLargeOnes() throws Exception {
    administrator.createForOneMegabyte(topic);
    assertRejectsOnly(3_000, 1_000, 1_100_000);
  }

  @Test
  void needsFewTransactionsForManyDocumentsAboveALowLimit() throws Exception {
    administrator.create(topic, 1, Map.of("max.message.bytes", "3000"));
    assertRejectsOnly(200, 2, 4_000);
    assertThat(new Topics(config).transactionsBefore(records(topic).getFirst())).isEqualTo(1);
  }

  @Test
  void rejectsADocumentThatIsLargerThanASegment() throws Exception {
    administrator.create(
        topic, 1, Map.of("max.message.bytes", "9000000", "segment.bytes", "1048576"));
    assertRejectsOnly(10, 10, 1_100_000);
  }

  @Test
  void keepsALargerDocumentThatCompressesWellOrHasAnotherTopic() throws Exception {
    administrator.createForOneMegabyte(topic);
    administrator.create(items.toString(), 1, Map.of("max.message.bytes", "9000000"));
    start();
    deliver(
        source.insert(users, document(1, 1_100_000)),
        source.insert(users, document(2, 1).append("text", new BsonString("x".repeat(2 << 20)))),
        source.insert(items, document(3, 1_200_000)));
    assertThat(keys(topic)).containsExactly("2");
    assertThat(keys(items.toString())).containsExactly("3");
  }

  @Test
  void retriesADeadLetterAgainOnlyAfterTheLimitHasChanged() throws Exception {
    administrator.create(topic, 1, Map.of("max.message.bytes", "3000"));
    start();
    deliver(source.insert(users, document(1, 4_000)));
    assertThat(sink.rejected()).containsOnlyKeys(users);
    assertThat(sink.rejected()).isEmpty();

    administrator.set(topic, "max.message.bytes", "9000");
    assertThat(sink.rejected()).containsOnlyKeys(users);
    assertThat(sink.rejected()).isEmpty();
  }

  @Test
  void keepsADeadLetterUntilTheWholeDocumentArrives() throws Exception {
    administrator.createForOneMegabyte(topic);
    config = config(ValueForm.EVENT);
    start();
    deliver(source.insert(users, document(1, 1_100_000)));
    deliver(source.patch(users, new BsonInt32(1), BsonDocument.parse("{views: 1}")));
    assertThat(sink.deadLetters()).isEqualTo(1);

    deliver(source.update(users, document(1, 10)));
    assertThat(sink.deadLetters()).isZero();
  }

  @Test
  void waitsForADeadLetterTopicThatAcceptsNothing() throws Exception {
    administrator.createForOneMegabyte(topic);
    administrator.create(config.deadLetterTopic(), 1, Map.of("max.message.bytes", "200"));
    start();
    Failure failure = failure(() -> deliver(source.insert(users, document(1, 1_100_000))));
    assertThat(failure).isInstanceOf(Failure.Transient.class);
    assertThat(failure.message())
        .contains("--topic " + config.deadLetterTopic(), "max.message.bytes=104857600");
  }

  @Test
  void logsADocumentOnceHoweverOftenItIsRejected() throws Exception {
    administrator.createForOneMegabyte(topic);
    start();
    try (LoggedWarnings log = new LoggedWarnings()) {
      deliver(source.insert(users, document(1, 1_100_000)));
      deliver(source.replace(users, document(1, 1_100_000)));
      sink.close();

      assertThat(log.text()).containsOnlyOnce("Number: ");
    }
  }
}
