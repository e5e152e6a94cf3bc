package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.EdgeValues;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableUpgrade.Part;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** Tables of an older pipeline that get columns for fields. */
public abstract class TableUpgradeCases extends ColumnFixture {
  private static final int ROWS = 2_500;
  private static final TableOptions OPTIONS = TableOptions.USUAL.with(ColumnOptions.USUAL);

  private void fill() {
    open(ColumnOptions.NONE);
    for (int from = 0; from < ROWS; from += 500) {
      var parcel = sink.newParcel();
      for (int i = from; i < from + 500; i++) {
        parcel.add(
            order("{_id: %d, total: {$numberDecimal: '%d.50'}, at: {$date: 0}}".formatted(i, i)));
      }
      parcel.send(source.checkpoint(TERM)).await();
    }
    close();
  }

  @Test
  void fillsColumnsFromTheDocumentsInTheTable() {
    fill();
    List<String> documents = lines("SELECT document FROM orders ORDER BY id");
    try (TableUpgrade upgrade = place().upgrade(OPTIONS, "orders")) {
      List<Part> parts = upgrade.left();
      assertThat(parts).hasSize(1);
      assertThat(parts.getFirst().rows()).isEqualTo(ROWS);
      assertThat(parts.getFirst().statements()).anyMatch(sql -> sql.contains("total"));
      assertThat(columns("orders")).containsExactly("id", "document", "version");
      assertThat(upgrade.step(TERM, parts.getFirst())).isPositive();
    }
    // Interrupted, and a run in between writes whole rows.
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 2499, total: 7, at: {$date: 0}}"));
    close();
    try (TableUpgrade upgrade = place().upgrade(OPTIONS, "orders")) {
      Part part = upgrade.left().getFirst();
      assertThat(part.rows()).isBetween(1L, ROWS - 2L);
      while (upgrade.step(TERM, part) > 0) {
        // Until there are no more.
      }
      upgrade.complete(TERM);
      assertThat(upgrade.left()).isEmpty();
    }
    assertThat(lines("SELECT count(*), count(total), count(at), count(changed_at) FROM orders"))
        .containsExactly("2500|2500|2500|2500");
    assertThat(lines("SELECT total FROM orders WHERE id = '5' OR id = '2499' ORDER BY total"))
        .hasSize(2)
        .first()
        .asString()
        .startsWith("5.5");
    assertThat(lines("SELECT document FROM orders WHERE id <> '2499' ORDER BY id"))
        .isEqualTo(documents.stream().filter(it -> !it.contains("2499")).toList());
    open(ColumnOptions.USUAL);
    BsonDocument changed = BsonDocument.parse("{_id: 5, total: 9, at: {$date: 0}}");
    deliver(source.update(ORDERS, changed));
    assertSame(OPTIONS, "5", changed);
  }

  @Test
  void leavesOutOtherPipelinesTablesIfTheCheckpointListsNoCollections() {
    sink = place().open(TableOptions.USUAL.with(ColumnOptions.NONE), "users");
    sink.fence(TERM, Optional.empty());
    deliver(source.insert(new Namespace("shop", "users"), BsonDocument.parse("{_id: 1, age: 5}")));
    close();
    open(ColumnOptions.NONE);
    deliver(order("{_id: 1, total: 5}"));
    close();
    try (TableUpgrade upgrade = place().upgrade(OPTIONS, "orders")) {
      upgrade.limitTo(ORDERS::equals);
      assertThat(upgrade.left()).extracting(Part::table).containsExactly("orders");
    }
  }

  @Test
  void keepsValuesOfEveryType() {
    open(ColumnOptions.NONE);
    BsonDocument document = new BsonDocument("_id", new BsonString("a"));
    int next = 0;
    for (BsonValue value : EdgeValues.values()) {
      document.append("f" + next++, value);
    }
    deliver(source.insert(ORDERS, document));
    close();
    upgradeAll(OPTIONS);
    assertThat(lines("SELECT count(*) FROM orders WHERE changed_at IS NOT NULL"))
        .containsExactly("1");
  }

  @Test
  void changesTheTypeOfAColumn() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5, other: 1}"));
    execute("CREATE INDEX mine ON orders (total)");
    close();
    TableOptions options =
        TableOptions.USUAL.with(
            ColumnOptions.USUAL.with(
                new ColumnRules(
                    FieldRules.USUAL, Map.of("orders", typed("total", ColumnType.TEXT)))));
    open(options);
    deliver(order("{_id: 'b', total: 'many'}"));
    assertThat(lines("SELECT total FROM orders WHERE id = 'b'")).containsExactly("null");
    close();
    upgradeAll(options);
    open(options);
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lines("SELECT total FROM orders WHERE id = 'b'")).containsExactly("many");
    assertThat(lines("SELECT other FROM orders WHERE id = 'a'")).containsExactly("1");
    assertThat(
            lines("SELECT total, total_2 FROM orders_history WHERE valid_to IS NULL ORDER BY id"))
        .containsExactly("5|5", "null|many");
    // Only if it is there again.
    execute("DROP INDEX mine");
  }

  @Test
  void keepsTheTypesOfATableThatThePipelineHasLeft() {
    Namespace left = new Namespace("shop", "left");
    open(ColumnOptions.USUAL);
    var parcel = sink.newParcel();
    parcel.add(order("{_id: 1, zip: 10115}"));
    parcel.add(source.insert(left, BsonDocument.parse("{_id: 1, zip: 10115}")));
    Generation first = source.generation();
    Map<Namespace, CollectionCopy> copies =
        Map.of(ORDERS, CollectionCopy.empty(null, first), left, CollectionCopy.left(first));
    parcel
        .send(
            source
                .checkpoint(TERM)
                .with(new CopyState(true, 1, true, copies, 0, 0, false, CopyState.Edits.NONE)))
        .await();
    close();

    TableOptions options = ColumnSetup.settings("{types: {zip: 'text'}}");
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      assertThat(upgrade.left()).extracting(Part::table).containsExactly("orders");
      assertThat(upgrade.skippedTables()).containsExactly("left");
      assertThat(upgrade.unfilledRows()).isEmpty();
    }
    upgradeAll(options);
    assertThat(lines("SELECT zip FROM \"left\"")).containsExactly("10115");
  }

  @Test
  void namesAValueOfADeletedRowThatANewTypeCannotHold() {
    open(ColumnSetup.settings("{soft_deletes: true}"));
    deliver(order("{_id: 'a', zip: 10115}"), source.malformed(ORDERS));
    deliver(source.delete(ORDERS, new BsonString("a")));
    close();
    TableOptions options = ColumnSetup.settings("{soft_deletes: true, types: {zip: 'boolean'}}");
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      assertThat(upgrade.unfilledRows()).isEmpty();
      assertThat(upgrade.typeChanges().orElseThrow().lostValues())
          .singleElement()
          .asString()
          .contains("column zip", "1 value", "id a");
    }
  }

  private static FieldRules typed(String field, ColumnType type) {
    return new FieldRules(
        0, false, List.of(), List.of(), Map.of(), Map.of(field, type), List.of(), List.of(), true);
  }

  @Test
  void yieldsToANewerLeader() {
    fill();
    sink = place().open(TableOptions.USUAL.with(ColumnOptions.USUAL), "orders");
    sink.fence(new Term(2), Optional.empty());
    try (TableUpgrade upgrade = place().upgrade(OPTIONS, "orders")) {
      Part part = upgrade.left().getFirst();
      assertThatThrownBy(() -> upgrade.step(TERM, part)).isInstanceOf(MillraceException.class);
    }
  }

  @Test
  void hasNothingToDoForAPipelineThatBeganWithColumns() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 5}"));
    try (TableUpgrade upgrade = place().upgrade(OPTIONS, "orders")) {
      assertThat(upgrade.left()).isEmpty();
    }
  }
}
