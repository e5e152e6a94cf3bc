package dev.millrace.tap;

import static dev.millrace.tap.TapStream.Method.FULL_TABLE;
import static dev.millrace.tap.TapStream.Method.INCREMENTAL;
import static dev.millrace.tap.TapStream.Method.LOG_BASED;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Updates;
import dev.millrace.source.Subset;
import dev.millrace.tap.singer.SingerColumns;
import dev.millrace.testing.GuardsData;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What targets that make columns are told of a stream, run after run. */
@GuardsData
class TapColumnsTest extends TapFixture {
  @Override
  TapStream.Fields fields() {
    return fields(true);
  }

  private static String type(Told told, String stream, String field) {
    JsonNode schema = told.of("SCHEMA", stream).getLast().path("schema").path("properties");
    return schema.path(field).path("type").path(1).asString("none");
  }

  private TapStream stream(TapStream.Method method) {
    return stream("a", method, method == INCREMENTAL ? "_id" : null, Subset.ALL);
  }

  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void theFirstSchemaHasRoomForAllValues(TapStream.Method method) {
    insert("a", "{_id: 1, n: 1, m: 1}", "{_id: 2, n: 1.5, m: 'x', late: true}");
    Told told = run(null, stream(method));
    assertThat(told.of("SCHEMA", "a").stream().distinct()).hasSize(1);
    assertThat(type(told, "a", "_id")).isEqualTo("integer");
    assertThat(type(told, "a", "n")).isEqualTo("number");
    assertThat(type(told, "a", "late")).isEqualTo("boolean");
    assertThat(told.records("a").stream().map(record -> record.path("m").asString()))
        .containsExactly("1", "x");
  }

  /** Targets write null into the columns of a schema that a record does not have. */
  @Test
  void aFieldThatWasRemovedStaysInTheSchema() {
    insert("a", "{_id: 1, gone: 1, b: 1}", "{_id: 2}");
    Told first = run(null, stream(LOG_BASED));
    collection("a").updateOne(new BsonDocument("_id", new BsonInt32(1)), Updates.unset("gone"));
    Told second = run(first.state(), stream(LOG_BASED));
    assertThat(second.records("a")).hasToString("[{\"_id\":1,\"b\":1}]");
    assertThat(type(second, "a", "gone")).isEqualTo("number");
  }

  /** Some targets lose what a column held when its type changes. */
  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void aColumnThatBecomesDecimalIsFilledAgain(TapStream.Method method) {
    insert("a", "{_id: 1, n: 1}", "{_id: 2, n: 2}");
    TapStream a = stream(method);
    Told first = run(null, a);
    insert("a", "{_id: 3, n: {$numberDouble: 'NaN'}}");
    Told second = run(first.state(), a);
    assertThat(type(second, "a", "n")).isEqualTo("string");
    List<JsonNode> records = second.records("a");
    assertThat(records.subList(records.size() - 3, records.size()))
        .hasToString(
            "[{\"_id\":1,\"n\":\"1\"}, {\"_id\":2,\"n\":\"2\"}, {\"_id\":3,\"n\":\"NaN\"}]");
    assertThat(second.bookmark(a).hasNonNull("columns_changed")).isFalse();
    Told third = run(second.state(), a);
    assertThat(type(third, "a", "n")).isEqualTo("string");
    assertThat(third.records("a")).hasSize(method == FULL_TABLE ? 3 : method == LOG_BASED ? 0 : 1);
  }

  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void anOddValueGetsAFurtherColumnThatLaterRunsKeep(TapStream.Method method) {
    insert("a", "{_id: 1, n: 1}", "{_id: 2, n: 2}");
    TapStream a = stream(method);
    Told first = run(null, a);
    insert("a", "{_id: 3, n: 'x'}");

    Told second = run(first.state(), a);

    assertThat(second.records("a")).hasSize(method == FULL_TABLE ? 3 : method == LOG_BASED ? 1 : 2);
    assertThat(second.records("a").getLast()).hasToString("{\"_id\":3,\"n_string\":\"x\"}");
    insert("a", "{_id: 4, n: 4, n_string: true}");
    Told third = run(second.state(), a);
    assertThat(third.records("a").getLast()).hasToString("{\"_id\":4,\"n\":4,\"n_string_2\":true}");
    for (Told told : List.of(second, third)) {
      assertThat(type(told, "a", "n")).isEqualTo("number");
      assertThat(type(told, "a", "n_string")).isEqualTo("string");
    }
  }

  /** Some targets have a column for each of the two types, and would leave one of them behind. */
  @Test
  void wholeNumbersOfRelease13KeepTheirSchema() {
    insert("a", "{_id: 1, old: 1, added: 1}");
    TapStream a = stream(FULL_TABLE);
    JsonNode state =
        MAPPER.readTree(
            """
            {"bookmarks": {"%s": {"version": 1, "stream_name": "a", "column_types": {"_id": "integer", "old": "whole"},
              "valid_keys": {"column_types": ["_id", "old"], "column_names": null}}}}
            """
                .formatted(a.id()));

    JsonNode fields =
        run(run(state, a).state(), a).of("SCHEMA", "a").getLast().at("/schema/properties");

    assertThat(fields.at("/old/type")).hasToString("[\"null\",\"integer\",\"number\"]");
    assertThat(fields.at("/added/type")).hasToString("[\"null\",\"number\"]");
  }

  /** Killed in between, the next run does it. */
  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void readsAgainInTheNextRunWhatWasNotFilled(TapStream.Method method) {
    insert("a", "{_id: 1}", "{_id: 2}");
    TapStream a = stream(method);
    TapState state = new TapState(run(null, a).state());
    state.outdated(a);
    Told next = run(MAPPER.readTree(state.toString()), a);
    assertThat(next.ids("a")).containsExactly("1", "2");
    assertThat(next.bookmark(a).hasNonNull("columns_changed")).isFalse();
  }

  @Test
  void aDeclaredTypeIsUsedIfItHasRoom() {
    insert("a", "{_id: 1, n: 1, m: 'x'}");
    TapStream plain = stream(FULL_TABLE);
    TapStream declared =
        new TapStream(
            plain.id(),
            plain.namespace(),
            "a",
            FULL_TABLE,
            plain.replicationKey(),
            Subset.ALL,
            new TapStream.Fields(
                true,
                Map.of("n", SingerColumns.Type.NUMBER, "m", SingerColumns.Type.BOOLEAN),
                List.of(),
                Map.of()));
    for (Told told : List.of(run(null, declared), run(run(null, plain).state(), declared))) {
      assertThat(type(told, "a", "n")).isEqualTo("number");
      assertThat(type(told, "a", "m")).isEqualTo("string");
    }
  }

  @Test
  void streamsThatTargetsConfuseStayApart() {
    for (String name : List.of("eu-a", "eu.a", "eu_a")) {
      insert(name, "{_id: '" + name + "'}");
    }
    TapStream[] streams = {
      stream("eu-a", LOG_BASED), stream("eu.a", LOG_BASED), stream("eu_a", LOG_BASED)
    };
    Told first = run(null, streams);
    assertThat(first.ids("eu_a")).containsExactly("\"eu-a\"");
    assertThat(first.ids("eu_a_2")).containsExactly("\"eu.a\"");
    assertThat(first.ids("eu_a_3")).containsExactly("\"eu_a\"");
    // Also in another order, or alone.
    insert("eu_a", "{_id: 'new'}");
    assertThat(run(first.state(), streams[2], streams[0]).ids("eu_a_3")).containsExactly("\"new\"");
  }

  /** Its tables have these names and columns. */
  @Test
  void aStateOfTheOlderReleaseGoesOnWithItsColumns() {
    insert("b-c", "{_id: 1, n: 1, list: [1]}");
    TapStream stream = stream("b-c", LOG_BASED);
    ObjectNode state = (ObjectNode) run(null, stream).state().deepCopy();
    ((ObjectNode) state.path("bookmarks").path(stream.id()))
        .remove(List.of("stream_name", "column_types", "column_names"));
    insert("b-c", "{_id: 2, n: 2}");
    Told next = run(state, stream);
    assertThat(next.ids("b-c")).containsExactly("\"2\"");
    assertThat(type(next, "b-c", "n")).isEqualTo("number");
    assertThat(next.of("SCHEMA", "b-c").getFirst().toString()).contains("\"items\":{}");
    insert("b-c", "{_id: 3, n: 2.5, list: [[1]]}");
    Told last = run(next.state(), stream);
    assertThat(last.ids("b-c")).containsExactly("\"3\"");
    assertThat(last.of("SCHEMA", "b-c").getFirst()).isEqualTo(next.of("SCHEMA", "b-c").getLast());
  }
}
