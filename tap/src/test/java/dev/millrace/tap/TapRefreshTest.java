package dev.millrace.tap;

import static dev.millrace.tap.TapStream.Method.INCREMENTAL;
import static dev.millrace.tap.TapStream.Method.LOG_BASED;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.source.Subset;
import dev.millrace.testing.GuardsData;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs without a state into a table that has rows, and states that are merged into older ones. */
@GuardsData
class TapRefreshTest extends TapFixture {
  private static final int DOCUMENTS = 1_500;

  @Override
  TapStream.Fields fields() {
    return fields(true);
  }

  @ParameterizedTest
  @EnumSource(TapStream.Method.class)
  void theNextRunCompletesARefreshThatEndedAtAnyState(TapStream.Method method) {
    insertNumbered("{_id: %1$d, n: %1$d}");
    TapStream a = stream("a", method, "n", Subset.ALL);
    Told first = run(null, a);
    collection("a").updateOne(Filters.eq("_id", 1_400), Updates.set("paid", true));
    collection("a").deleteOne(Filters.eq("_id", 7));

    JsonNode stored = first.state();
    for (Told part : upToEachState(run(null, a))) {
      TargetTable target = new TargetTable();
      target.take(first, "a");
      target.take(part, "a");
      assertThat(target.rows().size())
          .as("rows at %s", part.state())
          .isGreaterThanOrEqualTo(DOCUMENTS - 1);

      stored = merged(stored, part.state());
      assertThat(meaning(stored)).isEqualTo(meaning(part.state()));
      target.take(run(stored, a), "a");
      assertThat(target.rows()).hasSize(DOCUMENTS - 1).doesNotContainKey("7");
      assertThat(target.rows().values())
          .filteredOn(row -> row.path("paid").asBoolean(false))
          .hasSize(1);
    }
  }

  /** Also finds a key that the tap writes in only some of its states. */
  @Test
  void everyStateMeansTheSameAfterAMergeIntoAnyOther() {
    insertNumbered("{_id: %1$d, n: %1$d, 'a-b': 1, a_b: 2}");
    TapStream log = stream("a", LOG_BASED);
    Told first = run(null, log);
    collection("a").updateMany(Filters.empty(), Updates.unset("a-b"));
    insert("a", "{_id: -1, n: 'text'}");
    List<JsonNode> states =
        List.of(
                first,
                run(first.state(), log),
                run(null, log),
                run(null, stream("a", INCREMENTAL, "n", Subset.ALL)))
            .stream()
            .flatMap(told -> upToEachState(told).stream())
            .map(Told::state)
            .toList();
    for (JsonNode older : states) {
      for (JsonNode newer : states) {
        assertThat(meaning(merged(older, newer))).isEqualTo(meaning(newer));
      }
    }
  }

  @Test
  void aResumeTokenDoesNotInheritTheTypeBitsOfAnOlderOne() {
    insert("a", "{_id: 1}");
    TapStream a = stream("a", LOG_BASED);
    JsonNode newer = run(null, a).state();
    JsonNode older = newer.deepCopy();
    bookmark(older, a)
        .withObjectProperty("resume_token")
        .set(
            "_typeBits",
            MAPPER.readTree("{\"$binary\": {\"base64\": \"QA==\", \"subType\": \"00\"}}"));
    assertThat(new TapState(merged(older, newer)).place(a)).isEqualTo(new TapState(newer).place(a));
  }

  /** Releases that left out unset keys have left such states in Meltano's database. */
  @Test
  void readsAgainIfABookmarkIsBothCompleteAndWithinASnapshot() {
    insertNumbered("{_id: %d}");
    TapStream a = stream("a", LOG_BASED);
    JsonNode state = run(null, a).state();
    bookmark(state, a)
        .put("last_id_fetched", "999")
        .put("last_id_fetched_type", "int")
        .remove("valid_keys");
    assertThat(run(state, a).ids("a")).hasSize(DOCUMENTS);
  }

  @Test
  void aBookmarkWithoutAVersionDeletesNoRows() {
    insert("a", "{_id: 1}");
    TapStream a = stream("a", LOG_BASED);
    Told first = run(null, a);
    TargetTable target = new TargetTable();
    target.take(first, "a");
    bookmark(first.state(), a).remove("version");
    insert("a", "{_id: 2}");
    target.take(run(first.state(), a), "a");
    assertThat(target.rows()).containsOnlyKeys("1", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n", "meta.n"})
  void anInterruptedFirstReadContinuesWithKeysOfAllTypes(String key) {
    insertNumbered("{_id: %1$d, n: %1$d, meta: {n: %1$d}}");
    insert("a", "{_id: -1, n: 'text', meta: {n: 'text'}}", "{_id: -2, n: 1200, meta: [{n: 1200}]}");
    TapStream a = stream("a", INCREMENTAL, key, Subset.ALL);
    Told part =
        upToEachState(run(null, a)).stream()
            .filter(told -> !told.records("a").isEmpty())
            .findFirst()
            .orElseThrow();
    Told rest = run(part.state(), a);
    assertThat(rest.ids("a")).contains("-1", "-2").doesNotContain("0");
    TargetTable target = new TargetTable();
    target.take(part, "a");
    target.take(rest, "a");
    assertThat(target.rows()).hasSize(DOCUMENTS + 2);
  }

  @Test
  void aNestedReplicationKeyGetsABookmark() {
    insert("a", "{_id: 1, meta: {at: 20}}", "{_id: 2, meta: {at: 10}}", "{_id: 3, meta: 'x'}");
    TapStream a = stream("a", INCREMENTAL, "meta.at", Subset.ALL);
    Told first = run(null, a);
    assertThat(first.ids("a")).containsExactly("3", "2", "1");
    assertThat(first.bookmark(a).path("replication_key_value").asString()).isEqualTo("20");
    insert("a", "{_id: 4, meta: {at: 30}}");
    assertThat(run(first.state(), a).ids("a")).containsExactly("1", "4");
  }

  private void insertNumbered(String document) {
    insert("a", IntStream.range(0, DOCUMENTS).mapToObj(document::formatted).toArray(String[]::new));
  }

  private static ObjectNode bookmark(JsonNode state, TapStream stream) {
    return (ObjectNode) state.path("bookmarks").path(stream.id());
  }

  /** What the tap reads from a state. */
  private static JsonNode meaning(JsonNode state) {
    return MAPPER.readTree(new TapState(state).toString());
  }

  private static List<Told> upToEachState(Told told) {
    List<String> types = told.types();
    return IntStream.range(0, types.size())
        .filter(i -> types.get(i).equals("STATE"))
        .mapToObj(i -> new Told(told.messages().subList(0, i + 1)))
        .toList();
  }

  /** Merges as Meltano does, which fails if an object meets any other value. */
  private static JsonNode merged(JsonNode older, JsonNode newer) {
    if (!newer.isObject() || older.isMissingNode()) {
      return newer;
    }
    assertThat(older.isObject()).as("%s can be merged into %s", newer, older).isTrue();
    ObjectNode merged = (ObjectNode) older.deepCopy();
    newer.forEachEntry((key, value) -> merged.set(key, merged(older.path(key), value)));
    return merged;
  }
}
