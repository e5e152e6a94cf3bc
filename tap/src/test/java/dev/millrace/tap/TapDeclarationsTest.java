package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.tap.read.Tables;
import dev.millrace.testing.GuardsData;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the user writes into the catalog: a schema, a projection, or a name. */
@GuardsData
class TapDeclarationsTest extends TapFixture {
  private static JsonNode json(String relaxed) {
    return MAPPER.readTree(BsonDocument.parse(relaxed).toJson());
  }

  /** Returns a LOG_BASED stream in which the field {@code secret} is deselected. */
  private TapStream declared(
      String collection, boolean describesAll, String schema, String projection) {
    TapCatalog catalog =
        new TapCatalog(
            json(
                """
                {streams: [{tap_stream_id: '%s', table_name: '%<s', schema: %s, metadata: [
                  {breadcrumb: ['properties', 'secret'], metadata: {selected: false}},
                  {breadcrumb: [], metadata: {selected: true, 'database-name': '%s',
                    'replication-method': 'LOG_BASED', 'tap-mongodb.projection': %s}}]}]}
                """
                    .formatted(collection, schema, database, projection)),
            new TapConfig(
                config().uri(),
                Optional.empty(),
                false,
                describesAll ? Describing.ALWAYS : Describing.NEVER,
                Secondaries.NONE));
    assertThat(catalog.problems()).isEmpty();
    return catalog.selected().getFirst();
  }

  @Test
  void theSchemaHasDeclaredAndFoundFieldsButNoDeselectedOnes() {
    insert("a", "{_id: 1, n: 1.5, found: 2.5, secret: 'x'}");
    TapStream stream =
        declared(
            "a",
            false,
            "{required: ['_id', 'secret'], properties: {n: {type: 'number'}, secret: {type: 'string'}}}",
            "{}");

    assertThat(run(null, stream).of("SCHEMA", "a").getLast().path("schema"))
        .isEqualTo(
            json(
                "{type: 'object', required: ['_id'], properties: {n: {type: 'number'}, found: {anyOf: [{type: 'number'}, {}]}}}"));
  }

  /** Returns what a loader chooses each column by, in every schema of the run. */
  private static List<Map<String, String>> columns(Told run) {
    return run.of("SCHEMA", "a").stream()
        .map(message -> {
          Map<String, String> columns = new TreeMap<>();
          message
              .at("/schema/properties")
              .forEachEntry((name, field) -> {
                JsonNode first = field.has("anyOf") ? field.at("/anyOf/0") : field;
                columns.put(name, first.path("type").asString() + (first.has("items") ? "[]" : ""));
              });
          return columns;
        })
        .toList();
  }

  @Test
  void aFoundFieldKeepsItsColumnInEverySchemaOfLaterRuns() {
    insert(
        "a",
        "{_id: 1, balance: 0, plan: {price: 10}, secret: 1.5, plain: 'x', none: []}",
        "{_id: 2, balance: 12.5, until: {$date: 5}, plan: {price: 9.9}, tags: ['a'], prices: [1.5]}");
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");
    Map<String, String> expected =
        Map.of(
            "_id", "integer",
            "balance", "number",
            "until", "string",
            "plan", "object",
            "tags", "array",
            "prices", "array[]");

    Told first = run(null, stream);
    collection("a")
        .replaceOne(
            Filters.eq("_id", 2),
            BsonDocument.parse("{balance: 0, until: null, plan: {}, tags: [0.5], prices: [1]}"));
    Told second = run(first.state(), stream);

    assertThat(columns(first)).containsOnly(expected);
    assertThat(second.ids("a")).containsExactly("2");
    assertThat(columns(second)).containsOnly(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{$date: 5}", "9.5", "[{a: 1.5}]"})
  void aFoundFieldIsNotInTheSchemaOfAnOlderValueThatItsColumnCannotHold(String newer) {
    insert("a", "{_id: 1, x: 'n/a'}", "{_id: 2}", "{_id: 3, x: %s}".formatted(newer));
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");

    Told first = run(null, stream);
    collection("a").updateOne(Filters.eq("_id", 1), Updates.set("name", "edited"));
    Told second = run(first.state(), stream);
    collection("a").updateOne(Filters.eq("_id", 3), Updates.unset("x"));
    Told third = run(second.state(), stream);

    assertThat(first.types())
        .filteredOn(it -> it.equals("SCHEMA") || it.equals("RECORD"))
        .startsWith("SCHEMA", "SCHEMA", "RECORD", "SCHEMA", "RECORD", "SCHEMA", "RECORD");
    assertThat(columns(first)).map(it -> it.containsKey("x")).startsWith(true, false, true);
    assertThat(first.of("RECORD", "a").getFirst().at("/record/x").asString()).isEqualTo("n/a");
    assertThat(columns(second)).map(it -> it.containsKey("x")).containsExactly(true, false);
    assertThat(columns(third)).map(it -> it.containsKey("x")).containsOnly(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{$set: {x: null}}", "{$unset: {x: 1}}", "{$set: {x: 7}}"})
  void aValueOfAnotherTypeLeavesTheColumnOfOtherDocumentsCurrent(String update) {
    insert("a", "{_id: 1, x: ''}", "{_id: 2, x: 9.5}");
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");
    Told first = run(null, stream);
    collection("a").updateOne(Filters.eq("_id", 1), Updates.set("name", "edited"));
    collection("a").updateOne(Filters.eq("_id", 2), BsonDocument.parse(update));

    Told second = run(first.state(), stream);

    assertThat(columns(second)).map(it -> it.containsKey("x")).containsExactly(true, false, true);
  }

  @Test
  void alternatingTypesCostFewSchemas() {
    insert("a", "{_id: -2, x: 9.5}");
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");
    Told first = run(null, stream);
    insert(
        "a",
        IntStream.range(0, 400)
            .mapToObj(id -> "{_id: %d, x: %s}".formatted(id, id % 2 == 0 ? "7" : "''"))
            .toArray(String[]::new));
    insert("a", "{_id: -1, x: 8.5}");

    Told second = run(first.state(), stream);

    assertThat(columns(second))
        .map(it -> it.containsKey("x"))
        .hasSizeLessThan(50)
        .endsWith(false, true);
  }

  @Test
  void aFieldThatAppearsLaterIsDescribedBeforeItsFirstRecordAndFromThenOn() {
    insert("a", "{_id: 1}");
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");
    Told first = run(null, stream);
    insert("a", "{_id: 2, tags: ['a']}");
    collection("a").deleteOne(Filters.eq("_id", 1));
    Told second = run(first.state(), stream);
    insert("a", "{_id: 1}");

    assertThat(second.types()).containsSequence("SCHEMA", "RECORD", "SCHEMA", "RECORD");
    assertThat(columns(run(second.state(), stream)))
        .containsOnly(Map.of("_id", "integer", "tags", "array", "_sdc_deleted_at", "string"));
  }

  @Test
  void aStateWithoutFoundFieldsGetsThemFromASample() {
    insert("a", "{_id: 1, balance: 1.5}", "{_id: 2, balance: 2.5}");
    TapStream stream = declared("a", false, "{properties: {_id: {type: 'integer'}}}", "{}");
    JsonNode state = run(null, stream).state();
    // Release 1.2.0 has written the same bookmark without these keys.
    ObjectNode bookmark = (ObjectNode) state.at("/bookmarks/a");
    bookmark.remove("found_fields");
    bookmark.withObjectProperty("valid_keys").remove("found_fields");
    collection("a").updateOne(Filters.eq("_id", 1), Updates.set("balance", 0));

    Told next = run(state, stream);

    assertThat(next.ids("a")).containsExactly("1");
    assertThat(columns(next)).containsOnly(Map.of("_id", "integer", "balance", "number"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeclaredNumberHoldsAgainstNanAndInfinity(boolean describesAll) {
    String values =
        "n: NaN, strict: {$numberDecimal: '-Infinity'}, o: {list: [1, Infinity]}, free: NaN";
    String delivered = "n: null, o: {list: [1, null]}, free: 'NaN'";
    insert("a", "{_id: 1, %s}".formatted(values));
    TapStream stream =
        declared(
            "a",
            describesAll,
            """
            {properties: {n: {type: ['number', 'null']}, strict: {type: 'integer'},
              o: {type: 'object', properties: {list: {items: {anyOf: [{type: 'number'}, {type: 'null'}]}}}}}}
            """,
            "{}");

    Told first = run(null, stream);
    insert("a", "{_id: 2, %s}".formatted(values));
    Told second = run(first.state(), stream);

    assertThat(first.records("a")).containsOnly(json("{_id: 1, %s}".formatted(delivered)));
    assertThat(second.records("a")).containsExactly(json("{_id: 2, %s}".formatted(delivered)));
    assertThat(second.of("SCHEMA", "a").getLast().at("/schema/properties/n").toString())
        .contains("number")
        .doesNotContain("string");
  }

  @Test
  void eachCollectionOfOneChangeStreamKeepsItsOwnProjection() {
    TapStream[] streams = {
      declared("a", false, "{}", "{x: 0}"),
      declared("ab", false, "{}", "{x: 1}"),
      declared("a*", false, "{}", "{}"),
      declared("c", false, "{}", "{y: {$slice: -1}}"),
      declared("d", false, "{}", "{all: '$$ROOT'}")
    };
    Told first = run(null, streams);
    for (TapStream stream : streams) {
      insert(stream.id(), "{_id: 1, x: 1, y: [1, 2], secret: 1}");
      collection(stream.id()).updateOne(Filters.eq("_id", 1), Updates.set("secret", 2));
    }

    Told second = run(first.state(), streams);

    assertThat(second.records("a")).containsOnly(json("{_id: 1, y: [1, 2]}"));
    assertThat(second.records("ab")).containsOnly(json("{_id: 1, x: 1}"));
    assertThat(second.records("a*")).containsOnly(json("{_id: 1, x: 1, y: [1, 2]}"));
    assertThat(second.records("c")).containsOnly(json("{_id: 1, x: 1, y: [2]}"));
    assertThat(second.records("d")).containsOnly(json("{_id: 1, all: {_id: 1, x: 1, y: [1, 2]}}"));
  }

  @Test
  void refusesAnInvalidExpressionBeforeTheFirstMessage() {
    insert("a", "{_id: 1}");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Tables tables = TapFactory.tables(config())) {
      Tap tap =
          tap(
              tables,
              new TapState(json("{}")),
              out,
              Tap.SessionPolicy.KEPT,
              declared("a", false, "{}", "{}"),
              declared("b", false, "{}", "{x: {$nonsense: 1}}"));

      assertThatThrownBy(() -> tap.run(false))
          .hasMessageContainingAll("MR-TAP-REFUSED", "$nonsense");
    }
    assertThat(out.size()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"INCREMENTAL", "LOG_BASED"})
  void aStreamWithANewNameGetsAllDocuments(TapStream.Method method) {
    insert("a", "{_id: 1}", "{_id: 2}");
    TapStream stream = stream("a", method, "_id", Subset.ALL);

    Told renamed = run(run(null, stream).state(), stream.called("b"));

    assertThat(renamed.ids("b")).containsExactly("1", "2");
    assertThat(run(renamed.state(), stream.called("b")).ids("b")).doesNotContain("1");
  }
}
