package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingPart;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** Arrays whose elements are rows of tables of their own. */
public abstract class ChildTableCases extends ColumnFixture {
  private static TableOptions options(boolean softDeletes, boolean history) {
    return options(softDeletes, history, List.of("items", "cart.tags"));
  }

  private static TableOptions options(
      boolean softDeletes, boolean history, List<String> childTables) {
    FieldRules rules =
        new FieldRules(
            0, false, List.of(), List.of(), Map.of(), Map.of(), List.of(), childTables, history);
    TableOptions usual = TableOptions.USUAL;
    return new TableOptions(usual.json(), usual.name(), false, softDeletes)
        .with(ColumnOptions.USUAL.with(new ColumnRules(FieldRules.USUAL, Map.of("orders", rules))));
  }

  private List<String> items() {
    return lines(
        "SELECT parent_id, position, sku, price FROM orders__items ORDER BY parent_id, position");
  }

  @Test
  void replacesTheElementsWithTheirDocument() {
    open(options(false, false));
    deliver(
        order("{_id: 'a', items: [{sku: 'x', price: 5.5}, {sku: 'y', price: 6.5}], n: 1}"),
        order("{_id: 'b', items: [{sku: 'z', price: 7.5}], cart: {tags: ['new', null, 'red']}}"));
    assertThat(items()).containsExactly("a|0|x|5.5", "a|1|y|6.5", "b|0|z|7.5");
    assertThat(lines("SELECT position, value FROM orders__cart__tags ORDER BY position"))
        .containsExactly("0|new", "1|null", "2|red");
    assertThat(columns("orders")).doesNotContain("items").contains("cart", "n");
    deliver(
        order("{_id: 'a', items: [{sku: 'w', price: 'free', more: [1]}]}"),
        source.delete(ORDERS, new BsonString("b")));
    assertThat(items()).containsExactly("a|0|w|null");
    assertThat(lines("SELECT more, _mismatches IS NOT NULL FROM orders__items"))
        .containsExactly("[1]|" + place().truth(true));
    deliver(order("{_id: 'a', items: []}"));
    assertThat(items()).isEmpty();
  }

  @Test
  void areComparedWithTheSource() {
    open(options(false, false));
    String document = "{_id: 'a', items: [{sku: 'x', price: 5}, {sku: 'y'}]}";
    deliver(order(document));
    assertSame(options(false, false), "a", BsonDocument.parse(document));
    execute("UPDATE orders__items SET price = 6 WHERE sku = 'x'");
    assertThatThrownBy(() -> assertSame(options(false, false), "a", BsonDocument.parse(document)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void differAtOtherPositions() {
    open(options(false, false));
    String document = "{_id: 'a', items: [{sku: 'x'}, null, {sku: 'y'}]}";
    deliver(order(document));
    assertSame(options(false, false), "a", BsonDocument.parse(document));
    execute("UPDATE orders__items SET position = 7 WHERE sku = 'y'");
    assertThatThrownBy(() -> assertSame(options(false, false), "a", BsonDocument.parse(document)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void droppedColumnsAreMissingForTheDocumentsThatNeedThem() {
    TableOptions options = ColumnSetup.settings("{child_tables: ['items']}");
    String document = "{_id: 'a', n: 1, items: [{sku: 'x', price: 5}]}";
    open(options);
    deliver(order(document));
    execute("ALTER TABLE orders DROP COLUMN n");
    execute("ALTER TABLE orders__items RENAME COLUMN price TO mine");

    List<MissingPart> missing = missing(options, document);
    assertThat(missing)
        .extracting(MissingPart::name)
        .containsExactly("column n", "column items.price");
    assertThat(missing(options, "{_id: 'b', n: null, items: [{sku: 'x'}]}")).isEmpty();
    assertThat(
            missing(
                ColumnSetup.settings("{child_tables: ['items'], exclude: ['n', 'items.price']}"),
                document))
        .isEmpty();

    missing.forEach(it -> execute(it.advice().orElseThrow().split("`", -1)[1]));
    assertThat(missing(options, document)).isEmpty();
    execute("DROP TABLE orders__items");
    assertThat(missing(options, "{_id: 'b'}"))
        .extracting(MissingPart::name)
        .containsExactly("child table of items");
  }

  private List<MissingPart> missing(TableOptions options, String document) {
    try (TableView view = place().view(options, "orders")) {
      return view.missingParts(ORDERS, RawValue.of(BsonDocument.parse(document)));
    }
  }

  @Test
  void areComparedByAViewThatIsOlderThanTheirColumns() {
    open(options(false, false));
    String first = "{_id: 'a', items: [{sku: 'x'}]}";
    String mismatching = "{_id: 'c', n: 'many', items: [{sku: 'z', price: 'free'}]}";
    deliver(order(first));
    try (TableView view = place().view(options(false, false), "orders")) {
      assertSame(view, "a", BsonDocument.parse(first));
      deliver(order("{_id: 'b', n: 1, items: [{sku: 'y', price: 5}]}"));
      deliver(order(mismatching));

      assertThat(assertSame(view, "c", BsonDocument.parse(mismatching)))
          .doesNotContain("_mismatches");
      view.forgetColumns(ORDERS);
      assertThat(assertSame(view, "c", BsonDocument.parse(mismatching)))
          .contains("\"_mismatches\": [\"n\"]", "\"_mismatches\": [\"price\"]");
    }
  }

  @Test
  void haveElementsOfExistingDocumentsAlone() {
    open(options(true, false));
    deliver(order("{_id: 'a', items: [{sku: 'x', price: 5}]}"));
    deliver(source.delete(ORDERS, new BsonString("a")));
    assertThat(items()).isEmpty();
    assertThat(lines("SELECT id FROM orders")).containsExactly("a");
  }

  @Test
  void goWithTheirCollection() {
    open(options(false, false));
    deliver(order("{_id: 'a', items: [{sku: 'x', price: 5}]}"));
    deliver(source.drop(ORDERS));
    assertThat(place().tables()).doesNotContain("orders", "orders__items");
    deliver(order("{_id: 'b', items: [{sku: 'y', price: 6}]}"));
    assertThat(items()).containsExactly("b|0|y|6");
  }

  @Test
  void stayIfAPersonNeedsThem() {
    open(options(false, false));
    deliver(order("{_id: 'a', items: [{sku: 'x', price: 5}]}"));
    execute("CREATE VIEW skus AS SELECT sku FROM orders__items");
    deliver(source.drop(ORDERS));
    deliver(order("{_id: 'b', items: [{sku: 'y', price: 6}]}"));
    assertThat(lines("SELECT * FROM skus")).containsExactly("y");
  }

  @Test
  void askForASnapshotIfDocumentsWereThereBefore() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', items: [{sku: 'x', price: 5}]}"));
    close();
    open(options(false, false));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    Generation snapshot = source.generation();
    deliver(
        SnapshotMarkers.reset(ORDERS, snapshot),
        source.read(
            ORDERS, BsonDocument.parse("{_id: 'a', items: [{sku: 'x', price: 5}]}"), snapshot),
        order("{_id: 'b', items: [{sku: 'y', price: 6}]}"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(items()).containsExactly("a|0|x|5", "b|0|y|6");
  }

  @Test
  void leaveTheNameToACollection() {
    Namespace items = new Namespace("shop", "orders__items");
    open(options(false, false));
    deliver(source.insert(items, BsonDocument.parse("{_id: 1}")));
    deliver(order("{_id: 'a', items: [{sku: 'x', price: 5}]}"));
    assertThat(lines("SELECT sku FROM orders__items_2")).containsExactly("x");
  }

  @Test
  void recordsEachStateOfARow() {
    open(options(false, true));
    deliver(
        order("{_id: 'a', total: 1}"),
        order("{_id: 'a', total: 2}"),
        order("{_id: 'a', total: 2}"),
        order("{_id: 'b', total: 5}"));
    deliver(order("{_id: 'a', total: 3, more: 1}"));
    assertThat(lines("SELECT id, total, valid_to IS NULL FROM orders_history ORDER BY id, total"))
        .containsExactly(
            "a|1|" + place().truth(false),
            "a|2|" + place().truth(false),
            "a|3|" + place().truth(true),
            "b|5|" + place().truth(true));
    deliver(source.delete(ORDERS, new BsonString("a")));
    assertThat(lines("SELECT id, total FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("b|5");
    assertThat(
            lines(
                "SELECT count(*) FROM orders_history h JOIN orders_history n ON n.id = h.id AND n.valid_from = h.valid_to WHERE h.id = 'a'"))
        .isNotEqualTo(List.of("0"));
    deliver(source.drop(ORDERS));
    assertThat(lines("SELECT count(*) FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("0");
    deliver(order("{_id: 'b', total: 6}"));
    assertThat(lines("SELECT total FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("6");
  }

  @Test
  void beginsAHistoryWithThePresentRows() {
    open(ColumnOptions.USUAL);
    deliver(order("{_id: 'a', total: 1, valid_from: 'x'}"));
    close();
    open(options(false, true, List.of()));
    deliver(order("{_id: 'b', total: 2, valid_to: 'y'}"));
    assertThat(lines("SELECT id, total, valid_from_2 FROM orders_history ORDER BY id"))
        .containsExactly("a|1|x", "b|2|null");
  }
}
