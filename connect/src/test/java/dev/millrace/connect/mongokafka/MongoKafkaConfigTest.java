package dev.millrace.connect.mongokafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.record.RecordFormat;
import dev.millrace.lab.OtherConnector;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.StartFrom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MongoKafkaConfigTest {
  private static CapturePlan plan(String... pairs) {
    Map<String, String> config = new HashMap<>();
    config.put("connection.uri", "mongodb://user:secret@b:2,a:1/?replicaSet=x");
    for (int i = 0; i < pairs.length; i += 2) {
      config.put(pairs[i], pairs[i + 1]);
    }
    return MongoKafkaConfig.of(config);
  }

  @Test
  void knowsEveryKeyOfTheOtherConnector() {
    assertThat(OtherConnector.mongoKafkaKeys())
        .isNotEmpty()
        .filteredOn(key -> !MongoKafkaConfig.knows(key))
        .isEmpty();
  }

  @Test
  void findsTheOffsetOfTheOtherConnector() {
    assertThat(plan("database", "shop", "collection", "items").predecessor())
        .hasValueSatisfying(found ->
            assertThat(found.partition()).isEqualTo(Map.of("ns", "mongodb://a:1,b:2/shop.items")));
    assertThat(plan().predecessor().orElseThrow().partition())
        .isEqualTo(Map.of("ns", "mongodb://a:1,b:2/"));
    assertThat(plan("offset.partition.name", "mine").predecessor().orElseThrow().partition())
        .isEqualTo(Map.of("ns", "mine"));
  }

  @Test
  void reportsAnOffsetThatItCannotRead() {
    CapturePlan.Predecessor predecessor = plan().predecessor().orElseThrow();
    for (String token : List.of("nonsense", "{}", "{\"_data\": \"00\"}")) {
      assertThatThrownBy(() -> predecessor.position(Map.of("_id", token)))
          .isInstanceOf(MillraceException.class)
          .hasMessageContaining("curl -X DELETE");
    }
  }

  @Test
  void translatesWhereToStart() {
    assertThat(plan().snapshot()).isFalse();
    assertThat(plan().first()).isEqualTo(new StartFrom.Now());
    assertThat(plan("copy.existing", "true").snapshot()).isTrue();
    assertThat(plan("startup.mode", "latest", "copy.existing", "true").snapshot()).isFalse();
    for (String time : List.of("30", "1970-01-01T00:00:30Z", "{$timestamp: {t: 30, i: 0}}")) {
      assertThat(
              plan(
                      "startup.mode",
                      "timestamp",
                      "startup.mode.timestamp.start.at.operation.time",
                      time)
                  .first())
          .isEqualTo(new StartFrom.At(new BsonTimestamp(30, 0)));
    }
  }

  @Test
  void readsAChoiceInAnyLetterCase() {
    assertThat(plan("startup.mode", "COPY_EXISTING").snapshot()).isTrue();
  }

  @Test
  void translatesWhatIsRead() {
    assertThat(plan("publish.full.document.only", "true").source().fullDocument())
        .isEqualTo(FullDocument.LOOKUP);
    assertThat(plan().source().fullDocument()).isEqualTo(FullDocument.DELTA);
    assertThat(
            plan(
                    "database",
                    "shop",
                    "pipeline",
                    "[{\"$match\": {\"ns.coll\": {\"$in\": [\"a\", \"b\"]}}}]")
                .source()
                .scope()
                .patterns())
        .containsExactly("a", "b");
  }

  @Test
  void hasItsOwnTopicForHeartbeats() {
    assertThat(plan("heartbeat.interval.ms", "500").heartbeat())
        .isEqualTo(new CapturePlan.Heartbeat("__mongodb_heartbeats", 500, Map.of()));
  }

  /** Each message says what to do. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pipeline | [{\"$project\": {\"a\": 1}}] | Keep `ns`",
        "pipeline | [{$unset: '_id'}] | Remove `_id`",
        "pipeline | [{$project: {ns: 1, a: 0}}] | two stages",
        "pipeline | [{$project: {ns: 1, a: {$toUpper: '$b'}}}] | in the consumer",
        "pipeline | [{$unset: 'fullDocument.a'}, {$match: {'fullDocument.a.b': 1}}] | Put the $match before",
        "pipeline | {} | no JSON array",
        "topic.mapper | my.Mapper | `topic.namespace.map`",
        "topic.namespace.map | {\"a\": 1} | must be a text",
        "topic.namespace.map | {\"/a\": \"{dp}\"} | {dp} is no variable",
        "change.stream.show.expanded.events | true | set it to false",
        "connection.ssl.truststore | file | KAFKA_OPTS",
        "collection | items | Set `database`",
        "output.format.value | avro | json, bson, schema",
        "output.json.formatter | my.Formatter | DefaultJson",
        "startup.mode | sometimes | copy_existing",
      })
  void refusesWhatItCannotHonor(String key, String value, String instead) {
    assertThatThrownBy(() -> plan(key, value))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key)
        .hasMessageContaining(instead);
  }

  @Test
  void refusesASnapshotWithAnExpressionOnEvents() {
    assertThatThrownBy(() ->
            plan(
                "startup.mode",
                "copy_existing",
                "pipeline",
                "[{\"$match\": {\"$expr\": \"$fullDocument.a\"}}]"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("$expr");
  }

  @Test
  void reportsAllThatIsWrongAtOnce() {
    assertThatThrownBy(() -> plan("collation", "{}", "topic.mapper", "x", "batch.size", "many"))
        .hasMessageContaining("collation")
        .hasMessageContaining("topic.mapper")
        .hasMessageContaining("batch.size")
        .hasMessageNotContaining("secret");
  }

  @Test
  void reportsToTheWorkerWhatDoesNotGoTogether() {
    Map<String, String> config =
        Map.of("connection.uri", "mongodb://a", "pipeline", "[{$set: {a: 1}}]");
    assertThat(new MongoKafkaSourceConnector().validate(config).configValues())
        .filteredOn(value -> !value.errorMessages().isEmpty())
        .singleElement()
        .satisfies(value -> assertThat(value.name()).isEqualTo("pipeline"));
  }

  @Test
  void saysWhichDocumentsDoNotFitASchema() {
    String schema =
        """
        {"type": "record", "name": "x", "fields": [{"name": "n", "type": "int"}]}\
        """;
    RecordFormat format =
        plan(
                "publish.full.document.only",
                "true",
                "output.format.value",
                "schema",
                "output.schema.value",
                schema)
            .format();
    for (String document : List.of("{}", "{n: 'text'}", "{n: NumberDecimal('NaN')}")) {
      Change read =
          new Change.Read(
              new Namespace("shop", "items"),
              RawValue.of(new BsonInt32(1)),
              RawValue.of(BsonDocument.parse(document)),
              Generation.NONE,
              0);
      assertThatThrownBy(() -> format.write(read, record -> {}))
          .isInstanceOf(MillraceException.class)
          .hasMessageContaining("MR-SINK-SCHEMA")
          .hasMessageContaining("shop.items");
    }
  }
}
