package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigProblem;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Subset;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Config, catalog and state as files have them. */
class TapInputTest {
  private static final TapConfig PLAIN = config("{\"host\": \"h\"}");
  private static final TapConfig IN_NAMES =
      config("{\"host\": \"h\", \"include_schemas_in_destination_stream_name\": true}");

  private static JsonNode json(String text) {
    return new JsonMapper().readTree(text);
  }

  private static TapConfig config(String text) {
    TapConfigReader reader = new TapConfigReader(json(text));
    assertThat(reader.problems()).isEmpty();
    return reader.read();
  }

  private static List<String> keys(List<ConfigProblem> problems) {
    return problems.stream().map(ConfigProblem::key).toList();
  }

  @Test
  void acceptsTheSettingsOfTapMongodb() {
    TapConfig config =
        config(
            """
            {"host": "db1", "port": 27018, "user": "me@here", "password": "p:/?#[]@ %", "database": "admin",
             "replica_set": "rs0", "ssl": "true", "verify_mode": false,
             "include_schemas_in_destination_stream_name": "true", "start_date": "2020-01-01"}
            """);
    assertThat(config.uri().reveal())
        .isEqualTo(
            "mongodb://me%40here:p%3A%2F%3F%23%5B%5D%40%20%25@db1:27018/?authSource=admin&replicaSet=rs0&tls=true&tlsInsecure=true");
    assertThat(config.login()).contains("admin");
    assertThat(config.databaseInNames()).isTrue();
    assertThat(config.describing()).isEqualTo(Describing.AS_TAP_MONGODB);
    assertThat(config.toString()).doesNotContain("p%3A");
    assertThat(config("{\"host\": \"h\", \"port\": \"1\", \"user\": \"\"}").uri().reveal())
        .isEqualTo("mongodb://h:1/");
    assertThat(
            config(
                    "{\"host\": \"h\", \"user\": \"u\", \"password\": \"p\", \"database\": \"d\", \"auth_database\": \"a\"}")
                .uri()
                .reveal())
        .isEqualTo("mongodb://u:p@h:27017/?authSource=a");
  }

  @Test
  void acceptsAConnectionString() {
    for (String key : TapConfigReader.URIS) {
      assertThat(config("{\"%s\": \"mongodb://a,b/?replicaSet=x\"}".formatted(key)).uri().reveal())
          .isEqualTo("mongodb://a,b/?replicaSet=x");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"localhost:27018\" | mongodb://localhost:27018/",
        "\"a:1, b,c:3\" | mongodb://a:1,b:27017,c:3/",
        "[\"a\", \"b:2\"] | mongodb://a:27017,b:2/",
        "\"::1\" | mongodb://[::1]:27017/",
        "\"[::1]:5\" | mongodb://[::1]:5/",
        "\"mongodb://a,b:2/shop?replicaSet=x\" | mongodb://a:27017,b:2/shop?replicaSet=x",
        "\"mongodb+srv://cluster.example.com\" | mongodb+srv://cluster.example.com/",
      })
  void acceptsHostsAsPeopleWriteThem(String host, String uri) {
    assertThat(config("{\"host\": " + host + "}").uri().reveal()).isEqualTo(uri);
  }

  @Test
  void keysAddWhatAUriInHostLacks() {
    String keys = "\"user\": \"u\", \"password\": \"p\", \"replica_set\": \"rs0\", \"ssl\": true";
    assertThat(config("{\"host\": \"mongodb://h/?replicaSet=x\", " + keys + "}").uri().reveal())
        .isEqualTo("mongodb://u:p@h:27017/?replicaSet=x&authSource=admin&tls=true");
    assertThat(config("{\"host\": \"mongodb://a:b@h/\", " + keys + "}").uri().reveal())
        .isEqualTo("mongodb://a:b@h:27017/?replicaSet=rs0&tls=true");
    List<ConfigProblem> problems =
        new TapConfigReader(json("{\"host\": \"mongodb://u:hun/ter2@h\"}")).problems();
    assertThat(keys(problems)).containsExactly("host");
    assertThat(problems.toString()).doesNotContain("hun", "ter2");
    assertThat(keys(new TapConfigReader(json("{\"host\": \"h:99999\"}")).problems()))
        .containsExactly("host");
  }

  @Test
  void aWrongHostIsShownWithoutItsOptions() {
    JsonNode settings = json("{\"host\": \"db/?tlsCertificateKeyFilePassword=hunter2\"}");

    assertThat(new TapConfigReader(settings).problems().toString())
        .contains("db/?")
        .doesNotContain("hunter2");
  }

  @Test
  void reportsAllErrorsAtOnceWithoutSecrets() {
    TapConfigReader reader =
        new TapConfigReader(
            json(
                """
                {"host": "a b", "port": "x", "user": "u", "ssl": "perhaps", "verify_mode": [1],
                 "other": 1, "ost": 2}
                """));
    assertThat(keys(reader.problems()))
        .containsExactlyInAnyOrder("host", "port", "password", "ssl", "verify_mode");
    assertThat(reader.unknown()).containsExactly("ost", "other");
    List<ConfigProblem> problems =
        new TapConfigReader(json("{\"connection_string\": \"mongodb://u:hun/ter2@h\"}")).problems();
    assertThat(keys(problems)).containsExactly("connection_string");
    assertThat(problems.toString()).doesNotContain("hun", "ter2");
  }

  private static TapCatalog catalog(String metadata) {
    return new TapCatalog(
        json(
            """
            {"streams": [{"table_name": "orders", "stream": "orders", "tap_stream_id": "shop-orders",
              "schema": {"type": "object"}, "metadata": [
                {"breadcrumb": ["properties", "x"], "metadata": {"selected": true}},
                {"breadcrumb": [], "metadata": {"database-name": "shop", "selected": true, %s}}]}]}
            """
                .formatted(metadata)),
        IN_NAMES);
  }

  @Test
  void readsOnlySelectedStreams() {
    TapCatalog catalog =
        catalog(
            "\"replication-method\": \"INCREMENTAL\", \"replication-key\": \"at\", \"tap-mongodb.projection\": \"{\\\"a\\\": true, \\\"_id\\\": 1}\"");
    assertThat(catalog.problems()).isEmpty();
    TapStream stream = catalog.selected().getFirst();
    assertThat(stream.id()).isEqualTo("shop-orders");
    assertThat(stream.name()).isEqualTo("shop_orders");
    assertThat(stream.namespace()).hasToString("shop.orders");
    assertThat(stream.method()).isEqualTo(TapStream.Method.INCREMENTAL);
    assertThat(stream.replicationKey()).contains("at");
    assertThat(stream.subset().projection()).isEqualTo(BsonDocument.parse("{a: true}"));
    assertThat(catalog("\"selected\": false").selected()).isEmpty();
  }

  private static TapStream withFields(String metadata, String fields) {
    TapCatalog catalog =
        new TapCatalog(
            json(
                """
                {"streams": [{"table_name": "a", "tap_stream_id": "x-a", "metadata": [
                    {"breadcrumb": [], "metadata": {"database-name": "x", "selected": true, %s}}, %s]}]}
                """
                    .formatted(metadata, fields)),
            PLAIN);
    assertThat(catalog.problems()).isEmpty();
    return catalog.selected().getFirst();
  }

  private static String field(String path, String metadata) {
    return "{\"breadcrumb\": [\"properties\", " + path + "], \"metadata\": {" + metadata + "}}";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"selected\": false | {f: 0}",
        "\"selected\": false, \"inclusion\": \"available\" | {f: 0}",
        "\"selected\": false, \"inclusion\": \"automatic\" | {}",
        "\"selected\": true, \"inclusion\": \"unsupported\" | {f: 0}",
        "\"selected-by-default\": false | {f: 0}",
        "\"selected-by-default\": false, \"selected\": true | {}",
        "\"selected\": null | {}",
      })
  void leavesOutFieldsAsTheSpecificationOfSingerSays(String metadata, String projection) {
    TapStream stream =
        withFields("\"replication-method\": \"FULL_TABLE\"", field("\"f\"", metadata));
    assertThat(stream.subset().projection()).isEqualTo(BsonDocument.parse(projection));
    assertThat(stream.delivers("f")).isEqualTo(projection.equals("{}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"b\": 0} | {b: 0, a.x: 0} | []",
        "{\"a\": 0} | {a: 0} | []",
        "{\"a.x.y\": 0} | {a.x: 0} | []",
        "{\"b\": 1} | {b: 1} | []",
        "{\"a.x\": 1, \"b\": 1} | {b: 1} | []",
        "{\"a.x\": 1} | {_id: 1} | []",
        "{\"a\": 1} | {a: 1} | [[a, x]]",
      })
  void combinesDeselectedFieldsWithAProjectionWrittenAsAnObject(
      String given, String projection, String omitted) {
    TapStream stream =
        withFields(
            "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": " + given,
            field("\"a\", \"items\", \"properties\", \"x\"", "\"selected\": false"));
    assertThat(stream.subset().projection())
        .isEqualTo(BsonDocument.parse(projection.replaceAll("([\\w.]+):", "'$1':")));
    assertThat(stream.fields().omitted()).hasToString(omitted);
  }

  @Test
  void aListOfSelectedFieldsAppliesWithinACopyOfTheDocument() {
    TapStream stream =
        withFields(
            "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb-projection\": {\"document\": \"$$ROOT\"}",
            field("\"name\"", "\"selected\": true") + "," + field("\"*\"", "\"selected\": false"));
    RawValue read =
        RawValue.of(BsonDocument.parse("{_id: 1, document: {_id: 1, name: 'a', ssn: 'b'}}"));

    assertThat(FieldRemover.without(stream.fields(), read).toDocument())
        .isEqualTo(BsonDocument.parse("{_id: 1, document: {_id: 1, name: 'a'}}"));
  }

  @Test
  void deliversKeysEvenIfTheyAreDeselected() {
    TapStream stream =
        withFields(
            "\"replication-method\": \"INCREMENTAL\", \"replication-key\": \"at\"",
            field("\"_id\"", "\"selected\": false") + "," + field("\"at\"", "\"selected\": false"));
    assertThat(stream.subset()).isEqualTo(Subset.ALL);
  }

  @ParameterizedTest
  @CsvSource({"''", "'\"\"'", "{}"})
  void acceptsTheEmptyProjectionsOfTapMongodb(String text) {
    TapCatalog catalog =
        catalog(
            "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": "
                + new JsonMapper().writeValueAsString(text));
    assertThat(catalog.problems()).isEmpty();
    assertThat(catalog.selected().getFirst().subset()).isEqualTo(Subset.ALL);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"x\": 1 | replication-method",
        "\"replication-method\": \"OPLOG\" | replication-method",
        "\"replication-method\": \"INCREMENTAL\" | replication-key",
        "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": \"nonsense\" | projection",
        "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": \"{_id: 0}\" | projection",
        "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": \"{a: 1, b: 0}\" | projection",
        "\"replication-method\": \"FULL_TABLE\", \"tap-mongodb.projection\": \"{_id: {$toString: 1}}\" | projection",
        "\"replication-method\": \"FULL_TABLE\", \"database-name\": \"\" | database-name",
        "\"replication-method\": \"FULL_TABLE\", \"database-name\": \"a.b\" | database-name"
      })
  void reportsInvalidStreamMetadata(String metadata, String key) {
    TapCatalog catalog = catalog(metadata);
    assertThat(keys(catalog.problems())).hasSize(1).first().asString().contains(key);
    assertThat(catalog.selected()).isEmpty();
  }

  @Test
  void requiresACatalogWithUniqueStreamNames() {
    assertThat(keys(new TapCatalog(json("{}"), PLAIN).problems())).containsExactly("streams");
    String one =
        "{\"table_name\": \"a\", \"tap_stream_id\": \"%s-a\", \"metadata\": [{\"breadcrumb\": [], \"metadata\": {\"database-name\": \"%s\", \"selected\": true, \"replication-method\": \"FULL_TABLE\"}}]}";
    JsonNode two =
        json("{\"streams\": [" + one.formatted("x", "x") + "," + one.formatted("y", "y") + "]}");
    assertThat(keys(new TapCatalog(two, PLAIN).problems())).containsExactly("streams[1].stream");
    assertThat(new TapCatalog(two, IN_NAMES).problems()).isEmpty();
  }

  @Test
  void stateKeepsUnknownFields() {
    String text =
        "{\"bookmarks\": {\"x-y\": {\"version\": 5, \"extra\": [1]}}, \"other\": {\"a\": 1}, \"currently_syncing\": \"x-y\"}";
    TapState state = new TapState(json(text));
    assertThat(json(state.toString())).isEqualTo(json(text));
    TapState wrapped = new TapState(json("{\"type\": \"STATE\", \"value\": " + text + "}"));
    assertThat(json(wrapped.toString())).isEqualTo(json(text));
    assertThat(keys(TapState.problems(json("{\"bookmarks\": {\"x-y\": 1}}"))))
        .containsExactly("bookmarks.x-y");
    assertThat(keys(TapState.problems(json("[]")))).containsExactly("state");
    assertThat(keys(TapState.problems(json("{\"bookmarks\": [1]}")))).containsExactly("bookmarks");
    assertThat(
            keys(
                TapState.problems(
                    json(
                        """
                        {"bookmarks": {"x-y": {"version": 9223372036854775808, "oplog_ts_time": "5", "oplog_ts_inc": [1],
                          "last_id_fetched": {"a": 1}, "max_id_value": 5, "replication_key_value": null}}}
                        """))))
        .containsExactly(
            "bookmarks.x-y.version",
            "bookmarks.x-y.oplog_ts_time",
            "bookmarks.x-y.oplog_ts_inc",
            "bookmarks.x-y.last_id_fetched");
    assertThat(TapState.problems(json("{}"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s",
        "{\"type\": \"STATE\", \"value\": %s}",
        "{\"value\": %s}",
        "{\"singer_state\": %s}",
        "{\"completed\": {\"singer_state\": %s}, \"partial_state\": {}}",
        "{\"completed\": {}, \"partial\": {\"singer_state\": %s}}",
        "{\"completed\": {\"singer_state\": {\"bookmarks\": {\"x-y\": {\"version\": 4}}}}, \"partial\": {\"singer_state\": %s}}",
      })
  void readsStatesAsOrchestratorsWrapThem(String wrapped) {
    String text = "{\"bookmarks\": {\"x-y\": {\"version\": 5}}, \"currently_syncing\": null}";
    JsonNode state = json(wrapped.formatted(text));
    assertThat(TapState.problems(state)).isEmpty();
    assertThat(json(new TapState(state).toString())).isEqualTo(json(text));
  }

  @Test
  void aPartialStateReplacesBookmarkByBookmark() {
    String state =
        """
        {"completed": {"singer_state": {"bookmarks": {"a": {"version": 1}, "b": {"version": 1}}}},
         "partial": {"singer_state": {"bookmarks": {"b": {"version": 2}}}}}
        """;
    assertThat(json(new TapState(json(state)).toString()))
        .isEqualTo(json("{\"bookmarks\": {\"a\": {\"version\": 1}, \"b\": {\"version\": 2}}}"));
  }

  /** Or everything would be read again without a word. */
  @Test
  void refusesAStateWithoutBookmarks() {
    assertThat(keys(TapState.problems(json("{\"something\": {\"else\": 1}}"))))
        .containsExactly("bookmarks");
    assertThat(TapState.problems(json("{\"singer_state\": {}}"))).isEmpty();
  }

  @Test
  void interruptedStreamComesFirstThenNewStreams() {
    List<TapStream> streams =
        List.of("a", "b", "c", "d").stream().map(TapInputTest::stream).toList();
    TapState state =
        new TapState(
            json(
                "{\"bookmarks\": {\"db-a\": {\"version\": 1}, \"db-c\": {\"version\": 1}}, \"currently_syncing\": \"db-c\"}"));
    assertThat(state.inOrder(streams).stream().map(TapStream::name))
        .containsExactly("c", "b", "d", "a");
  }

  @Test
  void ignoresAResumeTokenThatDoesNotMatchItsTime() {
    TapStream stream = stream("a");
    TapState state =
        new TapState(
            json(
                "{\"bookmarks\": {\"db-a\": {\"oplog_ts_time\": 7, \"oplog_ts_inc\": 2, \"resume_token\": {\"_data\": \"8200000007000000012B0229296E04\"}}}}"));
    assertThat(state.place(stream).orElseThrow().token()).isNull();
    assertThat(state.place(stream).orElseThrow().time()).isEqualTo((7L << 32) + 2);
  }

  private static TapStream stream(String name) {
    return new TapStream(
        "db-" + name,
        new Namespace("db", name),
        name,
        TapStream.Method.FULL_TABLE,
        Optional.empty(),
        Subset.ALL,
        TapFixture.fields(false));
  }

  @Test
  void refusesAStateOfANewerFormat() {
    assertThatThrownBy(() -> new TapState(json("{\"format\": 2, \"bookmarks\": {}}")))
        .hasMessageContaining("MR-STATE-NEWER");
  }
}
