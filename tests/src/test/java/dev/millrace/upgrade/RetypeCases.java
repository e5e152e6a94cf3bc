package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This version finishes the retypes in which 2.0.0 was killed. Each changes the column {@code code}
 * from numbers to text. {@code retypes.yaml} describes them.
 *
 * <p>Only {@link #assertFixtureIsUnfinished} knows how 2.0.0 stores a retype. The tests look at
 * what users see, so they also hold for another way to finish one.
 */
abstract class RetypeCases extends UpgradeFixture {
  static final List<String> TARGETS = List.of("postgres", "sqlite");

  /** Each is the name of a schema and of a file, and has the pipelines {@code PLACE_TARGET}. */
  private static final List<Killed> FINISHING =
      List.of(
          new Killed("requested", "numbers", 6, "REQUESTED"),
          new Killed("filling", "migrated", 6, "FILLING"),
          new Killed("noted", "repeated", 7, "FILLING"),
          new Killed("child", "carts", 8, "FILLING"),
          new Killed("tidying", "migrated", 8, "TIDYING"),
          new Killed("configured", "numbers", 8, "FILLING"),
          new Killed("noted_rest", "repeated", 9, "FILLING"));

  private static final Killed ABANDONED = new Killed("abandoned", "migrated", 6, "ABANDONED");

  record Killed(String place, String collection, int format, String phase) {
    boolean isInChildTable() {
      return collection.equals("carts");
    }

    boolean isInSnapshot() {
      return collection.equals("repeated");
    }

    String table() {
      return isInChildTable() ? "carts__items" : collection;
    }
  }

  RetypeCases(Released shared) {
    released = shared;
  }

  static Stream<Arguments> finishing() {
    return FINISHING.stream()
        .flatMap(killed -> TARGETS.stream().map(target -> Arguments.of(killed, target)));
  }

  @BeforeAll
  void upgrade() throws Exception {
    use(released, "retypes.yaml");
    variables.put("SCAN_RATE", "10000");
    for (String target : TARGETS) {
      for (Killed killed : FINISHING) {
        assertFixtureIsUnfinished(killed, target);
      }
      assertFixtureIsUnfinished(ABANDONED, target);
    }

    change("numbers", "code", 7);
    change("repeated", "code", 7);
    change("migrated", "code", "B-7");
    change("carts", "items", List.of(new Document("code", "B-7")));
    for (String target : TARGETS) {
      ask("configured_" + target, "tables", "upgrade");
      assertThat(columns(target, "configured", "numbers"))
          .as("the repeated command finishes without the pipeline")
          .contains("code text");
    }
    startInThisJvm();
    relay.awaitDelivered(now());
  }

  private void assertFixtureIsUnfinished(Killed killed, String target) throws SQLException {
    String place = killed.place();
    assertThat(query(target, place, "SELECT format FROM millrace_state"))
        .as("%s in %s", killed, target)
        .containsExactly(Integer.toString(killed.format()));
    assertThat(query(target, place, "SELECT max(type_note) FROM millrace_columns").getFirst())
        .contains("\"phase\": \"%s\"".formatted(killed.phase()));
    String isDone =
        switch (killed.phase()) {
          // The name ends with a hash of the field's name.
          case "FILLING" -> "millrace_retyped_5694d08a IS NOT NULL";
          case "TIDYING" -> "_mismatches IS NULL";
          default -> "";
        };
    if (!isDone.isEmpty()) {
      assertThat(
              query(target, place, "SELECT DISTINCT %s FROM %s".formatted(isDone, killed.table())))
          .as("%s in %s has finished rows and others", killed, target)
          .hasSize(2);
    }
  }

  /** The release has converted the rows 10 to 25. This changes some of those, and some others. */
  private void change(String name, String field, Object value) {
    MongoCollection<Document> documents = collection("retypes", name);
    documents.updateMany(Filters.in("_id", 10, 30), Updates.set(field, value));
    documents.updateMany(Filters.in("_id", 11, 31), Updates.unset(field));
    documents.deleteMany(Filters.in("_id", 12, 32));
    Stream.of(1, 9)
        .forEach(id -> documents.insertOne(new Document("_id", id).append(field, value)));
  }

  @ParameterizedTest
  @MethodSource("finishing")
  void theColumnGetsItsNewTypeAndAllValues(Killed killed, String target) throws Exception {
    String name = killed.place() + "_" + target;
    String table = killed.table();
    awaitFinished(name);

    assertResumed(name);
    if (killed.isInSnapshot()) {
      assertThat(relay.said()).contains(snapshotLine(name) + "retypes.repeated resumes");
    } else {
      assertResumedWithoutSnapshot(name);
    }
    assertThat(columns(target, killed.place(), table))
        .filteredOn(it -> it.startsWith("code") || it.startsWith("millrace"))
        .containsExactly("code text");
    String codes =
        "SELECT %s || ' ' || code FROM %s WHERE code IS NOT NULL"
            .formatted(killed.isInChildTable() ? "parent_id" : "id", table);
    assertThat(query(target, killed.place(), codes))
        .containsExactlyInAnyOrderElementsOf(codesInSource(killed.collection()));
    assertThat(query(target, killed.place(), "SELECT _mismatches FROM " + table))
        .containsOnlyNulls();
    assertHas(image(target, killed.place()), database("retypes"), killed.collection());
    ask(name, "verify");
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void theHistoryGetsTheNewValuesOfTheCurrentRows(String target) throws Exception {
    awaitFinished("tidying_" + target);

    String current =
        "SELECT id || ' ' || code_2 FROM migrated_history WHERE valid_to IS NULL AND code_2 IS NOT NULL";
    assertThat(query(target, "tidying", current))
        .containsExactlyInAnyOrderElementsOf(codesInSource("migrated"));
    assertThat(query(target, "tidying", "SELECT code FROM migrated_history WHERE id = '39'"))
        .as("the state before the migration")
        .contains("139");
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void anAbandonedRetypeLeavesOnlyTheOldColumn(String target) throws Exception {
    String name = "abandoned_" + target;
    awaitFinished(name);

    assertResumedWithoutSnapshot(name);
    assertThat(columns(target, "abandoned", "migrated"))
        .filteredOn(it -> it.startsWith("code") || it.startsWith("millrace"))
        .containsExactly("code " + wholeNumberType(target));
    assertHas(image(target, "abandoned"), database("retypes"), "migrated");
    ask(name, "verify");
  }

  /** Without the stored choice, the column would follow its values, which are all numbers. */
  @ParameterizedTest
  @FieldSource("TARGETS")
  void aChosenTypeStays(String target) throws Exception {
    String name = "chosen_" + target;
    awaitFinished(name);

    assertResumedWithoutSnapshot(name);
    assertThat(columns(target, "chosen", "numbers")).contains("code text");
    assertThat(
            query(target, "chosen", "SELECT id || ' ' || code FROM numbers WHERE code IS NOT NULL"))
        .containsExactlyInAnyOrderElementsOf(codesInSource("numbers"));
  }

  /** The API lists retypes, and the check of types after a start, as postponed changes. */
  private void awaitFinished(String name) {
    awaitConsistent(name);
    relay.until(
        name + " without postponed changes",
        true,
        () -> pipeline(name).required("postponed_changes").isEmpty());
  }

  /** Returns {@code ID CODE} for each code, also in the array {@code items}. */
  private List<String> codesInSource(String name) {
    List<String> codes = new ArrayList<>();
    for (Document document : collection("retypes", name).find()) {
      for (Document holder : document.getList("items", Document.class, List.of(document))) {
        if (holder.containsKey("code")) {
          codes.add(document.get("_id") + " " + holder.get("code"));
        }
      }
    }
    return codes;
  }
}
