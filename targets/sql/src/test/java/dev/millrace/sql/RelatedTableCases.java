package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.SnapshotMarkers;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Child tables and histories beside everything else that happens to tables. */
public abstract class RelatedTableCases extends ColumnFixture {
  static final Namespace ORDERS2 = new Namespace("shop", "orders2");

  static FieldRules rules(List<String> children, boolean history) {
    return rules(children, history, Map.of(), List.of());
  }

  static FieldRules rules(
      List<String> children, boolean history, Map<String, ColumnType> types, List<String> key) {
    return new FieldRules(0, false, List.of(), List.of(), Map.of(), types, key, children, history);
  }

  static TableOptions options(String pattern, FieldRules rules, boolean keep, boolean soft) {
    TableOptions usual = TableOptions.USUAL;
    return new TableOptions(usual.json(), usual.name(), keep, soft)
        .with(ColumnOptions.USUAL.with(new ColumnRules(FieldRules.USUAL, Map.of(pattern, rules))));
  }

  static TableOptions options(String pattern, FieldRules rules) {
    return options(pattern, rules, false, false);
  }

  @Test
  void givesAHistoryASecondColumnForAnotherType() {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', total: 1}"));
    deliver(source.drop(ORDERS));
    deliver(order("{_id: 'b', total: 'free'}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT id, total, total_2 FROM orders_history ORDER BY id"))
        .containsExactly("a|1|null", "b|null|free");
  }

  @Test
  void tellsNamesInAHistoryApartByLetterCase() {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', total: 1}"));
    deliver(source.drop(ORDERS));
    deliver(order("{_id: 'b', Total: 2}"));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void keepsFieldsNamedLikeColumnsOfAHistory() {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', total: 1}"));
    deliver(order("{_id: 'b', VALID_FROM: 2}"));
    deliver(order("{_id: 'c', VALID_FROM: 2}"));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void keepsFieldsThatCameWhileThereWasNoHistory() {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', total: 1}"));
    close();
    open(options("orders", rules(List.of(), false)));
    deliver(order("{_id: 'b', valid_from: 'x'}"));
    close();
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'c', valid_from: 'x'}"));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void completesChildTablesThatWereSwitchedOff() {
    open(options("orders", rules(List.of("items"), false)));
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"), order("{_id: 'b', items: [{sku: 'y'}]}"));
    close();
    open(options("orders", rules(List.of(), false)));
    deliver(order("{_id: 'a', items: [{sku: 'z'}]}"), source.delete(ORDERS, new BsonString("b")));
    close();
    open(options("orders", rules(List.of("items"), false)));
    boolean snapshot = sink.parts().suspended().containsKey(ORDERS);
    assertThat(lines("SELECT parent_id, sku FROM orders__items").equals(List.of("a|z")) || snapshot)
        .as(lines("SELECT parent_id, sku FROM orders__items") + " " + sink.parts().suspended())
        .isTrue();
  }

  @Test
  void completesAHistoryThatWasSwitchedOff() {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', n: 1}"), order("{_id: 'b', n: 1}"));
    close();
    open(options("orders", rules(List.of(), false)));
    deliver(
        order("{_id: 'a', n: 2}"),
        order("{_id: 'c', n: 3}"),
        source.delete(ORDERS, new BsonString("b")));
    close();
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'd', n: 4}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT id, n FROM orders_history WHERE valid_to IS NULL ORDER BY id"))
        .containsExactly("a|2", "c|3", "d|4");
  }

  private void renamed(TableOptions options, boolean view, boolean target) {
    open(options);
    if (target) {
      deliver(source.insert(ORDERS2, BsonDocument.parse("{_id: 'a', items: [{sku: 'old'}]}")));
    }
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    if (view) {
      execute("CREATE VIEW v AS SELECT id FROM orders");
    }
    deliver(source.rename(ORDERS, ORDERS2));
    boolean snapshot = sink.parts().suspended().containsKey(ORDERS2);
    List<String> lines =
        columns("orders2__items").contains("sku")
            ? lines("SELECT parent_id, sku FROM orders2__items")
            : List.of("no column sku");
    assertThat(snapshot || lines.equals(List.of("a|x")))
        .as(lines + " " + sink.parts().suspended())
        .isTrue();
  }

  @Test
  void completesChildTablesAfterARenameOfATableWithAView() {
    renamed(options("orders*", rules(List.of("items"), false)), true, false);
  }

  @Test
  void completesChildTablesAfterARenameOverMarkedRows() {
    renamed(options("orders*", rules(List.of("items"), false), false, true), false, true);
  }

  @Test
  void completesChildTablesAfterARenameOverKeptRows() {
    renamed(options("orders*", rules(List.of("items"), false), true, false), false, true);
  }

  @Test
  void completesATableWhileAnotherOneRejectsWrites() {
    Namespace bad = new Namespace("shop", "bad");
    open(options("orders*", rules(List.of("items"), false)));
    deliver(
        order("{_id: 'a', items: [{sku: 'x'}]}"),
        source.insert(bad, BsonDocument.parse("{_id: 1}")));
    execute("ALTER TABLE bad RENAME COLUMN document TO hidden");
    deliver(source.rename(ORDERS, ORDERS2), source.insert(bad, BsonDocument.parse("{_id: 2}")));
    assertThat(
            lines("SELECT parent_id FROM orders2__items").equals(List.of("a"))
                || sink.parts().suspended().containsKey(ORDERS2))
        .as("" + sink.parts().suspended())
        .isTrue();
  }

  @Test
  void beginsAHistoryWithAnUpgrade() {
    open(ColumnOptions.NONE);
    deliver(order("{_id: 'a', n: 1}"));
    close();
    TableOptions options = options("orders", rules(List.of(), true));
    upgradeAll(options);
    open(options);
    assertThat(lines("SELECT id, n, valid_from IS NULL FROM orders_history"))
        .containsExactly("a|1|" + place().truth(false));
  }

  @Test
  void changesTypesInChildTables() {
    open(options("orders", rules(List.of("items"), false)));
    deliver(order("{_id: 'a', items: [{sku: 5}]}"));
    close();
    TableOptions options =
        options(
            "orders",
            rules(List.of("items"), false, Map.of("items.sku", ColumnType.TEXT), List.of()));
    upgradeAll(options);
    open(options);
    deliver(order("{_id: 'a', items: [{sku: 'x5'}]}"));
    assertThat(
            lines("SELECT sku FROM orders__items").equals(List.of("x5"))
                || sink.parts().suspended().containsKey(ORDERS))
        .isTrue();
  }

  @Test
  void changesATypeWithoutTheHistoryThatAPersonDropped() throws SQLException {
    open(options("orders", rules(List.of(), true)));
    deliver(order("{_id: 'a', zip: 1}"));
    close();
    execute("DROP TABLE orders_history");
    assertThat(typeInOrders("zip")).isNotEqualToIgnoringCase("text");

    upgradeAll(
        options("orders", rules(List.of(), true, Map.of("zip", ColumnType.TEXT), List.of())));

    assertThat(typeInOrders("zip")).isEqualToIgnoringCase("text");
    assertThat(lines("SELECT id FROM orders")).containsExactly("a");
  }

  @Test
  void changesTheTypeOfAKeyColumn() throws SQLException {
    open(options("orders", rules(List.of(), false, Map.of(), List.of("c", "p"))));
    deliver(order("{_id: {c: 1, p: 2}}"));
    close();
    String number = typeInOrders("c");
    assertThat(number).isNotEqualToIgnoringCase("text");
    TableOptions asText =
        options(
            "orders", rules(List.of(), false, Map.of("_id.c", ColumnType.TEXT), List.of("c", "p")));

    upgradeAll(asText);

    assertThat(typeInOrders("c")).isEqualToIgnoringCase("text");
    assertThat(typeInOrders("p")).isEqualTo(number);
    open(asText);
    Generation snapshot = source.generation();
    deliver(
        SnapshotMarkers.reset(ORDERS, snapshot),
        source.read(ORDERS, BsonDocument.parse("{_id: {c: 1, p: 2}}"), snapshot),
        order("{_id: {c: 'x', p: 3}}"));
    assertThat(lines("SELECT c, p FROM orders ORDER BY p")).containsExactly("1|2", "x|3");
  }

  private String typeInOrders(String column) throws SQLException {
    try (Connection connection = place().connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT %s FROM orders".formatted(column))) {
      return rows.getMetaData().getColumnTypeName(1);
    }
  }

  @Test
  void startsWithATableThatRejectsWrites() {
    Namespace fine = new Namespace("shop", "fine");
    TableOptions options = options("orders", rules(List.of("items"), false));
    open(options);
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    execute("ALTER TABLE orders RENAME COLUMN document TO hidden");
    deliver(order("{_id: 'b', items: [{sku: 'x'}]}"));
    deliver(source.insert(fine, BsonDocument.parse("{_id: 1}")));
    assertThat(sink.parts().suspended()).containsKey(ORDERS);
    close();
    open(options);
    deliver(source.insert(fine, BsonDocument.parse("{_id: 2}")));
  }

  @Test
  void dropsATableWithItsOwnIndex() {
    open(options("orders", rules(List.of(), false, Map.of(), List.of("c", "p"))));
    deliver(order("{_id: {c: 1, p: 2}}"));
    deliver(source.drop(ORDERS));
    assertThat(place().tables()).doesNotContain("orders");
  }

  @Test
  void rejectsADocumentThatAChildTableRejects() {
    open(options("orders", rules(List.of("items"), false)));
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    execute("CREATE UNIQUE INDEX only_one ON orders__items (sku)");
    deliver(
        order("{_id: 'c', items: [{sku: 'q'}]}"),
        order("{_id: 'b', items: [{sku: 'p'}, {sku: 'x'}, {sku: 'r'}]}"),
        order("{_id: 'd', items: [{sku: 's'}]}"),
        order("{_id: 'e', items: [{sku: 't'}]}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT parent_id, sku FROM orders__items ORDER BY 1"))
        .containsExactly("a|x", "c|q", "d|s", "e|t");
  }

  @Test
  void acceptsAnyNames() {
    Namespace odd = new Namespace("shop", "o\"d%d?{s}'ä" + "x".repeat(60));
    String field = "i\"t%e?m's {fn}";
    open(options("*", rules(List.of(field), true)));
    for (int i = 0; i < 3; i++) {
      BsonDocument item =
          new BsonDocument("p\"r%i?ce' {d}", new BsonInt32(i)).append("id", new BsonInt32(2));
      deliver(
          source.insert(
              odd,
              new BsonDocument("_id", new BsonString("a" + i))
                  .append(field, new BsonArray(List.of(item)))
                  .append("n%s?" + i, new BsonInt32(1))));
    }
    deliver(source.delete(odd, new BsonString("a1")));
    assertThat(sink.parts().suspended()).isEmpty();
    deliver(source.rename(odd, ORDERS2));
    deliver(source.drop(ORDERS2));
  }

  @Test
  void startsAgainAfterAPersonDroppedTheTable() {
    open(options("orders", rules(List.of("items"), true)));
    deliver(order("{_id: 'a', n: 1, items: [{sku: 'x'}]}"));
    execute("DROP TABLE orders");
    close();
    open(options("orders", rules(List.of("items"), true)));
    deliver(order("{_id: 'b', n: 'text', items: [{sku: 'y'}]}"));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  private void send(CopyState copy, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(copy)).await();
  }

  @Test
  void renamesTablesWithKeyColumns() {
    open(options("orders*", rules(List.of("items"), false, Map.of(), List.of("c", "p"))));
    deliver(order("{_id: {c: 1, p: 2}, items: [{sku: 'x'}]}"));
    deliver(source.rename(ORDERS, ORDERS2));
    assertThat(
            lines("SELECT count(*) FROM orders2__items").equals(List.of("1"))
                || sink.parts().suspended().containsKey(ORDERS2))
        .isTrue();
  }

  @Test
  void forgetsACollectionThatWasRenamedAndDropped() {
    Namespace archive = new Namespace("shop", "archive");
    open(options("orders", rules(List.of("items"), false)));
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    deliver(source.rename(ORDERS, archive), source.drop(archive));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void fillsChildTablesWithAnUpgrade() {
    open(ColumnOptions.NONE);
    deliver(order("{_id: 'a', items: [{sku: 'x'}]}"));
    close();
    TableOptions options = options("orders", rules(List.of("items"), false));
    upgradeAll(options);
    open(options);
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT parent_id, sku FROM orders__items")).containsExactly("a|x");
  }

  @Test
  void recordsRowsThatJoinOthers() {
    // Types differ, so that rows are copied one by one.
    open(options("orders*", rules(List.of(), true), true, true));
    deliver(source.insert(ORDERS2, BsonDocument.parse("{_id: 'b', n: 'text'}")));
    deliver(order("{_id: 'a', n: 5, at: {$date: 0}, o: {x: 1}, l: [1]}"));
    deliver(source.rename(ORDERS, ORDERS2));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT id, n FROM orders2 ORDER BY id")).containsExactly("a|5", "b|text");
    assertThat(lines("SELECT id, n FROM orders2_history ORDER BY id"))
        .containsExactly("a|5", "b|text");
  }

  @Test
  void staysExactDuringASnapshot() {
    open(options("orders", rules(List.of("items"), true)));
    deliver(
        order("{_id: 'a', n: 1, items: [{sku: 'a1'}]}"),
        order("{_id: 'b', n: 1, items: [{sku: 'b1'}]}"),
        order("{_id: 'c', n: 1, items: [{sku: 'c1'}]}"));
    Generation snapshot = source.generation();
    Change old =
        source.read(ORDERS, BsonDocument.parse("{_id: 'a', n: 1, items: [{sku: 'a1'}]}"), snapshot);
    deliver(
        SnapshotMarkers.reset(ORDERS, snapshot), order("{_id: 'a', n: 2, items: [{sku: 'a2'}]}"));
    deliver(
        old,
        source.read(
            ORDERS, BsonDocument.parse("{_id: 'c', n: 1, items: [{sku: 'c1'}]}"), snapshot));
    deliver(SnapshotMarkers.swept(ORDERS, snapshot));
    assertThat(lines("SELECT parent_id, sku FROM orders__items ORDER BY 1"))
        .containsExactly("a|a2", "c|c1");
    assertThat(lines("SELECT id, n FROM orders_history WHERE valid_to IS NULL ORDER BY 1"))
        .containsExactly("a|2", "c|1");
    assertThat(lines("SELECT count(*) FROM orders_history")).containsExactly("4");
  }

  @Test
  void asksForSnapshotsOfSwappedCollections() {
    Namespace tmp = new Namespace("shop", "tmp");
    open(options("*", rules(List.of("items"), false)));
    deliver(
        order("{_id: 'a', items: [{sku: 'x'}]}"),
        source.insert(ORDERS2, BsonDocument.parse("{_id: 'b', items: [{sku: 'y'}]}")));
    deliver(
        source.rename(ORDERS, tmp), source.rename(ORDERS2, ORDERS), source.rename(tmp, ORDERS2));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS, ORDERS2);
  }

  @Test
  void recordsADocumentThatCameBackBesideMarkedRows() {
    open(options("orders", rules(List.of("items"), true), false, true));
    deliver(
        order("{_id: 'a', n: 1, items: [{sku: 'x'}]}"),
        source.delete(ORDERS, new BsonString("a")),
        order("{_id: 'a', n: 2, items: [{sku: 'y'}]}"));
    assertThat(lines("SELECT id, n, valid_to IS NULL FROM orders_history ORDER BY n"))
        .containsExactly("a|1|" + place().truth(false), "a|2|" + place().truth(true));
    assertThat(lines("SELECT sku FROM orders__items")).containsExactly("y");
    deliver(source.drop(ORDERS));
    assertThat(lines("SELECT count(*) FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("0");
    assertThat(lines("SELECT count(*) FROM orders__items")).containsExactly("0");
  }

  @Test
  void recordsADocumentThatCameBack() {
    open(options("orders", rules(List.of("items"), true), false, false));
    deliver(
        order("{_id: 'a', n: 1}"),
        source.delete(ORDERS, new BsonString("a")),
        order("{_id: 'a', n: 1}"));
    assertThat(lines("SELECT id, n, valid_to IS NULL FROM orders_history ORDER BY 3"))
        .containsExactly("a|1|" + place().truth(false), "a|1|" + place().truth(true));
  }

  @Test
  void leavesTablesOfOtherPipelinesAlone() {
    Namespace other = new Namespace("eu", "orders");
    TableOptions options = options("orders", rules(List.of("items"), true));
    try (Sink second = place().open(TableOptions.USUAL.with(ColumnOptions.NONE), "second")) {
      second.fence(TERM, Optional.empty());
      Parcel parcel = second.newParcel();
      parcel.add(source.insert(other, BsonDocument.parse("{_id: 1, items: [{sku: 'x'}]}")));
      parcel.send(source.checkpoint(TERM).with(CopyStates.copied(other))).await();
    }
    open(options);
    Parcel parcel = sink.newParcel();
    parcel.add(order("{_id: 'a', items: [{sku: 'x'}]}"));
    parcel.send(source.checkpoint(TERM).with(CopyStates.copied(ORDERS))).await();
    close();
    open(options);
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT table_name FROM millrace_related_tables GROUP BY 1"))
        .containsExactly("shop.orders");
    try (TableUpgrade upgrade = place().upgrade(options, "second")) {
      assertThat(upgrade.left()).extracting(Part::namespace).containsExactly(other);
    }
  }
}
