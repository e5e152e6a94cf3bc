package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonMode;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

/** The columns that values get, and how {@code tables upgrade} changes them. */
class CrateColumnsTest extends ColumnsFixture {
  CrateColumnsTest() {
    crate.withExtendedJson();
  }

  /** Stops after so many steps, and returns the number of tables that needed the upgrade. */
  private int upgrade(CrateTarget config, boolean retypes, int steps) {
    Map<String, ColumnType> types =
        Map.of("zip", ColumnType.TEXT, "owner", ColumnType.TEXT, "at", ColumnType.TIMESTAMP);
    return upgrade(config, retypes ? Map.of(ORDERS, types) : Map.of(), steps);
  }

  private int upgrade(
      CrateTarget config, Map<Namespace, Map<String, ColumnType>> types, int steps) {
    try (TableUpgrade upgrade = config.parts().upgrades().orElseThrow().open("orders", types)) {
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

  @Test
  void numbersDatesAndNamesArriveInObjectsAndArrays() {
    create("taken TIMESTAMPTZ, small INTEGER, rough REAL", "");
    Sink sink = started();
    write(
        sink,
        "{_id: 1, items: [{price: 10, at: {$date: -1}}, {price: 2}], sizes: [1], total: {$numberDecimal: '1.50'}, taken: {$date: -5}, n: 1}",
        "{_id: 2, items: [{price: {$numberDecimal: '0.10'}, at: {$date: 1}}], sizes: [1.5, 2], total: 20, taken: {$date: 5}, small: 2.0}",
        "{_id: 3, 'a.b': 1, small: 2.5, rough: 0.123456789012, n: 9007199254740993, items: [{price: 'free'}], nan: NaN}");
    assertThat(select("data['items']['price']")).startsWith("[10.0,2.0]", "[0.1]");
    assertThat(select("data['items']['at']['$date'][1]::TIMESTAMPTZ")).startsWith("-1", "1");
    assertThat(select("data['sizes']")).startsWith("[1.0]", "[1.5,2.0]");
    assertThat(select("data['total']['$numberDecimal']")).startsWith("1.50", "20");
    assertThat(select("data['taken']")).startsWith("-5", "5");
    assertThat(select("data['small']")).containsExactly("null", "2", "null");
    assertThat(select("data['rough']")).endsWith("0.12345679");
    assertThat(select("data['n']")).endsWith("null");
    assertThat(select("data['a%2Eb']")).endsWith("1.0");
    assertThat(select("data_misfit IS NULL")).containsExactly("true", "false", "false");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("items.price", "n", "nan", "rough", "small");
    assertThat(missing)
        .filteredOn(it -> it.cause() != Cause.OTHER_TYPE)
        .containsExactly(Cause.RIGHT_TYPE.in("nan"));
    assertThat(sink.parts().missingValues().get(ORDERS)).containsOnlyKeys(missing);
    assertThat(sink.parts().columnCounts().orElseThrow().mismatches()).isEqualTo(5);

    crate.run("UPDATE %s SET data['taken'] = 6 WHERE oid = '1'".formatted(table(ORDERS)));
    assertThat(differingRows()).containsExactly("1");
  }

  @Test
  void aFieldWithADollarSignTakesFractionsAfterAWholeNumber() {
    create("n BIGINT", "");
    write(
        started(),
        "{_id: 1, event: {$revenue: 10, $set: {score: 1}}, at: {$timestamp: {t: 1, i: 2}}}",
        "{_id: 2, event: {$revenue: 10.5, $set: {score: 0.5}}}");
    assertThat(select("data['event']['$revenue']")).containsExactly("10.0", "10.5");
    assertThat(select("data['event']['$set']['score']")).containsExactly("1.0", "0.5");
    assertThat(select("data['at']['$timestamp']['i']")).startsWith("2");
    assertThat(differingRows()).isEmpty();
  }

  @Test
  void namesLackingFieldsAsRetypingNeedsThem() {
    create("n BIGINT", "");
    Sink sink = started();
    String document = "{_id: 1, 'a.b': ?, 'c%2Ed': ?, items: [{'e[0]': ?}], event: {$os: ?}}";
    write(sink, document.replace("?", "1"), document.replace("?", "'x'"));
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("a\\.b", "c%2Ed", "event.$os", "items.e[0]");
    assertThat(sink.parts().missingValues().get(ORDERS)).containsOnlyKeys(missing);

    Map<String, ColumnType> types = new HashMap<>();
    lacking.forEach(field -> types.put(field, ColumnType.TEXT));
    lacking.clear();
    missing.clear();
    upgrade(crate.config(), Map.of(ORDERS, types), 100);
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).isEmpty();
  }

  @Test
  void anEmptyNameKeepsNoOtherFieldFromItsColumn() {
    create("n BIGINT", "");
    Sink sink = started();
    write(
        sink, "{_id: 1, '': {f: 1}, a: 1}", "{_id: 1, '': {f: 'x'}, a: 2, items: [{'': 1, b: 3}]}");
    assertThat(select("data['a']")).containsExactly("2.0");
    assertThat(select("data['items']['b']")).containsExactly("[3.0]");
    assertThat(differingRows()).isEmpty();
    assertThat(lacking)
        .isEqualTo(crate.version().isBefore(5, 10) ? List.of("", "items.") : List.of(".f"));
    assertThat(sink.parts().missingValues().get(ORDERS)).containsOnlyKeys(missing);
  }

  @Test
  void anInterruptedUpgradeKeepsColumnsArchivedRowsAndDefinitions() {
    create(
        "price BIGINT, items ARRAY(OBJECT AS (n BIGINT)), own BIGINT INDEX OFF, name TEXT INDEX USING FULLTEXT",
        ", note TEXT");
    Sink sink = started(true, true);
    write(
        sink,
        "{_id: 1, price: 10, items: [{n: 1}], name: 'red hat', gap: null}",
        "{_id: 2, price: 10.5, items: [{n: 1.5}, {n: 2}]}",
        "{_id: 3, price: 3, own: 1.5}");
    deliver(sink, source.delete(ORDERS, new BsonInt32(2)));
    documents.remove("2");
    crate.run("UPDATE %s SET note = 'mine' WHERE oid = '1'".formatted(table(ORDERS)));
    List<String> deleted = select("deleted_at");

    upgrade(crate.config(), false, 1);
    assertThat(select("data['price']")).containsExactly("10", "null", "3");
    assertThat(differingRows()).isEmpty();
    write(sink, "{_id: 3, price: 4, own: 1.5}");

    upgrade(crate.config(), false, 100);
    assertThat(select("data['price']")).containsExactly("10.0", "10.5", "4.0");
    assertThat(select("data['items']['n']")).startsWith("[1.0]", "[1.5,2.0]");
    boolean keepsNulls = !crate.version().isBefore(5, 10);
    assertThat(select("data_misfit IS NULL"))
        .containsExactly(String.valueOf(keepsNulls), "true", "false");
    assertThat(select("deleted_at")).isEqualTo(deleted);
    assertThat(
            crate.query(
                "SELECT note FROM %s WHERE MATCH(data['name'], 'hat')".formatted(table(ORDERS))))
        .containsExactly(List.of("mine"));
    assertThat(differingRows()).isEmpty();
    assertThat(upgrade(crate.config(), false, 0)).isZero();
  }

  @Test
  void changesTheKindOfAColumnOnlyOnRequestAndWithoutLoss() {
    create("zip BIGINT", "");
    write(
        started(),
        "{_id: 1, zip: 1, at: 'May', mixed: 1, owner: {id: 1}}",
        "{_id: 1, zip: 'A', at: {$date: 0}, mixed: 1, owner: 'ann'}",
        "{_id: 2, zip: 'B', mixed: 'x'}",
        "{_id: 3, mixed: 'y'}");
    assertThat(upgrade(crate.config(), false, 0)).isZero();

    try (TableUpgrade lossy =
        crate
            .config()
            .parts()
            .upgrades()
            .orElseThrow()
            .open("orders", Map.of(ORDERS, Map.of("mixed", ColumnType.TEXT)))) {
      assertFails("MR-CRATE-REFUSED", lossy::left);
    }

    CrateTarget renamed =
        crate.config(
            new TableOptions(JsonMode.RELAXED, new TableName("new_{collection}"), false, false));
    try (TableUpgrade ofAnotherPipeline =
        renamed.parts().upgrades().orElseThrow().open("other", Map.of())) {
      ofAnotherPipeline.limitTo(any -> false);
      assertThat(ofAnotherPipeline.left()).isEmpty();
    }
    upgrade(renamed, true, 100);
    assertThat(crate.tables()).contains("new_orders").doesNotContain("orders");
    assertThat(select("data['zip']")).startsWith("A", "B");
    assertThat(select("data['owner']")).startsWith("ann");
    assertThat(select("data['at']['$date']")).startsWith("1970-01-01T00:00:00Z");
    assertThat(select("data['mixed']")).containsExactly("1.0", "null", "null");
    assertThat(differingRows()).isEmpty();
    assertThat(upgrade(renamed, true, 0)).isZero();

    crate.run("UPDATE %s SET data_misfit = '{' WHERE oid = '3'".formatted(table(ORDERS)));
    assertFails("MR-CRATE-REFUSED", () -> upgrade(renamed, false, 0));
  }

  @Test
  void anUpgradeCountsEachRowThatItWritesOnce() {
    create("price BIGINT", "");
    write(started(), "{_id: 1, price: 1}", "{_id: 2, price: 2.5}", "{_id: 3, price: 3}");
    assertUpgrades(3);

    crate.run("UPDATE %s SET data_misfit = data::TEXT WHERE oid = '1'".formatted(table(ORDERS)));
    assertUpgrades(1);
    assertThat(select("data['price']")).containsExactly("1.0", "2.5", "3.0");
    assertThat(select("data_misfit")).containsOnly("null");
  }

  private void assertUpgrades(long rows) {
    try (TableUpgrade upgrade =
        crate.config().parts().upgrades().orElseThrow().open("orders", Map.of())) {
      TableUpgrade.Part part = upgrade.left().getFirst();
      assertThat(part.rows()).isEqualTo(rows);
      assertThat(LongStream.generate(() -> upgrade.step(FIRST, part)).takeWhile(it -> it > 0).sum())
          .isEqualTo(rows);
    }
  }

  @Test
  void reportsAFieldWhoseEncodedNameAnotherFieldHasAndNeverMixesTheirValues() {
    create("\"a%2Eb\" BIGINT", "");
    Sink sink = started();
    write(
        sink,
        "{_id: 1, 'a%2Eb': 1, 'a.b': 2}",
        "{_id: 2, 'a.b': 3.5}",
        "{_id: 3, 'a.b': 'x', 'a%2Eb': 4}");
    assertThat(select("data['a%2Eb']")).containsExactly("1", "null", "4");
    assertThat(sink.parts().missingValues().get(ORDERS))
        .isEqualTo(Map.of(MissingField.of("a\\.b"), 3L));
    write(sink, "{_id: 2, 'a.b': 3.5}");
    assertThat(sink.parts().missingValues().get(ORDERS))
        .as("after a second write")
        .isEqualTo(Map.of(MissingField.of("a\\.b"), 3L));

    upgrade(crate.config(), false, 1);
    assertThat(select("data['a%2Eb__millrace_upgrade']")).containsExactly("1.0", "3.5", "4.0");
    upgrade(crate.config(), false, 100);

    assertThat(select("data['a%2Eb']")).containsExactly("1.0", "3.5", "4.0");
    assertThat(select("data_misfit")).allMatch(it -> it.contains("\"a.b\""));
    assertThat(differingRows()).isEmpty();
    assertThat(lacking).containsExactly("a\\.b", "a\\.b");
  }

  @Test
  void anEmptyArrayFindsTheColumnThatItsBatchCreates() {
    Sink sink = started();
    write(sink, "{_id: 1}");
    writeTogether(sink, Stream.of(json("{_id: 1, tags: ['a']}"), json("{_id: 2, tags: []}")));
    assertThat(select("data['tags']")).endsWith("[]");
  }
}
