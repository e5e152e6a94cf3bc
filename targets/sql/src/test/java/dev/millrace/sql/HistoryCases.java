package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.hiding;
import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.batch.TableLimitBatch;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A history has one state for each row and time, of one collection, and no unreported private
 * value.
 */
public abstract class HistoryCases extends ColumnFixture {
  private static final TableOptions HISTORY = settings("{history: true}");
  private static final Namespace NEXT = new Namespace("shop", "next");

  private static Changes at(int second) {
    return new Changes((1_700_000_040L + second) << 32 | 1);
  }

  private static Change put(int second, Namespace namespace, String json) {
    return at(second).insert(namespace, BsonDocument.parse(json));
  }

  /** The id, first second and last second of the states that a query by time can find. */
  private List<String> periods() {
    return lines(
        "SELECT id, substr(CAST(valid_from AS TEXT), 18, 2), substr(CAST(valid_to AS TEXT), 18, 2) FROM orders_history WHERE valid_to IS NULL OR valid_to <> valid_from ORDER BY 1, 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soft_deletes: true", "on_drop: 'keep'"})
  void beginsTheStatesOfARefillWithItsRename(String more) {
    open(settings("{history: true, %s}".formatted(more)));
    deliver(put(10, ORDERS, "{_id: 'a', n: 'text'}"));
    deliver(put(20, NEXT, "{_id: 'a', n: 2}"), put(21, NEXT, "{_id: 'b', n: 2}"));
    deliver(at(30).rename(NEXT, ORDERS), put(40, ORDERS, "{_id: 'b', n: 3}"));
    assertThat(periods()).containsExactly("a|10|30", "a|30|null", "b|30|40", "b|40|null");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tmp.agg_out.1", "tmp.mr.orders_1", "tmpAb3de.renameCollection"})
  void leavesNoTableOfATemporaryCollection(String name) {
    Namespace temporary = new Namespace("shop", name);
    open(settings("{history: true, child_tables: ['items']}"));
    deliver(put(10, ORDERS, "{_id: 'a', n: 1}"), put(20, temporary, "{_id: 'a', items: [1]}"));
    deliver(at(30).rename(temporary, ORDERS));
    assertThat(periods()).containsExactly("a|10|30", "a|30|null");
    assertThat(place().tables()).contains("orders").noneMatch(it -> it.startsWith("tmp"));
  }

  @Test
  void avoidsTheReservedPrefixForACollectionNamedMillrace() {
    open(settings("{history: true, child_tables: ['items']}"));
    deliver(put(10, new Namespace("shop", "millrace"), "{_id: 'a', items: [1]}"));
    assertThat(place().tables()).contains("millrace", "_millrace_history", "_millrace__items");
  }

  @Test
  void recordsNoTimeTwiceAfterThePositionWasSetBack() {
    open(HISTORY);
    for (int i = 0; i < 2; i++) {
      deliver(
          put(10, ORDERS, "{_id: 'a'}"),
          at(20).delete(ORDERS, new BsonString("a")),
          at(30).drop(ORDERS),
          put(40, ORDERS, "{_id: 'b'}"));
    }
    assertThat(periods()).containsExactly("a|10|20", "b|40|null");
  }

  @Test
  void keepsTheTablesOfTenantsApart() {
    Namespace south = new Namespace("south", "orders");
    open(HISTORY);
    deliver(put(10, ORDERS, "{_id: 'a'}"));
    deliver(put(11, south, "{_id: 'a'}"), at(20).dropDatabase("shop"), at(21).drop(south));
    restart(HISTORY);
    deliver(put(30, south, "{_id: 'a'}"), put(31, new Namespace("east", "orders"), "{_id: 'a'}"));
    deliver(put(40, ORDERS, "{_id: 'a'}"));
    assertThat(lines("SELECT table_name FROM millrace_collections ORDER BY database_name"))
        .containsExactly("east.orders", "orders", "south.orders");
    assertThat(periods()).containsExactly("a|10|20", "a|40|null");
  }

  @Test
  void givesNoTenantTheHistoryOfAnUnknownOne() {
    open(HISTORY);
    deliver(put(10, ORDERS, "{_id: 'a'}"));
    deliver(put(11, new Namespace("south", "orders"), "{_id: 'a'}"), at(20).drop(ORDERS));
    execute("DROP TABLE millrace_former_tables");
    restart(HISTORY);
    deliver(put(30, new Namespace("east", "orders"), "{_id: 'a'}"));
    assertThat(periods()).containsExactly("a|10|20");
  }

  @Test
  void warnsIfACollectionContinuesTheHistoryOfAnUnknownOne() {
    open(HISTORY);
    deliver(put(10, ORDERS, "{_id: 'a'}"), at(20).drop(ORDERS));
    deliver(put(30, ORDERS, "{_id: 'a'}"), at(40).drop(ORDERS));
    assertThat(warnings("HISTORY-OWNER")).isEmpty();
    execute("DROP TABLE millrace_former_tables");
    restart(HISTORY);
    deliver(put(50, ORDERS, "{_id: 'a'}"));
    assertThat(warnings("HISTORY-OWNER")).contains("orders_history");
    execute("ALTER TABLE orders_history RENAME TO older");
    restart(HISTORY);
    assertThat(periods()).containsExactly("a|50|null");
  }

  @Test
  void appliesTheTableLimitOnlyToABatchOfSeveralCollections() {
    open(HISTORY);
    Parcel parcel = new TableLimitBatch(sink.newParcel(), HISTORY.columns().rules(), 1);
    parcel.add(order("{_id: 1}"));
    assertThat(parcel.isFull()).isFalse();
    parcel.add(put(10, NEXT, "{_id: 1}"));
    assertThat(parcel.isFull()).isTrue();
  }

  @Test
  void warnsWithoutPostImages() {
    open(
        HISTORY.with(
            new DeclaredTypes() {
              @Override
              public Map<String, ColumnType> of(Namespace namespace) {
                return Map.of();
              }

              @Override
              public boolean lacksPostImages(Namespace namespace) {
                return namespace.equals(ORDERS);
              }
            }));
    deliver(put(10, ORDERS, "{_id: 1}"), put(11, NEXT, "{_id: 1}"));
    assertThat(warnings("HISTORY-IMAGES")).contains("shop.orders").doesNotContain("shop.next");
  }

  @Test
  void namesOldStatesWithPrivateValuesUntilTheyAreDeleted() {
    TableOptions hidden = HISTORY.with(hiding("card"));
    open(HISTORY);
    deliver(order("{_id: 1, card: '4000'}"));
    restart(hidden);
    snapshot("{_id: 1, card: 'hash'}");
    deliver(put(10, ORDERS, "{_id: 1, card: 'later'}"));
    restart(hidden);
    String warning = warnings("PRIVATE-HISTORY");
    execute(warning.substring(warning.indexOf("DELETE FROM")));
    assertThat(lines("SELECT card FROM orders_history ORDER BY 1"))
        .containsExactly("hash", "later");
    restart(hidden);
    assertThat(warnings("PRIVATE-HISTORY") + warnings("PRIVATE-KEPT")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{history: true}", "{on_drop: 'keep'}", "{soft_deletes: true}"})
  void namesWhatADroppedCollectionLeftOfNewPrivateFields(String json) {
    open(settings(json).with(hiding("pin")));
    deliver(order("{_id: 1, card: '4000'}"), source.drop(ORDERS));
    restart(settings(json).with(hiding("pin")));
    assertThat(warnings("PRIVATE-KEPT")).isEmpty();
    restart(settings(json).with(hiding("pin", "card")));
    assertThat(warnings("PRIVATE-KEPT")).contains("table orders");
  }

  @Test
  void endsTheStatesOfADroppedCollectionWhoseTableAPersonDroppedFirst() {
    open(settings("{history: true}"));
    deliver(order("{_id: 1}"));
    execute("DROP TABLE orders");
    deliver(source.drop(ORDERS));
    assertThat(lines("SELECT id FROM orders_history WHERE valid_to IS NOT NULL"))
        .containsExactly("1");
  }

  @Test
  void warnsOnceIfItIsUnknownWhichFieldsWerePrivate() {
    TableOptions hidden = HISTORY.with(hiding("card"));
    open(hidden);
    deliver(order("{_id: 1, card: 'hash'}"), order("{_id: 1, card: 'other'}"));
    execute("DROP TABLE millrace_private_fields");
    restart(hidden);
    assertThat(warnings("PRIVATE-KEPT"))
        .contains("orders_history", "If you made them private later");
    restart(hidden);
    snapshot("{_id: 1, card: 'other'}");
    assertThat(warnings("PRIVATE-HISTORY") + warnings("PRIVATE-KEPT")).isEmpty();
  }

  @Test
  void namesTheRowsFromATimeWithoutThePrivateRule() {
    TableOptions hidden = HISTORY.with(hiding("card", "pin"));
    open(hidden);
    deliver(order("{_id: 1, card: 'hash'}"));
    restart(HISTORY.with(hiding("pin")));
    deliver(order("{_id: 1, card: '4000'}"));
    assertThat(warnings("PRIVATE-KEPT")).isEmpty();
    restart(hidden);
    assertThat(warnings("PRIVATE-KEPT")).contains("table orders can", "table orders_history can");
    snapshot("{_id: 1, card: 'hash'}");
    assertThat(warnings("PRIVATE-HISTORY")).contains("orders_history");
  }

  @Test
  void remembersPrivateFieldsThroughAnUpgradeOfTables() {
    open(TableOptions.USUAL.with(hiding("card")));
    deliver(order("{_id: 1, card: 'hash'}"));
    close();
    upgradeAll(HISTORY);
    assertThat(lines("SELECT table_name, paths FROM millrace_private_fields ORDER BY 1"))
        .containsExactly("orders|card", "orders_history|card");
  }

  @Test
  void replacesThePrivateValuesOfDeadLetters() {
    open(HISTORY);
    deliver(order("{_id: 1, n: 1}"));
    execute("CREATE UNIQUE INDEX one ON orders (n)");
    deliver(order("{_id: 2, n: 1, card: '4000'}"), order("{_id: 3, n: 1, card: '4000'}"));
    restart(HISTORY.with(hiding("card")));
    snapshot("{_id: 1, n: 1}", "{_id: 2, n: 1}");
    assertThat(lines("SELECT document FROM millrace_dead_letters"))
        .singleElement()
        .asString()
        .doesNotContain("4000");
  }
}
