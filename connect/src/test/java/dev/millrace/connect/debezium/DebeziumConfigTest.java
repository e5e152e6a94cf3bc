package dev.millrace.connect.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.lab.OtherConnector;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.Scope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebeziumConfigTest {
  private static CapturePlan plan(String... pairs) {
    Map<String, String> config = new HashMap<>();
    config.put("mongodb.connection.string", "mongodb://a:1,b:2/?replicaSet=x");
    config.put("topic.prefix", "server");
    for (int i = 0; i < pairs.length; i += 2) {
      config.put(pairs[i], pairs[i + 1]);
    }
    return DebeziumConfig.of(config);
  }

  @Test
  void knowsEveryKeyOfTheOtherConnector() {
    assertThat(OtherConnector.debeziumKeys())
        .isNotEmpty()
        .filteredOn(key -> !DebeziumConfig.knows(key))
        .isEmpty();
  }

  @Test
  void readsOldOffsets() {
    CapturePlan.Predecessor predecessor = plan().predecessor().orElseThrow();
    assertThat(predecessor.partition()).isEqualTo(Map.of("server_id", "server"));
    String token = "826B283D13000000022B0229296E04";
    assertThat(predecessor.position(Map.of("resume_token", token))).contains(Position.of(token));
    assertThat(predecessor.position(Map.of("sec", 0x6B283D13, "ord", 2)))
        .contains(Position.of(token));
    assertThat(predecessor.position(Map.of("resume_token", token, "initsync", true))).isEmpty();
  }

  @Test
  void putsTheLoginIntoTheConnectionString() {
    assertThat(
            plan(
                    "mongodb.user",
                    "me@home",
                    "mongodb.password",
                    "a/b c",
                    "mongodb.ssl.enabled",
                    "true")
                .source()
                .uri())
        .isEqualTo("mongodb://me%40home:a%2Fb%20c@a:1,b:2/?replicaSet=x&authSource=admin&tls=true");
    assertThat(
            plan("mongodb.connection.string", "mongodb://a:1", "mongodb.connect.timeout.ms", "500")
                .source()
                .uri())
        .isEqualTo("mongodb://a:1/?connectTimeoutMS=500");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "shop.items ; shop.items",
        "shop\\.items,shop[.]o.* ; shop.items shop.o*",
        "shop.(items|orders) ; shop.items shop.orders",
        "shop\\..* ; shop.*",
        "shop.* ; shop*.*",
        ".*items ; *.*items",
      })
  void translatesRegularExpressions(String list, String names) {
    assertThat(
            String.join(
                " ",
                plan("collection.include.list", list)
                    .patternReading()
                    .orElseThrow()
                    .source()
                    .scope()
                    .patterns()))
        .isEqualTo(names);
  }

  @Test
  void translatesDatabases() {
    assertThat(
            plan("database.include.list", "a,b.*")
                .patternReading()
                .orElseThrow()
                .source()
                .scope()
                .patterns())
        .containsExactly("a.*", "b*.*");
    assertThat(
            plan("database.include.list", "a", "collection.include.list", "a.x,b.y")
                .patternReading()
                .orElseThrow()
                .source()
                .scope()
                .patterns())
        .containsExactly("a.x");
    assertThat(
            plan("database.exclude.list", "a", "collection.exclude.list", "b.y")
                .patternReading()
                .orElseThrow()
                .source()
                .scope()
                .removed())
        .containsExactlyInAnyOrder("a.*", "b.y");
    assertThat(
            plan(
                    "capture.scope",
                    "database",
                    "capture.target",
                    "a",
                    "collection.exclude.list",
                    "a.x,b.y,.*[.]z")
                .patternReading()
                .orElseThrow()
                .source()
                .scope())
        .isEqualTo(new Scope("a", List.of("*"), Set.of(), Set.of("x", "z", "*.z")));
  }

  @Test
  void translatesCaptureModes() {
    assertThat(plan().source().fullDocument()).isEqualTo(FullDocument.LOOKUP);
    assertThat(plan("capture.mode", "change_streams").source().fullDocument())
        .isEqualTo(FullDocument.DELTA);
    assertThat(plan("capture.mode", "change_streams_with_pre_image").source().preImage())
        .isEqualTo(PreImage.WHEN_AVAILABLE);
  }

  @Test
  void hasDebeziumsTopicForHeartbeats() {
    assertThat(plan("heartbeat.interval.ms", "500").heartbeat().asText())
        .isEqualTo(new CapturePlan.Heartbeat("__debezium-heartbeat.server", 500, Map.of()));
  }

  /** Each message says what to do. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "snapshot.mode | always | initial",
        "collection.include.list | shop.[ab | no regular expression",
        "collection.include.list | items | database.collection",
        "cursor.pipeline | [{$set: {a: 1}}] | $project and $unset",
        "cursor.pipeline | [{$project: {a: '$b'}}] | `field.renames`",
        "provide.transaction.metadata | true | source.lsid",
        "topic.naming.strategy | my.Strategy | RegexRouter",
        "mongodb.ssl.truststore | file | KAFKA_OPTS",
        "field.exclude.list | shop.items | database.collection.field",
        "field.renames | shop.items.a | field:newName",
        "field.renames | shop.items:b | database.collection.field",
        "cursor.oversize.handling.mode | skip | split",
      })
  void refusesWhatItCannotHonor(String key, String value, String instead) {
    assertThatThrownBy(() -> plan(key, value))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key)
        .hasMessageContaining(instead);
  }

  @Test
  void namesAKeyThatIsMissing() {
    assertThatThrownBy(() -> DebeziumConfig.of(Map.of()))
        .hasMessageContaining("topic.prefix")
        .hasMessageContaining("mongodb.connection.string");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "collection.exclude.list ; shop.Users ; shop.orders shop.orders_old crm.users",
        "collection.include.list ; shop.orders* ; shop.orders",
        "collection.include.list ; shop.users|CRM.users ; shop.users crm.users",
        "collection.include.list ; \\w{2\\,3}\\.users , shop.orders ; shop.orders crm.users",
        "collection.include.list ; shop.(?!orders).* ; shop.users",
        "collection.include.list ; *.users ; shop.users crm.users",
        "database.include.list ; C[a-r]m,sho ; crm.users",
        "database.exclude.list ; SHOP ; crm.users",
      })
  void listsAreRegularExpressionsThatIgnoreCase(String key, String list, String selected) {
    Scope scope = plan(key, list).source().scope();
    assertThat(
            Stream.of("shop.users", "shop.orders", "shop.orders_old", "crm.users")
                .map(Namespace::parse))
        .filteredOn(it -> scope.includes(it) && scope.includesDatabase(it.database()))
        .map(Namespace::toString)
        .containsExactly(selected.split(" "));
  }

  @Test
  void literalListsIgnoreCaseToo() {
    Scope scope =
        plan("filters.match.mode", "literal", "collection.exclude.list", "shop.A.b")
            .source()
            .scope();
    assertThat(scope.includes(Namespace.parse("shop.a.b"))).isFalse();
    assertThat(scope.includes(Namespace.parse("shop.a_b"))).isTrue();
  }

  @Test
  void aListIsReadOrRefusedUnderItsKey() {
    Random random = new Random(1);
    String alphabet = "ab.,*\\()[]{}|^$ ";
    for (int round = 0; round < 2_000; round++) {
      StringBuilder list = new StringBuilder();
      random
          .ints(1 + random.nextInt(8), 0, alphabet.length())
          .forEach(at -> list.append(alphabet.charAt(at)));
      try {
        assertThat(
                plan("collection.include.list", list.toString())
                    .source()
                    .scope()
                    .includes(new Namespace("admin", "a")))
            .isFalse();
      } catch (ConfigException refusal) {
        assertThat(refusal).hasMessageContaining("collection.include.list");
      }
    }
  }

  @Test
  void theStartTimeAppliesOnlyWithoutASnapshot() {
    assertThat(plan("capture.start.op.time", "7").first()).isEqualTo(new StartFrom.Now());
    assertThat(plan("capture.start.op.time", "7", "snapshot.mode", "no_data").first())
        .isEqualTo(new StartFrom.At(new BsonTimestamp(7)));
  }
}
