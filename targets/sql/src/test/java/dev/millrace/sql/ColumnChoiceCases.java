package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.sample;
import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which columns a table gets, and of which types. */
public abstract class ColumnChoiceCases extends ColumnFixture {
  private static final String UUID = "{$uuid: '3b241101-e2bb-4255-8caf-4136c566a962'}";
  private static final String OBJECT_ID = "{$oid: '0123456789abcdef01234567'}";

  private static String keys(String prefix, int count, String value) {
    return IntStream.range(0, count)
        .mapToObj(i -> prefix + i + ": " + value)
        .collect(Collectors.joining(", "));
  }

  private static String ownParent(String id) {
    return "{_id: %1$s, parent: %1$s}".formatted(id);
  }

  private List<String> joinedBy(String column) {
    return lines("SELECT o.id FROM orders o JOIN orders p ON o.parent = p." + column);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "_id|'acme';'10042';'64b7f0c2a1d3e4f5a6b7c8d9';'';'true';'{x'",
        "_id|" + UUID,
        "_id|7;1.5",
        "_id|{$date: 0}",
        "_id|{a: 1}",
        "_id|{$binary: {base64: 'AQI=', subType: '03'}}",
        "id|" + OBJECT_ID,
        "_id_text|'8';'x';7;" + UUID + ";" + OBJECT_ID
      })
  void joinsByEveryKindOfId(String column, String ids) {
    open(settings("{}"));
    deliver(source.created(ORDERS));
    Change[] orders =
        Stream.of(ids.split(";")).map(id -> order(ownParent(id))).toArray(Change[]::new);
    deliver(orders);

    assertThat(joinedBy(column)).hasSameSizeAs(orders);
    assertThat(warnings("JOIN")).isEmpty();
  }

  @Test
  void addsAColumnForLaterTextIdsWithTheNextSnapshot() {
    open(settings("{}"));
    deliver(order(ownParent(OBJECT_ID)));
    deliver(order(ownParent("'10042'")));
    assertThat(warnings("JOIN")).contains("orders", "millrace snapshot");
    restart(settings("{}"));
    deliver(order(ownParent(OBJECT_ID)));
    assertThat(warnings("JOIN")).contains("orders");
    assertThat(columns("orders")).doesNotContain("_id");

    snapshot(ownParent(OBJECT_ID), ownParent("'10042'"));

    assertThat(joinedBy("_id")).hasSize(2).contains("\"10042\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'2026-01'", OBJECT_ID})
  void listsAnIdThatDoesNotFitItsColumn(String id) {
    open(settings("{}"));
    deliver(order("{_id: {$date: 0}, n: 1}"));
    deliver(order("{_id: %s, n: 2}".formatted(id)), order("{_id: '7#row2', n: 3}"));

    assertThat(lines("SELECT n FROM orders WHERE _mismatches IS NOT NULL")).containsExactly("2");
    assertThat(warnings("MISMATCH")).contains("column _id", "--retype");
  }

  @Test
  void oneLaterNumberMakesNoMismatchesOfObjectIds() {
    open(settings("{}"));
    deliver(order("{_id: %s, n: 1}".formatted(OBJECT_ID)));
    deliver(order("{_id: 7, n: 2}"));
    deliver(order("{_id: %s, n: 3}".formatted(OBJECT_ID)));

    assertThat(lines("SELECT n FROM orders WHERE _mismatches IS NOT NULL")).isEmpty();
  }

  @Test
  void namesTheColumnOfObjectsThatFollowTextIds() {
    open(settings("{}"));
    deliver(order("{_id: 'north'}"));
    deliver(order("{_id: {shop: 'north'}}"));

    assertThat(warnings("MISMATCH")).contains("column _id of", "new column _id_");
    assertThat(columns("orders")).doesNotContain("_id__shop");
  }

  @Test
  void takesTypesFromTheSample() {
    open(
        settings("{child_tables: ['items']}")
            .with(sample("{depth: ''}", "{depth: ''}", "{depth: 5, items: [{n: 1}]}")));
    deliver(order("{_id: 1, depth: '', items: [{n: 'none'}]}"));
    deliver(
        order("{_id: 2, depth: 97.8}"), order("{_id: 3, depth: 1828.8, items: [{n: 9}, {n: 10}]}"));

    assertThat(lines("SELECT max(depth), max(n) FROM orders, orders__items"))
        .containsExactly("1828.8|10");
    assertThat(warnings("MISMATCH")).contains("column depth", "items.n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5", "true", "{$date: 0}", "'a'", "[1]", "{a: 1}", UUID, OBJECT_ID})
  void givesTheColumnOfANullFieldTheTypeOfItsFirstValue(String value) {
    TableOptions options = settings("{child_tables: ['items'], history: true}");
    open(options);
    deliver(order("{_id: 1, late: null, indexed: null, items: [{late: null}]}"));
    assertThat(columns("orders__items")).contains("late");
    execute("CREATE INDEX mine ON orders (indexed)");
    restart(options);
    String filled =
        "{_id: 2, late: %1$s, indexed: %1$s, plain: %1$s, items: [{late: %1$s}]}".formatted(value);
    deliver(order(filled));

    assertThat(lines("SELECT DISTINCT type FROM millrace_columns WHERE field_path <> '_id'"))
        .hasSize(1);
    assertThat(lines("SELECT id FROM orders WHERE late = plain AND indexed = plain"))
        .containsExactly("2");
    assertThat(lines("SELECT id FROM orders_history WHERE late = plain")).containsExactly("2");
    assertThat(warnings("MISMATCH") + warnings("COLUMN-STALE")).isEmpty();
    assertSame(options, "2", BsonDocument.parse(filled));
    execute("DROP INDEX mine");
  }

  @Test
  void flattensAnObjectThatWasNullAtFirst() {
    open(settings("{flatten: 1}"));
    deliver(order("{_id: 1, address: null}"));
    deliver(order("{_id: 2, address: {city: 'Lyon', zip: null}}"));
    deliver(order("{_id: 3, address: null}"));

    assertThat(columns("orders"))
        .contains("address__city", "address__zip")
        .doesNotContain("address");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void keepsAViewOfANullFieldRight() {
    open(settings("{}"));
    deliver(order("{_id: 1, gone: null}"));
    execute("CREATE VIEW alive AS SELECT id FROM orders WHERE gone IS NULL");
    deliver(order("{_id: 2, gone: 5}"));

    assertThat(lines("SELECT id FROM alive")).containsExactly("1");
    // Only PostgreSQL refuses the change.
    assertThat(lines("SELECT type FROM millrace_columns WHERE field_path = 'gone'"))
        .containsExactly(warnings("MISMATCH").contains("stays text") ? "text" : "number");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void keepsValuesThatAnOlderVersionWroteToAnUntypedColumn() {
    open(settings("{}"));
    deliver(order("{_id: 1, late: null}"));
    execute("UPDATE orders SET late = 'kept'");
    deliver(order("{_id: 2, late: 5}"));

    assertThat(lines("SELECT late FROM orders ORDER BY id")).containsExactly("kept", "5");
  }

  @Test
  void typesTheColumnOfANullFieldByTheRowsOfARenamedCollection() {
    Namespace temporary = new Namespace("shop", "tmp");
    open(settings("{}"));
    deliver(order("{_id: 1, a: null, b: 1}"));
    execute("CREATE VIEW ids AS SELECT id FROM orders");
    deliver(source.insert(temporary, BsonDocument.parse("{_id: 2, a: 10, b: null, c: null}")));
    deliver(source.rename(temporary, ORDERS));
    deliver(order("{_id: 3, a: 9, c: 9}"), order("{_id: 4, c: 10}"));

    assertThat(lines("SELECT max(a), max(c) FROM orders")).containsExactly("10|10");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void recognizesRandomIdsAsKeysThatArriveOneByOne() {
    open(settings("{flatten: 1}"));
    for (String user : List.of("xK3pQz7LmA", "b9TtW2cVq1", "Hn4sYy8RdE", "p0ZaM5uXk2")) {
      deliver(
          order(
              "{_id: '%1$s', acl: {'*': 1, %1$s: 1}, is: {onMyWayUp: 1, toDoOrNot: 1, aOrBOrCx: 1}}"
                  .formatted(user)));
    }

    assertThat(columns("orders"))
        .contains("acl", "is__onMyWayUp")
        .doesNotContain("is", "acl__p0ZaM5uXk2");
  }

  @Test
  void stopsFlatteningAnObjectThatCollectsKeys() {
    open(settings("{flatten: 1, max_columns: 40}"));
    for (int i = 0; i < 25; i++) {
      deliver(order("{_id: %1$d, seen: {user%1$d: 1}}".formatted(i)));
    }

    assertThat(columns("orders")).contains("seen").doesNotContain("seen__user22");
  }

  @Test
  void namesATextColumnThatGetsNumbers() {
    open(settings("{types: {zip: 'text'}}"));
    deliver(order("{_id: 1, depth: ''}"));
    deliver(order("{_id: 2, depth: 97.8, zip: 8000}"));

    assertThat(warnings("MISMATCH"))
        .contains("--retype shop.orders.depth`")
        .doesNotContain("zip", ": number");
    try (TableView view = place().view(settings("{types: {zip: 'text'}}"), "orders")) {
      for (String value : List.of("1.5", "true", "{$date: 0}")) {
        BsonDocument order =
            BsonDocument.parse("{_id: 2, depth: %1$s, zip: %1$s}".formatted(value));
        assertThat(view.missingValues(ORDERS, RawValue.of(order)))
            .containsExactly(MissingField.of("depth"));
      }
    }
  }

  @Test
  void prefersNamedAndFrequentFields() {
    open(settings("{max_columns: 3, types: {named: 'text'}}").with(sample("{_id: 2, common: 1}")));
    deliver(order("{_id: 1, rare: 1, named: 1}"));

    assertThat(columns("orders")).contains("_id", "common", "named").doesNotContain("rare");
    assertThat(warnings("FIELDS")).contains("orders");
  }

  @Test
  void keepsMapsAsJsonThroughRestartsAndRenames() {
    TableOptions options = settings("{flatten: 2, types: {kept: 'json'}}");
    Namespace temporary = new Namespace("shop", "tmp");
    open(options);
    deliver(
        source.insert(
            temporary,
            BsonDocument.parse(
                "{_id: 1, visits: {%s}, days: {'2024-05-06': 1}, kept: {a: {b: 1}}, address: {city: 'Lyon'}, region: 'north'}"
                    .formatted(keys("u", 320, "{n: 1}")))));
    deliver(source.rename(temporary, ORDERS));
    restart(options);
    String later = "{_id: 2, visits: {ada: 5}, days: {all: 6}}";
    deliver(order(later));

    assertThat(columns("orders"))
        .startsWith("id", "_id", "visits", "days", "kept", "address__city", "region", "document")
        .endsWith("version");
    assertThat(lines("SELECT visits ->> 'ada', days ->> 'all' FROM orders WHERE _id = 2"))
        .containsExactly("5|6");
    assertSame(options, "2", BsonDocument.parse(later));
  }

  @Test
  void asksForASnapshotIfAnObjectTurnsOutToBeAMap() {
    open(settings("{flatten: 1}"));
    deliver(order("{_id: 'a', visits: {ada: 1}}"));
    deliver(
        IntStream.range(0, 30)
            .mapToObj(i -> order("{_id: 'b%1$d', visits: {u%1$d: 1}}".formatted(i)))
            .toArray(Change[]::new));

    assertThat(columns("orders")).contains("visits").doesNotContain("visits__u1");
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @SystemTest
  @ParameterizedTest
  @ValueSource(
      strings = {
        OBJECT_ID,
        UUID,
        "{$date: 0}",
        "12345.67891",
        "'twenty-three characters'",
        "'abcdefghiabcdefghiabcdefghiabcdefghi'",
        "[true, true, true, true]",
        "[]",
        "{street: 'Rue de la Paix 12', city: 'Lyon', country: 'France', zip: 69001}"
      })
  void storesRowsOfAnyWidth(String value) {
    TableOptions options = settings("{max_columns: 1200, child_tables: ['items']}");
    String wide = "{_id: 1, %1$s, items: [{%1$s}]}".formatted(keys("f", 1199, value));
    open(options);
    deliver(order(wide));

    assertSame(options, "1", BsonDocument.parse(wide));
    assertThat(
            lines(
                "SELECT id FROM orders WHERE f280 IS NOT NULL AND (f1198 IS NULL) = (_mismatches IS NOT NULL)"))
        .hasSize(1);
    assertThat(warnings("MISMATCH").contains("no room"))
        .isEqualTo(sink.parts().columnCounts().orElseThrow().mismatches() > 0);
  }

  @SystemTest
  @Test
  void keepsTheHistoryOfAWideRow() {
    open(settings("{max_columns: 1200, history: true}"));
    deliver(order("{_id: 1, %s}".formatted(keys("f", 1199, OBJECT_ID))));

    assertThat(lines("SELECT count(f400) FROM orders_history")).containsExactly("1");
  }

  @Test
  void storesFieldsWithNamesOfAnyLength() {
    String incompressible =
        IntStream.range(0, 200).mapToObj(i -> RowKey.sha256("" + i)).collect(Collectors.joining());
    String document =
        "{_id: 1, '%s': 1, %s}".formatted(incompressible, keys("n".repeat(1_900), 250, "1"));
    open(settings("{}"));
    deliver(order(document));

    assertSame(settings("{}"), "1", BsonDocument.parse(document));
    assertThat(warnings("FIELDS")).contains("2000 bytes");
  }

  @Test
  void storesNoFlattenedObjectThatIsNoMap() {
    TableOptions options = settings("{flatten: 1}");
    String first = "{_id: 1, address: {city: 'Lyon'}, meta: {}, days: {}}";
    open(options);
    deliver(order(first));
    deliver(order("{_id: 2, address: [], days: {'2024': 1}}"));
    deliver(order("{_id: 3, address: {city: 'Bern'}, meta: {a: null}}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(columns("orders")).doesNotContain("meta");
    assertThat(lines("SELECT address FROM orders ORDER BY id"))
        .containsExactly("null", "[]", "null");
    assertSame(options, "1", BsonDocument.parse(first));
  }

  @Test
  void readsOneSampleOfACollection() {
    List<Namespace> asked = new ArrayList<>();
    open(settings("{child_tables: ['items']}").with(ColumnSetup.notingSamples(asked)));
    deliver(order("{_id: 1, items: [{n: 1}]}"));
    assertThat(asked).hasSize(1);
    deliver(source.drop(ORDERS), order("{_id: 1}"));
    assertThat(asked).hasSize(2);
  }

  @Test
  void namesAColumnWithManyTypesOnce() {
    open(settings("{}"));
    deliver(order("{_id: 1, n: 1}"));
    deliver(order("{_id: 2, n: 'x'}"), order("{_id: 3, n: true}"), order("{_id: 4, n: []}"));
    assertThat(warnings("MISMATCH")).containsOnlyOnce("column n ");
  }
}
