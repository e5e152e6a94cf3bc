package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Failure;
import dev.millrace.tap.read.Tables;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.LoggedWarnings;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Which schemas a config without {@code describe_all_fields} gets, from discovery to the run. */
@GuardsData
class TapDefaultsTest extends TapFixture {
  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();
  private MeltanoSelection selection = MeltanoSelection.UNKNOWN;

  private TapConfig config(String key, String more) {
    return new TapConfigReader(
            MAPPER.readTree("{\"%s\": \"%s\"%s}".formatted(key, mongo().uri(), more)))
        .read();
  }

  private TapConfig byDefault() {
    return config("connection_string", "");
  }

  private TapConfig switchedOff() {
    return config("connection_string", ", \"describe_all_fields\": false");
  }

  private JsonNode discover(TapConfig config) {
    return discover(config, () -> {});
  }

  /** Discovers only this test's database, because the server has those of other tests too. */
  private JsonNode discover(TapConfig config, Runnable beforeSample) {
    try (Tables tables = TapFactory.tables(config)) {
      Tables own =
          (Tables)
              Proxy.newProxyInstance(
                  Tables.class.getClassLoader(),
                  new Class<?>[] {Tables.class},
                  (proxy, method, arguments) -> {
                    if (method.getName().equals("sample")) {
                      beforeSample.run();
                    }
                    return method.getName().equals("databases")
                        ? List.of(database)
                        : method.invoke(tables, arguments);
                  });
      JsonNode catalog = MAPPER.readTree(Discovery.catalog(own, config, selection));
      ((ArrayNode) catalog.path("streams"))
          .removeIf(it -> !it.path("tap_stream_id").asString().startsWith(database));
      for (JsonNode stream : catalog.path("streams")) {
        for (JsonNode entry : stream.path("metadata")) {
          boolean isPassword = entry.at("/breadcrumb/1").asString("").equals("password");
          entry
              .withObjectProperty("metadata")
              .put("selected", !isPassword)
              .put("replication-method", "LOG_BASED");
        }
      }
      return catalog;
    }
  }

  private Told runWith(TapConfig config, JsonNode catalog, @Nullable JsonNode state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Tables tables = TapFactory.tables(config)) {
      TapState from = new TapState(state == null ? MAPPER.createObjectNode() : state);
      List<TapStream> streams = new TapCatalog(catalog, config, selection).selected();
      TapFactory.tap(config, tables, from, streams, out, Tap.SessionPolicy.KEPT).run(false);
    }
    return Told.of(out.toString(StandardCharsets.UTF_8));
  }

  /** Discovers at each run, as Meltano does. */
  private Told runWith(TapConfig config, @Nullable JsonNode state) {
    return runWith(config, discover(config), state);
  }

  private static JsonNode fields(Told told, String stream) {
    return told.of("SCHEMA", stream).getLast().at("/schema/properties");
  }

  /** Replaces the schema of a field, as Meltano does. */
  private static JsonNode declaring(JsonNode catalog, String path) {
    catalog.withObject("/streams/0/schema/properties/" + path).removeAll().put("type", "string");
    return catalog;
  }

  private void underMeltano(String select, String metadata) {
    UnaryOperator<String> json = it -> it.replace('`', '"').replace("DB", database);
    selection =
        MeltanoSelection.in(
            Map.of(
                "MELTANO_EXTRACT__SELECT", json.apply(select),
                "MELTANO_EXTRACT__METADATA", json.apply(metadata)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [`DB-*.*`]                     | {`DB-*`: {`replication-method`: `LOG_BASED`}} | 0
          [`DB-a`, `!DB-b.*`]            | {}                                            | 0
          [`DB-a.*`, `!*.*token*`]       | {}                                            | 1
          [`DB-*.*`, `!*-b.password`]    | {}                                            | 1
          [`DB-[ab].name`]               | {}                                            | 2
          [`*.*`]                        | {`DB-a`: {`pin`: {`selected`: false}}}        | 1
          [`*.*`]                        | {`DB-a.pin.selected`: false}                  | 1
          no JSON                        | {}                                            | 2
          """)
  void underMeltanoItReadsOnlyCollectionsWithRulesForFields(
      String select, String metadata, int expected) {
    insert("a", "{_id: 1, name: 'Ada'}");
    insert("b", "{_id: 1}");
    underMeltano(select, metadata);
    AtomicInteger samples = new AtomicInteger();

    JsonNode catalog = discover(byDefault(), samples::incrementAndGet);

    assertThat(samples).hasValue(expected);
    assertThat(catalog.at("/streams/0/schema/properties").propertyNames()).contains("name");
  }

  @Test
  void aFieldThatMeltanoExcludesStaysOutIfItAppearsAfterDiscovery() {
    insert("a", "{_id: 1}");
    underMeltano("[`DB-a.*`, `!DB-a.password`, `!DB-a.profile.ssn`]", "{}");
    JsonNode catalog = discover(byDefault());
    insert("a", "{_id: 2, password: 'private', name: 'Ada'}");

    Told told = runWith(byDefault(), catalog, null);

    assertThat(fields(told, "a").propertyNames()).contains("name").doesNotContain("password");
    assertThat(catalog.at("/streams/0/metadata").findValues("breadcrumb"))
        .extracting(it -> it.toString().replaceAll("\"properties\",|\"", ""))
        .contains("[profile]", "[profile,*]", "[profile,ssn]");
    // Meltano warns of a field whose schema is empty.
    assertThat(catalog.at("/streams/0/schema/properties/password")).hasToString("{}");
  }

  @Test
  void meltanosExclusionsAlsoKeepOutFieldsThatTheCatalogLacks() {
    insert("a", "{_id: 1}");
    insert("b", "{_id: 1, api_token: 'public'}");
    JsonNode cached = discover(byDefault());
    underMeltano("[`DB-*.*`, `!DB-a.*_token`, `!DB-a.*_id`, `!*.*.ssn`, `!DB-[a].pin`]", "{}");
    insert("a", "{_id: {user_id: 7}, reset_token: 'private', pin: 'private', name: 'Ada'}");
    Told first = runWith(byDefault(), cached, null);
    insert(
        "a", "{_id: 3, ssn: 'top', keys: [{api_token: 'private', ssn: 'private', kind: 'rsa'}]}");

    Told second = runWith(byDefault(), cached, first.state());

    assertThat(fields(first, "a").propertyNames())
        .contains("_id", "name")
        .doesNotContain("reset_token", "pin");
    assertThat(first.of("RECORD", "a").toString())
        .contains("user_id", "Ada")
        .doesNotContain("private");
    assertThat(first.of("RECORD", "b").toString()).contains("public");
    assertThat(second.of("RECORD", "a").toString())
        .contains("top", "rsa")
        .doesNotContain("private");
  }

  @Test
  void aConnectionStringGivesAllFieldsButDeselectedOnes() {
    insert("a", "{_id: 1, name: 'Ada', password: 'private', credit: 2.5}");

    Told first = runWith(byDefault(), null);
    insert("a", "{_id: 2, password: 'private'}");
    Told second = runWith(byDefault(), first.state());

    assertThat(second.ids("a")).containsExactly("2");
    for (Told told : List.of(first, second)) {
      assertThat(fields(told, "a").propertyNames())
          .containsExactly("_id", "name", "credit", "_sdc_deleted_at");
      assertThat(told.messages().toString()).doesNotContain("private", "password");
    }
  }

  @Test
  void aFullRefreshAfterAnOddValueHasTheSameColumns() {
    insert("a", "{_id: 2, tags: ['news']}");
    Told first = runWith(byDefault(), null);
    insert("a", "{_id: 1, tags: 'sport'}", "{_id: 3, tags: ['art']}");

    Told second = runWith(byDefault(), first.state());
    Told refresh = runWith(byDefault(), null);

    assertThat(warnings.text()).contains("the field tags arrive as text in the column tags_string");
    assertThat(fields(refresh, "a")).isEqualTo(fields(second, "a"));
    assertThat(refresh.records("a").getFirst())
        .hasToString("{\"_id\":1,\"tags_string\":\"sport\"}");
  }

  @Test
  void aConfigWithHostOrAnEarlierCatalogKeepsPartialSchemas() {
    insert("a", "{_id: 1, name: 'Ada', credit: 2.5}");
    TapConfig withHost = config("host", "");
    JsonNode earlier = discover(switchedOff());

    assertThat(discover(withHost)).isEqualTo(earlier);
    assertThat(fields(runWith(withHost, discover(byDefault()), null), "a").propertyNames())
        .containsExactly("credit");
    assertThat(fields(runWith(byDefault(), earlier, null), "a").propertyNames())
        .containsExactly("credit");
  }

  @Test
  void aFirstSchemaWithoutTheKeyGivesAWarningUnlessTheUserHasChosenIt() {
    insert("a", "{_id: 'x'}");
    TapConfig withHost = config("host", "");
    String warning = database + "-a: a target that creates tables will fail";

    Told chosen = runWith(switchedOff(), null);
    runWith(withHost, chosen.state());
    runWith(withHost, declaring(discover(withHost), "_id"), null);
    runWith(byDefault(), null);
    assertThat(warnings.text()).doesNotContain(warning);

    runWith(withHost, null);
    assertThat(warnings.text()).contains(warning, "describe_all_fields: true");
  }

  @Test
  void discoveryReadsACollectionAgainIfItsQueryIsKilled() {
    insert("a", "{_id: 1, password: 'private'}");
    AtomicBoolean isFirst = new AtomicBoolean(true);

    JsonNode catalog =
        discover(
            byDefault(),
            () -> {
              if (isFirst.getAndSet(false)) {
                throw Failure.transientFailure(
                    "MR-TAP-REPLACED", "the collection was dropped", null);
              }
            });

    assertThat(isFirst).isFalse();
    assertThat(catalog.at("/streams/0/schema/properties/password"))
        .hasToString("{\"properties\":{}}");
  }

  @Test
  void aBookmarkWithoutColumnsKeepsSchemaAndNameButObeysTheSelection() {
    insert("a_b", "{_id: 1}");
    Told earlier = runWith(switchedOff(), null);
    insert("a_b", "{_id: 2, o: {n: 1}, credit: 2.5, password: 'private'}");
    insert("a-b", "{_id: 3}");

    Told next = runWith(byDefault(), earlier.state());

    assertThat(next.records("a_b")).hasToString("[{\"_id\":2,\"o\":{\"n\":1},\"credit\":2.5}]");
    assertThat(fields(next, "a_b"))
        .isEqualTo(fields(runWith(switchedOff(), earlier.state()), "a_b"));
    assertThat(fields(next, "a_b_2").has("_id")).as("a new stream is described").isTrue();
    assertThat(fields(runWith(byDefault(), next.state()), "a_b").has("_id")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "o/properties/city"})
  void declaredTypesKeepTheirSchemaUnlessTheStreamHasColumns(String path) {
    insert("a", "{_id: 1, name: 'Ada', n: 1, o: {city: 'Oslo', zip: 1}}");
    JsonNode declared = declaring(discover(byDefault()), path);
    Told earlier = runWith(switchedOff(), declaring(discover(switchedOff()), path), null);

    assertThat(fields(runWith(byDefault(), declared, null), "a")).isEqualTo(fields(earlier, "a"));

    Told described = runWith(byDefault(), null);
    assertThat(fields(runWith(byDefault(), declared, described.state()), "a"))
        .isEqualTo(fields(described, "a"));
  }
}
