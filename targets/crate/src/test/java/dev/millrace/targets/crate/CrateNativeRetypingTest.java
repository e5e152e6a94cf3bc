package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.millrace.json.JsonMode;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableUpgrade;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A native table changes the columns that its first values have chosen, while the pipeline runs.
 */
class CrateNativeRetypingTest extends ColumnsFixture {
  private void alter(String clause) {
    crate.run("ALTER TABLE %s %s".formatted(table(ORDERS), clause));
  }

  private void assumeEmptyValuesAreStored() {
    assumeThat(crate.version().isBefore(5, 10)).as("older servers store none").isFalse();
  }

  private void assertComplete() {
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
    assertThat(types().keySet()).noneMatch(it -> it.contains("millrace"));
  }

  @ParameterizedTest
  @EnumSource(JsonMode.class)
  void anInt64StaysBigintUntilAFractionArrives(JsonMode json) {
    mode = json;
    Sink sink = fenced(config(true));
    write(
        sink,
        "{_id: 1, n: NumberLong(10), at: {$date: 5}, total: NumberDecimal('0.10'), 'a.b': [NumberLong(1)], items: [{n: NumberLong(2)}, {}]}",
        "{_id: 2, n: 3.0}");
    assertThat(types()).containsEntry("n", "bigint");
    List<String> others = select("[data['at']::TEXT, data['total']::TEXT, version]");

    write(sink, "{_id: 3, n: 2.5, 'a.b': [0.5], items: [{n: 1.5}]}");

    assertThat(select("data['n']")).containsExactly("10.0", "3.0", "2.5");
    assertThat(select("data['a%2Eb']")).containsExactly("[1.0]", "null", "[0.5]");
    assertThat(select("data['items']['n']")).containsExactly("[2.0,null]", "null", "[1.5]");
    assertThat(select("[data['at']::TEXT, data['total']::TEXT, version]")).containsAll(others);
    assertThat(select("data_misfit IS NULL")).containsExactly("false", "true", "false");
    assertComplete();
  }

  @Test
  void idsAndMillisecondsKeepTheirMeaningBesideAFraction() {
    assumeThat(crate.version().hasNumeric()).as("older servers have no such type").isTrue();
    write(
        fenced(config(true)),
        "{_id: 1, key: NumberLong('9007199254740993'), at: NumberLong(1720739862000)}",
        "{_id: 2, key: 0.5, at: 1720739862000.5}");

    assertThat(select("data['key']::BIGINT")).startsWith("9007199254740993");
    assertThat(select("data['at']::TIMESTAMPTZ")).containsOnly("1720739862000");
    assertThat(select("data_misfit")).containsOnly("null");
    assertComplete();
  }

  @Test
  void wideningKeepsDeletedRowsAndAUsersColumns() {
    Sink sink = fenced(config(true));
    writeTogether(
        sink,
        IntStream.range(0, 1_100)
            .mapToObj(it -> json("{_id: %d, n: NumberLong(1)}".formatted(it))));
    deliver(sink, source.delete(ORDERS, new BsonInt32(0)));
    documents.remove("0");
    alter("ADD COLUMN note TEXT");
    crate.run("UPDATE %s SET note = 'mine' WHERE oid = '1'".formatted(table(ORDERS)));
    List<String> own = select("concat(oid, note, version, deleted_at)");

    write(sink, "{_id: 5000, n: NumberDecimal('0.5')}");

    assertThat(select("data['n']::REAL")).filteredOn("1.0"::equals).hasSize(1_100);
    assertThat(select("concat(oid, note, version, deleted_at)")).containsAll(own);
    assertComplete();
  }

  @Test
  void aColumnThatAUserHasDeclaredOrCustomizedKeepsItsType() {
    create("declared BIGINT", "");
    Sink sink = fenced(config(true));
    write(sink, "{_id: 1, declared: 1}");
    alter("ADD COLUMN data['used'] BIGINT INDEX OFF");

    write(sink, "{_id: 1, declared: 0.5, used: 0.5}");

    assertThat(types()).containsEntry("declared", "bigint").containsEntry("used", "bigint");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("declared", "used");
  }

  @Test
  void aFullTableKeepsItsColumnAndReportsTheFraction() {
    Sink sink = fenced(config(true));
    write(sink, "{_id: 1, n: NumberLong(1)}");
    alter("SET (\"mapping.total_fields.limit\" = 8)");

    write(sink, "{_id: 2, n: 0.5}");

    assertThat(select("data['n']")).containsExactly("1", "null");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("n");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aStartCompletesAnInterruptedWidening(int renames) {
    write(fenced(config(true)), "{_id: 1, n: NumberLong(7)}");
    alter("ADD COLUMN data['n__millrace_upgrade'] DOUBLE");
    crate.run(
        "UPDATE %s SET data['n__millrace_upgrade'] = 7 WHERE oid = '1'".formatted(table(ORDERS)));
    Stream.of(
            "data['n'] TO data['n__millrace_replaced']", "data['n__millrace_upgrade'] TO data['n']")
        .limit(renames)
        .forEach(it -> alter("RENAME COLUMN " + it));
    try (TableUpgrade upgrade =
        config(true).parts().upgrades().orElseThrow().open("orders", Map.of())) {
      assertFails("MR-CRATE-REFUSED", upgrade::left);
    }

    write(fenced(config(true)), "{_id: 2, n: 0.5}");

    assertThat(select("data['n']")).containsExactly("7.0", "0.5");
    assertComplete();
  }

  @Test
  void aFieldWithOnlyEmptyValuesCanBeQueried() {
    assumeEmptyValuesAreStored();
    write(fenced(config(true)), "{_id: 1, gone: null, tags: [], cards: {}, ship: {at: null}}");

    assertThat(
            select(
                "[data['gone'] IS NULL, data['tags'] = [], data['cards'] = {}, data['ship']['at'] IS NULL]"))
        .containsExactly("[true,true,true,true]");
    assertThat(select("data_misfit")).containsOnly("null");
    assertComplete();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          null | {$date: 1}                          | timestamp
          null | [NumberLong(1)]                     | bigint_array
          []   | ['a']                               | text_array
          []   | [1]                                 | double precision_array
          []   | [{$date: 1}]                        | timestamp_array
          []   | {$date: 1}                          | timestamp_array
          []   | [[1.5]]                             | double precision_array_array
          []   | [{at: {$date: 1}}]                  | object_array
          []   | [{'ada@example.com': 1}]            | object_array
          {}   | {at: {$date: 1}}                    | object
          {}   | {'ada@example.com': 1}              | object
          """)
  void theFirstValueChoosesTheTypeAndOlderRowsKeepTheirs(String empty, String value, String type) {
    write(fenced(config(true)), "{_id: 1, f: %s}".formatted(empty));
    write(
        knowing(true, List.of("{f: %s}".formatted(empty)), Set.of()),
        "{_id: 2, f: %s}".formatted(value));

    assertThat(types()).containsEntry("f", type);
    assertThat(types().keySet()).noneMatch(it -> it.contains("@"));
    assertThat(select("data['f']")).startsWith(empty);
    assertThat(select("data_misfit")).startsWith("null");
    assertComplete();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'%s': null}",
        "{'%s': {}}",
        "{'%s': []}",
        "[{'%s': null}]",
        "{by: {'%s': null}}"
      })
  void idsWithOnlyEmptyValuesGetNoColumns(String map) {
    assumeEmptyValuesAreStored();
    writeTogether(
        fenced(config(true)),
        IntStream.range(0, 3)
            .mapToObj(
                it -> json("{_id: %d, f: %s}".formatted(it, map.formatted(it + "@example.com")))));

    assertThat(types().keySet()).noneMatch(it -> it.contains("@"));
    assertThat(select("data::TEXT")).allMatch(it -> it.contains("@example"));
    assertComplete();
  }

  @Test
  void tooManyKeysWithOnlyNullsBecomeAMap() {
    assumeEmptyValuesAreStored();
    String keys =
        IntStream.range(0, 1_200)
            .mapToObj("'%d': null"::formatted)
            .collect(Collectors.joining(", "));
    write(fenced(config(true)), "{_id: 1, f: {%s}}".formatted(keys), "{_id: 2, later: 1}");

    assertThat(types()).containsOnlyKeys("_id", "f", "later");
    assertComplete();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "[]", "NumberLong(1)"})
  void replacedColumnsLeaveTheirRoomToOtherFields(String first) {
    assumeEmptyValuesAreStored();
    Sink sink = fenced(config(true));
    write(sink, "{_id: 1, a: %1$s, b: %1$s, c: %1$s}".formatted(first));
    // That leaves room for three more columns, but not for six.
    alter("SET (\"mapping.total_fields.limit\" = 14)");

    write(sink, "{_id: 2, a: %1$s, b: %1$s, c: %1$s}".formatted("NumberDecimal('0.5')"));
    write(sink, "{_id: 3, d: 1, e: 1, f: 1}");

    assertThat(types()).containsOnlyKeys("_id", "a", "b", "c", "d", "e", "f");
    assertComplete();
  }

  @Test
  void anEmptyArrayThatAnObjectReplacesStaysInTheWholeDocument() {
    assumeEmptyValuesAreStored();
    write(fenced(config(true)), "{_id: 1, f: []}", "{_id: 2, f: {a: 1}}");

    assertThat(select("data['f']['a']")).containsExactly("null", "1.0");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("f");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "['a']"})
  void aRowOf130GetsTheEmptyArrayThatItHadNoColumnFor(String next) {
    assumeEmptyValuesAreStored();
    write(fenced(config(true)), "{_id: 1}");
    documents.put("1", json("{_id: 1, tags: []}"));
    crate.run(
        "UPDATE %s SET data_misfit = ? WHERE oid = '1'".formatted(table(ORDERS)),
        "{\"_id\": 1, \"tags\": []}");

    write(knowing(true, List.of("{tags: []}"), Set.of()), "{_id: 2, tags: %s}".formatted(next));

    assertThat(select("data['tags']")).startsWith("[]");
    assertThat(select("data_misfit")).containsOnly("null");
    assertComplete();
  }
}
