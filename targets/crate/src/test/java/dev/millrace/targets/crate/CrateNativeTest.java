package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.millrace.json.JsonMode;
import dev.millrace.lab.EdgeValues;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The columns of native tables, and the way of other tables to them. */
class CrateNativeTest extends ColumnsFixture {
  private static final String ID = "65a000000000000000000001";
  private static final String ORDER =
      """
      {_id: 1, at: {$date: -5}, owner: ObjectId('65a000000000000000000001'), n: 1, millis: NumberLong(1720739862000),
       total: NumberDecimal('9.91'), key: UUID('73ffd264-44b3-4c69-90e8-e7d1dfc035d4'), 'a.b': true, none: null,
       items: [{price: NumberDecimal('0.10'), sent: [{$date: 7}]}], seen: {'2026-01-01': {$date: 9}}}
      """;

  private void assertNativeOrder() {
    assertThat(types())
        .containsAllEntriesOf(
            Map.of(
                "at",
                "timestamp",
                "owner",
                "text",
                "n",
                "double precision",
                "millis",
                "bigint",
                "total",
                typeOfDecimals(),
                "items",
                "object_array",
                "items.price",
                typeOfDecimals(),
                "items.sent",
                "timestamp_array",
                "seen.2026-01-01",
                "timestamp"));
    assertThat(types().keySet()).noneMatch(it -> it.contains("$"));
    assertThat(select("[data['at']::BIGINT, data['millis']]")).containsOnly("[-5,1720739862000]");
    assertThat(select("data['total'] BETWEEN 9.9 AND 25")).containsOnly("true");
    assertThat(select("data['owner'] || ' ' || data['key']"))
        .containsOnly(ID + " 73ffd264-44b3-4c69-90e8-e7d1dfc035d4");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
  }

  /** Returns the number of tables that needed the upgrade. */
  private int upgrade(int steps, Map<String, ColumnType> types) {
    try (TableUpgrade upgrade =
        config(true).parts().upgrades().orElseThrow().open("orders", Map.of(ORDERS, types))) {
      upgrade.sampleWith(any -> documents.values().stream().map(RawValue::of).toList());
      List<TableUpgrade.Part> parts = upgrade.left();
      for (TableUpgrade.Part part : parts) {
        int left = steps;
        while (left > 0 && upgrade.step(FIRST, part) > 0) {
          left--;
        }
      }
      return parts.size();
    }
  }

  @ParameterizedTest
  @EnumSource(JsonMode.class)
  void columnsFollowTheBsonTypes(JsonMode json) {
    mode = json;
    write(fenced(config(true)), ORDER);
    assertNativeOrder();
    crate.run(
        "UPDATE %s SET data['at'] = 6, data_misfit = NULL WHERE oid = '1'"
            .formatted(table(ORDERS)));
    assertThat(differingRows()).containsExactly("1");
  }

  @Test
  void emptyValuesDoNotChooseAColumn() {
    write(
        fenced(config(true)),
        "{_id: 1, at: null}",
        "{_id: 2, days: [], cards: {}}",
        "{_id: 3, at: {$date: 1}, days: [{$date: 2}], cards: {'%s': 1}}".formatted(ID));
    assertThat(types())
        .isEqualTo(
            Map.of(
                "_id", "bigint", "at", "timestamp", "days", "timestamp_array", "cards", "object"));
    assertThat(select("data_misfit")).containsOnly("null");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
    assertThat(select("data['days']")).containsExactly("null", "[]", "[2]");

    writeTogether(
        fenced(config(true)), Stream.of(json("{_id: 1, tags: []}"), json("{_id: 2, tags: ['a']}")));
    assertThat(select("data['tags']")).startsWith("[]");
  }

  @Test
  void aRoundedDecimalCountsAndKeepsItsExactDocument() {
    String exact = "84.03361344537815126050420168067227";
    write(
        fenced(config(true)),
        "{_id: 1, net: NumberDecimal('10.10')}",
        "{_id: 2, net: NumberDecimal('%s')}".formatted(exact),
        "{_id: 3, net: NumberDecimal('NaN')}");
    assertThat(select("data['net']::REAL")).containsExactly("10.1", "84.033615", "null");
    assertThat(select("data_misfit"))
        .satisfiesExactly(
            it -> assertThat(it).isEqualTo("null"),
            it -> assertThat(it).contains(exact),
            it -> assertThat(it).contains("NaN"));
    assertThat(differingRows()).isEmpty();
    assertThat(missing).containsExactly(Cause.RIGHT_TYPE.in("net"));
    documents.put(
        "2", json("{_id: 2, net: NumberDecimal('%s')}".formatted(exact.replace("227", "228"))));
    assertThat(differingRows()).containsExactly("2");
  }

  @Test
  void reportsAValueOfAnotherKindInsteadOfGuessing() {
    write(
        fenced(config(true)),
        "{_id: 1, at: {$date: 1}, n: 1, name: 'a'}",
        "{_id: 2, at: 1720739862, n: {$date: 1}, name: {$date: 1}}");
    assertThat(select("data")).endsWith("{\"_id\":2}");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("at", "n", "name");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTableKeepsItsFormIfTheSettingChanges(boolean isNative) {
    write(fenced(config(isNative)), "{_id: 1}");
    write(fenced(config(!isNative)), "{_id: 2, at: {$date: 1}}");
    assertThat(types()).containsEntry("at", isNative ? "timestamp" : "object");
    assertThat(differingRows()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(JsonMode.class)
  void anInterruptedConversionLosesNoKeptRow(JsonMode json) {
    mode = json;
    Sink sink = fenced(config(false));
    write(sink, ORDER, ORDER.replace("_id: 1", "_id: 2").replace("'a.b': true, none: null,", ""));
    deliver(sink, source.delete(ORDERS, new BsonInt32(2)));
    documents.remove("2");
    crate.run("ALTER TABLE %s ADD COLUMN note TEXT".formatted(table(ORDERS)));
    crate.run("UPDATE %s SET note = 'mine' WHERE oid = '2'".formatted(table(ORDERS)));
    List<String> own = select("concat(note, version, deleted_at)");

    upgrade(1, Map.of());
    assertThat(differingRows()).isEmpty();
    upgrade(100, Map.of());

    assertNativeOrder();
    assertThat(select("concat(note, version, deleted_at)")).isEqualTo(own).hasSize(2);
    assertThat(select("data_misfit IS NULL")).containsExactly("false", "true");
    assertThat(upgrade(0, Map.of())).isZero();
    write(fenced(config(true)), "{_id: 3, none: {$date: 1}}");
    assertThat(types()).containsEntry("none", "timestamp");
  }

  @Test
  void aConversionKeepsEmptyArraysAndNullsUntilTheyGetNativeTypes() {
    assumeThat(crate.version().isBefore(5, 10)).as("older servers store neither").isFalse();
    write(fenced(config(false)), "{_id: 1, flags: [], items: [], gone: null, ship: {at: null}}");

    upgrade(100, Map.of());
    assertThat(select("data['gone'] IS NULL AND NOT 'spam' = ANY(data['flags'])"))
        .containsExactly("true");
    assertThat(upgrade(0, Map.of())).isZero();

    write(
        fenced(config(true)),
        "{_id: 2, flags: ['spam'], items: [{sent: {$date: 1}}], gone: {$date: 2}, ship: {at: {$date: 3}}}");
    assertThat(types())
        .containsAllEntriesOf(
            Map.of("items.sent", "timestamp", "gone", "timestamp", "ship.at", "timestamp"));
    assertThat(select("data['flags']")).containsExactly("[]", "[\"spam\"]");
    assertThat(select("data['items'] = []")).containsExactly("true", "false");
    assertThat(select("data_misfit")).endsWith("null");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
  }

  @Test
  void anEmptyArrayOfAConversionGetsATypeThatTheServerCannotInfer() {
    assumeThat(crate.version().isBefore(5, 10)).as("older servers store none").isFalse();
    write(fenced(config(false)), "{_id: 1, days: [], route: [], one: []}");
    upgrade(100, Map.of());

    write(
        fenced(config(true)),
        "{_id: 3, days: []}",
        "{_id: 2, days: [{$date: 1}], route: [[13.4, 52.5]], one: 'a'}");
    assertThat(types())
        .containsAllEntriesOf(
            Map.of("days", "timestamp_array", "route", "double precision_array_array"));
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
    assertThat(select("data['days']")).containsExactly("[]", "[1]", "[]");
  }

  @Test
  void namesTheValuesThatAnInterruptedRefillLacks() {
    writeTogether(
        fenced(config(false)),
        IntStream.range(0, 1_100).mapToObj(it -> json("{_id: %d, at: {$date: 5}}".formatted(it))));
    upgrade(3, Map.of());
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).hasSize(100);
    assertThat(CrateCheck.run(config())).extracting(Finding::code).contains("MR-CRATE-UPGRADE");
    upgrade(100, Map.of());
    assertThat(CrateCheck.run(config())).hasSize(1);
    assertThat(select("data['at']")).hasSize(1_100).containsOnly("5");
  }

  @Test
  void convertsNoTableWhoseWrapperAUserDependsOn() {
    create(
        "at OBJECT AS (\"$date\" TEXT)",
        ", day_of TEXT GENERATED ALWAYS AS substr(data['at']['$date'], 1, 10)");
    write(fenced(config(true)), "{_id: 1, at: {$date: 0}, sent: {$date: 0}}");
    assertThat(upgrade(100, Map.of())).isZero();
    assertThat(types()).containsKeys("at.$date", "sent.$date");
  }

  @Test
  void changesTheColumnsOfANativeTable() {
    write(
        fenced(config(true)),
        "{_id: 1, n: NumberLong(1), zip: 1}",
        "{_id: 1, n: 1.5, zip: 'A'}",
        "{_id: 2, n: 2, at: {$date: 3}, total: NumberDecimal('0.5')}");
    assertFails("MR-CRATE-REFUSED", () -> upgrade(0, Map.of("n", ColumnType.TEXT)));
    upgrade(100, Map.of("zip", ColumnType.TEXT));
    assertThat(select("concat(data['n'], data['zip'], data['at']::BIGINT, data_misfit)"))
        .containsExactly("1.5A", "2.03");
    assertThat(differingRows()).isEmpty();
  }

  @Test
  void aRenameIntoAUsersTableKeepsTheTypes() {
    Namespace draft = new Namespace(ORDERS.database(), "draft");
    create("name TEXT INDEX USING FULLTEXT", "");
    Sink sink = fenced(config(true));
    deliver(
        sink, source.insert(draft, json("{_id: 1, at: {$date: 3}, total: NumberDecimal('0.5')}")));
    deliver(sink, source.rename(draft, ORDERS));
    assertThat(types()).containsEntry("at", "timestamp").containsEntry("total", typeOfDecimals());
  }

  @ParameterizedTest
  @CsvSource({"true, RELAXED", "true, PLAIN", "false, RELAXED", "false, CANONICAL"})
  void everyValueComparesAsEqualInEveryColumn(boolean isNative, JsonMode json) {
    mode = json;
    List<String> declared =
        List.of(
            "TEXT",
            "VARCHAR(3)",
            "BIGINT",
            "SMALLINT",
            "DOUBLE",
            "REAL",
            "BOOLEAN",
            "TIMESTAMPTZ",
            "ARRAY(TEXT)",
            "GEO_POINT",
            "OBJECT(IGNORED)",
            crate.version().hasNumeric() ? "NUMERIC(10, 2)" : "INTEGER");
    create(
        declared.stream()
            .map(it -> "\"%s\" %s".formatted(it, it))
            .collect(Collectors.joining(", ")),
        "");
    Sink sink = fenced(config(isNative));
    write(sink, ORDER);
    List<BsonDocument> all = new ArrayList<>();
    for (BsonValue value : EdgeValues.values()) {
      List<BsonDocument> uses = new ArrayList<>();
      Stream.concat(
              declared.stream(),
              Stream.of(
                  "at",
                  "owner",
                  "n",
                  "millis",
                  "total",
                  "items",
                  isNative ? "own" + all.size() : "n"))
          .forEach(it -> uses.add(new BsonDocument(it, value)));
      uses.add(new BsonDocument("seen", new BsonDocument("1", value)));
      uses.forEach(it -> all.add(it.append("_id", new BsonInt32(all.size() + 2))));
    }
    writeTogether(sink, all.stream());
    // Until a refresh, CrateDB 6.2 returns a null under the key "1" with the name of its first
    // column.
    crate.run("REFRESH TABLE " + table(ORDERS));
    assertThat(differingRows().stream().map(documents::get)).isEmpty();
    assertThat(select("data['_id']")).doesNotContain("null");
  }
}
