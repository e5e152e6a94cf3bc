package dev.millrace.targets.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableView;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.testing.SystemTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code verify} sees of topics is what a consumer has after it has read them. */
@SystemTest
class KafkaTableViewTest extends PipelineFixture {
  private TableView view() {
    return config.parts().tables().orElseThrow().open("test");
  }

  private static Map<String, String> rows(TableView view, Namespace namespace) {
    Map<String, String> rows = new HashMap<>();
    view.rows(
        namespace,
        view.keys(namespace, null, 100),
        (key, json, version) -> rows.put(key, new String(json, UTF_8)));
    return rows;
  }

  private String expected(TableView view, BsonDocument document) {
    JsonBuffer json = new JsonBuffer();
    view.spell(users, RawValue.of(document), json);
    return json.toString();
  }

  @Test
  void showsTheLastRecordOfEachKeyAsItIsAtEachCall() {
    start();
    deliver(inserts(3));
    try (TableView view = view()) {
      assertThat(view.keys(users, null, 2)).containsExactly("0", "1");
      assertThat(view.keys(users, "1", 2)).containsExactly("2");
      assertThat(view.keys(items, null, 2)).isEmpty();

      deliver(source.replace(users, document(1, 5)), source.delete(users, new BsonInt32(2)));
      assertThat(rows(view, users))
          .isEqualTo(
              Map.of("0", expected(view, document(0, 1)), "1", expected(view, document(1, 5))));
      assertThat(expected(view, document(1, 5))).isNotEqualTo(expected(view, document(1, 1)));
    }
  }

  @ParameterizedTest
  @EnumSource(HeaderForm.class)
  void keepsTheCollectionsOfASharedTopicApart(HeaderForm headers) {
    config =
        new KafkaTarget(
            config.servers(),
            new TopicNames(database, false),
            config.stateTopic(),
            config.value(),
            config.json(),
            headers,
            true,
            config.compression(),
            2,
            0,
            config.misfits(),
            Map.of());
    Namespace withSlash = new Namespace(database, "users/1");
    start();
    deliver(
        source.insert(users, document(1, 1)),
        source.insert(withSlash, BsonDocument.parse("{_id: 'a/b'}")));
    try (TableView view = view()) {
      assertThat(view.collections()).containsExactlyInAnyOrder(users, withSlash);
      assertThat(rows(view, users)).containsOnlyKeys("1");
      assertThat(rows(view, withSlash))
          .containsOnlyKeys(view.key(RawValue.of(new BsonString("a/b"))));
    }
  }

  @Test
  void findsATopicThatGotAnotherName() {
    Namespace withDot = new Namespace(database, "a.b");
    start();
    deliver(source.insert(new Namespace(database, "a_b"), document(1, 1)));
    deliver(source.insert(withDot, document(2, 1)));
    try (TableView view = view()) {
      assertThat(rows(view, withDot)).containsOnlyKeys("2");
    }
  }

  @Test
  void showsAKeyWithAnotherValueInASecondPartitionAsDifferent() throws Exception {
    administrator.create(topic, 2, Map.of("cleanup.policy", "compact"));
    start();
    deliver(inserts(1));
    int other = 1 - records(topic).getFirst().partition();
    new Clients(config, "other")
        .write(List.of(new ProducerRecord<>(topic, other, "0".getBytes(UTF_8), new byte[] {1})));
    deliver(source.replace(users, document(0, 2)));
    try (TableView view = view()) {
      assertThat(rows(view, users).get("0"))
          .isNotNull()
          .isNotEqualTo(expected(view, document(0, 2)));
    }
  }

  @Test
  void forgetsTheRecordsOfADeletedTopic() throws Exception {
    start();
    deliver(inserts(3));
    stop();
    try (TableView view = view()) {
      assertThat(rows(view, users)).hasSize(3);
      administrator.delete(topic);
      administrator.create(topic, 1, Map.of());
      assertThat(rows(view, users)).isEmpty();
    }
  }

  @Test
  void namesTheDocumentsThatAreDeadLetters() throws Exception {
    administrator.create(topic, 1, Map.of("max.message.bytes", "3000"));
    start();
    deliver(source.insert(users, document(1, 4_000)), source.insert(users, document(2, 1)));
    try (TableView view = view()) {
      assertThat(view.deadLetters(users, List.of("1", "2"))).containsExactly("1");
      assertThat(view.deadLetters(items, List.of("1"))).isEmpty();
    }
  }

  @Test
  void showsNoTopicsOfEvents() {
    assertThat(config(ValueForm.EVENT).parts().tables()).isEmpty();
  }
}
