package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigProblem;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class OtherTapsTest {
  private static JsonNode json(String relaxed) {
    return JsonMapper.shared().readTree(BsonDocument.parse(relaxed).toJson());
  }

  private static TapCatalog catalog(String entry, String metadata) {
    return new TapCatalog(
        json(
            "{streams: [{tap_stream_id: 'staff-a', table_name: 'a', %s, metadata: [{breadcrumb: [], metadata: {selected: true, 'replication-method': 'FULL_TABLE', %s}}]}]}"
                .formatted(entry, metadata)),
        new TapConfigReader(json("{host: 'h'}")).read());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stream_maps: {users: {email: null}}",
        "flattening_enabled: true",
        "mongo: {password: 's3cret'}",
        "database_excludes: ['staff']",
        "strategy: 'envelope'",
        "strategy: 'infer'",
        "prefix: 'a'",
        "operation_types: ['insert']",
        "srv: 'true'",
        "start_date: '2024-01-01', mongodb_connection_string: 'mongodb://h'"
      })
  void refusesAKeyThatWouldGiveOtherData(String keys) {
    List<ConfigProblem> problems =
        new TapConfigReader(json("{host: 'h', %s}".formatted(keys))).problems();

    assertThat(problems)
        .extracting(ConfigProblem::key)
        .containsExactly(keys.substring(0, keys.indexOf(':')));
    assertThat(problems.toString()).contains("instead").doesNotContain("s3cret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "infer_schema_max_docs: 2000, mongo_file_location: '', strategy: 'raw', stream_prefix: ''",
        "add_record_metadata: false, datetime_conversion: 'datetime', filter_collections: [], operation_types: ['create', 'delete', 'insert', 'replace', 'update'], prefix: ''",
        "srv: 'false', await_time_ms: 1000, stream_maps: {}, batch_config: null",
        "database: 'admin', start_date: '2024-01-01', anything: 1"
      })
  void acceptsDefaultsAndUnknownKeys(String keys) {
    assertThat(new TapConfigReader(json("{host: 'h', %s}".formatted(keys))).problems()).isEmpty();
  }

  @Test
  void namesTheTapOfACatalog() {
    String database = "'database-name': 'staff'";
    String wrapped =
        "schema: {properties: {document: {type: ['object', 'array', 'string', 'null']}}}";

    assertThat(catalog(wrapped, database).problems().toString()).contains("PipelineWise");
    assertThat(catalog("database_name: 'staff'", "a: 1").problems().toString()).contains("z3z1ma");
    assertThat(
            catalog(
                    "schema: {properties: {document: {}, object_id: {}, replication_key: {}}}",
                    "a: 1")
                .problems()
                .toString())
        .contains("MeltanoLabs");
    assertThat(
            catalog(
                    "database_name: 'staff', schema: {properties: {document: {type: 'object'}}}",
                    database)
                .problems())
        .isEmpty();
    assertThat(
            catalog(wrapped, database + ", 'tap-mongodb.projection': {document: '$$ROOT'}")
                .problems())
        .isEmpty();
  }

  @Test
  void discoversNoDatabaseBesidesThatOfMeltanoLabs() {
    JsonNode config = json("{database: 'shop', mongodb_connection_string: 'mongodb://h'}");

    assertThat(OtherTaps.inDiscovery(config, () -> List.of("shop", "staff"))).isPresent();
    assertThat(OtherTaps.inDiscovery(config, () -> List.of("shop"))).isEmpty();
  }

  @Test
  void beginsNoStreamOutsideTheDatabaseOfPipelineWise() {
    JsonNode config = json("{database: 'shop', auth_database: 'admin'}");
    List<TapStream> streams = catalog("a: 1", "'database-name': 'staff'").selected();

    assertThat(OtherTaps.inSelection(config, streams, Set.of(), new TapState(json("{}"))))
        .isPresent();
    assertThat(
            OtherTaps.inSelection(
                config,
                streams,
                Set.of(),
                new TapState(json("{bookmarks: {'staff-a': {version: 1}}}"))))
        .isEmpty();
    assertThat(
            OtherTaps.inSelection(
                json("{database: 'shop'}"), streams, Set.of(), new TapState(json("{}"))))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a: 1                             | shop.orders hr.pay    | shop.log hr.log | true
          a: 1                             | shop.orders hr.log    | shop.log        | true
          a: 1                             | shop.orders eu.orders | shop.log hr.pay | true
          a: 1                             | shop.orders hr.pay    | shop.log hr.cv  | false
          a: 1                             | shop.orders eu.orders | us.orders       | false
          a: 1                             | hr.pay                | shop.orders     | false
          connection_string: "mongodb://h" | shop.orders hr.pay    | shop.log hr.log | false
          """)
  void refusesAnotherDatabaseOnlyIfASelectionOfPipelineWiseCanExplainIt(
      String key, String selected, String unselected, boolean isRefused) {
    JsonNode config =
        json("{database: 'shop', auth_database: 'admin', host: 'h', %s}".formatted(key));
    String entries =
        Stream.of((selected + " " + unselected).split(" "))
            .map(it ->
                "{tap_stream_id: '%1$s', stream: '%1$s', table_name: '%2$s', metadata: [{breadcrumb: [], metadata: {'database-name': '%3$s', selected: %4$s, 'replication-method': 'FULL_TABLE'}}]}"
                    .formatted(it, it.split("\\.")[1], it.split("\\.")[0], selected.contains(it)))
            .collect(Collectors.joining(", "));
    TapCatalog catalog =
        new TapCatalog(
            json("{streams: [%s]}".formatted(entries)), new TapConfigReader(config).read());

    assertThat(
            OtherTaps.inSelection(
                    config, catalog.selected(), catalog.unselected(), new TapState(json("{}")))
                .isPresent())
        .isEqualTo(isRefused);
  }

  @ParameterizedTest
  @ValueSource(strings = {"token: {_data: '82'}", "replication_key: 'n'"})
  void refusesAnotherStateUntilMillraceHasWrittenToIt(String bookmark) {
    assertThat(TapState.problems(json("{bookmarks: {a: {%s}}}".formatted(bookmark)))).hasSize(1);
    assertThat(
            TapState.problems(
                json("{bookmarks: {a: {%s}, b: {stream_name: 'b'}}}".formatted(bookmark))))
        .isEmpty();
  }
}
