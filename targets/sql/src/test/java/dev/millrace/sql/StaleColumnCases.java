package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.hiding;
import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableView;
import dev.millrace.testing.SnapshotMarkers;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a change of settings or of a table, a column has its values, or a warning names it. */
public abstract class StaleColumnCases extends ColumnFixture {
  private static final String ORDER =
      "{_id: 1, code: 1001, address: {city: 'Lyon'}, items: [{n: 1}], days: {'2024': 1}}";

  private void begin(String json) {
    open(settings(json));
    deliver(order(ORDER));
  }

  @Test
  void countsAMissingValueOnceHoweverOftenItsRowIsWritten() {
    open(settings("{child_tables: ['items'], history: true}"));
    deliver(order("{_id: 1, zip: 1, items: [{n: 1}]}"));
    for (int i = 0; i < 3; i++) {
      deliver(order("{_id: 2, zip: 'a', items: [{n: 'b'}, {n: 'c'}], i: %d}".formatted(i)));
      assertThat(sink.parts().missingValues())
          .isEqualTo(
              Map.of(ORDERS, Map.of(MissingField.of("zip"), 1L, MissingField.of("items.n"), 2L)));
    }
    deliver(order("{_id: 2, zip: 2, items: [{n: 'b'}]}"));
    assertThat(sink.parts().missingValues())
        .isEqualTo(Map.of(ORDERS, Map.of(MissingField.of("items.n"), 1L)));
    deliver(order("{_id: 2}"));
    assertThat(sink.parts().missingValues()).isEmpty();
  }

  @Test
  void countsOfMissingValuesFollowTheirRows() {
    Namespace sales = new Namespace("shop", "sales");
    open(settings("{child_tables: ['items']}"));
    deliver(order("{_id: 1, zip: 1, items: [{n: 1}]}"));
    deliver(order("{_id: 2, zip: 'a', items: [{n: 'b'}, {n: 'c'}]}"));
    Map<MissingField, Long> counts =
        Map.of(MissingField.of("zip"), 1L, MissingField.of("items.n"), 2L);
    assertThat(sink.parts().missingValues()).isEqualTo(Map.of(ORDERS, counts));
    try (TableView view = place().view(settings("{child_tables: ['items']}"), "orders")) {
      assertThat(view.countMissingValues(ORDERS)).contains(counts);
    }

    deliver(source.rename(ORDERS, sales));
    assertThat(sink.parts().missingValues()).isEqualTo(Map.of(sales, counts));
    deliver(source.drop(sales));
    assertThat(sink.parts().missingValues()).isEmpty();
  }

  @Test
  void namesColumnsWhoseConfiguredTypesDoNotFit() {
    open(settings("{types: {placed_on: 'timestamp', price: 'number'}}"));
    deliver(order("{_id: 1, placed_on: '06/05/2024', price: '12.50 EUR'}"));

    assertThat(warnings("MISMATCH"))
        .contains("column placed_on", "column price")
        .doesNotContain("12.50");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}|{flatten: 1}|address__city",
        "{exclude: ['code']}|{}|code",
        "{include: ['code']}|{}|address",
        "{include: ['code']}|{include: ['code', 'items']}|items",
        "{max_columns: 2}|{}|items",
        "{child_tables: ['items']}|{}|items",
        "{}|{types: {'address.city': 'text'}}|address__city",
        "{flatten: 1}|{flatten: 1, types: {'days.2024': 'text'}}|days__2024",
        "{flatten: 1, types: {address: 'json'}}|{flatten: 1}|address__city",
        "{flatten: 1}|{}|address",
        "{flatten: 1}|{flatten: 1, types: {address: 'json'}}|address"
      })
  void fillsTheColumnsOfOtherSettings(String before, String after, String column) {
    begin(before);
    restart(settings(after));
    deliver(order(ORDER));
    restart(settings(after));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);

    snapshot(ORDER);

    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT count(%s) FROM orders".formatted(column))).containsExactly("1");
  }

  @Test
  void asksForASnapshotAlsoIfRowsAreKept() {
    begin("{on_drop: 'keep'}");
    restart(settings("{on_drop: 'keep', flatten: 1}"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(warnings("COLUMN-UNFILLED")).contains("orders", "millrace snapshot");
  }

  @Test
  void namesColumnsThatTheSettingsLeaveBehind() {
    begin("{}");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
    restart(settings("{exclude: ['address'], types: {code: 'text'}, max_columns: 400}"));

    assertThat(warnings("COLUMN-STALE")).contains("(address)", "(code)", "tables upgrade");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void namesARenamedColumnAndFillsItWhenItIsBack() {
    begin("{}");
    execute("ALTER TABLE orders RENAME COLUMN code TO mine");
    deliver(order("{_id: 1, code: 2}"));
    assertThat(warnings("COLUMN-STALE")).contains("(code)", "renamed");

    execute("ALTER TABLE orders RENAME COLUMN mine TO code");
    restart(settings("{}"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @Test
  void namesAColumnThatAPersonGaveAnotherType() {
    begin("{}");
    execute("ALTER TABLE orders DROP COLUMN code");
    execute("ALTER TABLE orders ADD COLUMN code SMALLINT");
    restart(settings("{}"));
    deliver(order("{_id: 1, code: 2.5}"));

    assertThat(warnings("COLUMN-STALE")).contains("(code)", "round");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{_id: 2, code: 5}|false",
        "{_id: 2, days: {all: 1}}|true",
        "{_id: 2, code: 'x'}|true"
      })
  void takesASnapshotIfARefillCannotBringAllValues(String document, boolean isDue) {
    begin("{flatten: 1}");
    execute("CREATE VIEW codes AS SELECT code FROM orders");
    Namespace temporary = new Namespace("shop", "tmp");
    deliver(
        source.insert(temporary, BsonDocument.parse(document)), source.rename(temporary, ORDERS));

    assertThat(sink.parts().suspended().containsKey(ORDERS)).isEqualTo(isDue);
  }

  @Test
  void changesATypeAndKeepsItsIndexesAndTheCommitPoint() {
    begin("{}");
    close();
    execute("CREATE INDEX mine ON orders (id) WHERE code IS NOT NULL");
    execute(
        "INSERT INTO millrace_commits (pipeline, consistent, reason, excluded) VALUES ('orders', true, '', '[]')");

    upgradeAll(settings("{types: {code: 'text'}}"));

    assertThat(lines("SELECT consistent FROM millrace_commits"))
        .containsExactly(place().truth(true));
    execute("DROP INDEX mine");
  }

  @Test
  void refusesATypeThatWouldCostAConstraint() {
    begin("{}");
    close();
    execute("ALTER TABLE orders DROP COLUMN code");
    execute("ALTER TABLE orders ADD COLUMN code NUMERIC CHECK (code > 0)");

    assertThatThrownBy(() -> upgradeAll(settings("{types: {code: 'text'}}")))
        .hasMessageContainingAll(place().dialect().code("COLUMNS"), "code", "constraint");
    assertThat(lines("SELECT type FROM millrace_columns WHERE column_name = 'code'"))
        .containsExactly("number");
  }

  @Test
  void leadsToAColumnForTheHashesOfNumbers() {
    begin("{}");
    restart(settings("{}").with(hiding("code")));
    snapshot("{_id: 1, code: 'hash'}");
    assertThat(lines("SELECT code FROM orders")).containsExactly("null");
    assertThat(warnings("MISMATCH"))
        .contains("`millrace tables upgrade --retype shop.orders.code`");
    close();

    upgradeAll(settings("{types: {code: 'text'}}"));
    open(settings("{types: {code: 'text'}}").with(hiding("code")));
    snapshot("{_id: 1, code: 'hash'}");

    assertThat(lines("SELECT code, _mismatches FROM orders")).containsExactly("hash|null");
  }

  @Test
  void emptiesPrivateColumnsThatNoSnapshotWrites() {
    open(settings("{soft_deletes: true, child_tables: ['items']}"));
    deliver(order("{_id: 1, card: '4000', to: {mail: 'a@b'}, n: 1, items: [{pin: 5, n: 2}]}"));
    restart(settings("{soft_deletes: true}").with(hiding("card", "to.mail", "items.pin")));
    snapshot("{_id: 2, card: 'hash'}");
    snapshot();

    assertThat(lines("SELECT card, \"to\", n FROM orders ORDER BY id"))
        .containsExactly("null|null|1", "hash|null|null");
    assertThat(lines("SELECT pin, n FROM orders__items")).containsExactly("null|2");
    assertThat(warnings("PRIVATE-DELETED")).contains("DELETE FROM");
    assertThat(warnings("COLUMN-STALE")).contains("orders__items");
  }

  @Test
  void keepsTheHashesOfDeletedRows() {
    open(settings("{soft_deletes: true}").with(hiding("card")));
    deliver(order("{_id: 1, card: 'hash'}"));
    snapshot();

    assertThat(lines("SELECT card FROM orders WHERE deleted_at IS NOT NULL"))
        .containsExactly("hash");
  }

  @Test
  void writesChangesWhileASnapshotIsDue() {
    begin("{}");
    restart(settings("{flatten: 1}"));
    deliver(order("{_id: 77}"));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(lines("SELECT id FROM orders")).contains("77");
  }

  @Test
  void keepsAndNamesRowsWithClearValuesInATableWithoutVersions() {
    begin("{}");
    execute("ALTER TABLE orders DROP COLUMN version");
    restart(settings("{}").with(ColumnSetup.hiding("code")));
    Generation next = source.generation();
    deliver(new Change.Reset(ORDERS, next, true), new Change.Swept(ORDERS, next, true));
    assertThat(lines("SELECT id FROM orders")).containsExactly("1");
    assertThat(warnings("PRIVATE-KEPT")).contains("the settings keep them");
  }

  @Test
  void keepsAndNamesTheClearValuesOfARejectedDocument() {
    String related = "{child_tables: ['items'], history: true}";
    open(settings(related));
    deliver(order("{_id: 1, card: '4000', items: [{n: 1}]}"), order("{_id: 2, card: '5000'}"));
    execute("CREATE UNIQUE INDEX one_card ON orders (card)");
    restart(settings(related).with(hiding("card")));
    Generation next = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, next), order("{_id: 2, card: '5000'}"));
    deliver(order("{_id: 1, card: '5000'}"), SnapshotMarkers.swept(ORDERS, next));

    assertThat(lines("SELECT parent_id FROM orders__items")).containsExactly("1");
    assertThat(lines("SELECT card FROM orders_history WHERE id = '1' AND valid_to IS NULL"))
        .containsExactly("4000");
    String condition =
        warnings("PRIVATE-KEPT").replaceAll("(?s).*( WHERE .*) can have clear.*", "$1");
    assertThat(lines("SELECT id, card FROM orders" + condition)).containsExactly("1|4000");
  }

  @Test
  void takesNoSnapshotThatWouldEmptyATableWithoutVersions() {
    begin("{}");
    execute("ALTER TABLE orders DROP COLUMN version");
    restart(settings("{flatten: 1}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(warnings("COLUMN-UNFILLED")).contains("orders");
  }

  @Test
  void namesTheColumnOfAFlattenedObjectAndFillsItOnRequest() {
    begin("{}");
    restart(settings("{flatten: 1}"));
    snapshot(ORDER);
    assertThat(warnings("COLUMN-STALE")).contains("(address)", "json");
    restart(settings("{flatten: 1, types: {address: 'json'}}"));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    snapshot(ORDER);
    assertThat(lines("SELECT address ->> 'city' FROM orders")).containsExactly("Lyon");
  }

  @Test
  void keepsAndNamesWhatMayBeHashesOfAnOlderVersion() {
    open(settings("{soft_deletes: true, child_tables: ['items']}"));
    deliver(order("{_id: 1, card: 'hash', n: 1, items: [{pin: '***'}]}"));
    execute("UPDATE millrace_columns SET private_paths = NULL");
    for (int i = 0; i < 2; i++) {
      restart(settings("{soft_deletes: true}").with(hiding("card", "n", "items.pin")));
      snapshot();
      assertThat(lines("SELECT card, n, pin FROM orders, orders__items"))
          .containsExactly("hash|null|***");
      assertThat(warnings("PRIVATE-KEPT")).contains("(card)", "(pin)");
    }
    warnings("PRIVATE-KEPT")
        .lines()
        .filter(it -> it.contains("UPDATE"))
        .forEach(it -> execute(it.substring(it.indexOf("UPDATE"))));
    assertThat(lines("SELECT card, pin FROM orders, orders__items")).containsExactly("null|null");
  }
}
