package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.json.JsonBuffer;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.PlainValue;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.testing.SnapshotMarkers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables with {@code document: rest}. */
public abstract class RestCases extends ColumnFixture {
  private static final TableOptions WHOLE = settings("{}");
  private static final TableOptions REST = rest("");
  private static final String ORDER =
      "{_id: 'a', total: 5.5, note: 'x', to: {city: 'Ulm', zip: 1}}";

  private static TableOptions rest(String more) {
    return settings("{document: 'rest', " + more + "}");
  }

  private List<BsonDocument> documents(String table) {
    return lines("SELECT document FROM " + table + " ORDER BY id").stream()
        .map(PlainValue::parse)
        .toList();
  }

  private void assertDocuments(String table, String... expected) {
    assertThat(documents(table))
        .isEqualTo(Stream.of(expected).map(BsonDocument::parse).map(PlainValue::of).toList());
  }

  private void begin(TableOptions options) {
    open(options);
    deliver(order(ORDER));
  }

  @Test
  void storesOnlyWhatNoColumnHolds() {
    begin(rest("flatten: 1, exclude: ['log']"));
    deliver(
        order("{_id: 'b', total: 'free', note: 7, log: 1, to: {city: 'Ulm', zip: null}}"),
        order("{_id: 'c', total: null, to: {}}"),
        order("{_id: {$oid: 'dddddddddddddddddddddddd'}, at: {$date: 1}, paid: true, tags: []}"));
    assertDocuments(
        "orders",
        "{}",
        "{total: 'free', note: 7, log: 1, to: {zip: null}}",
        "{total: null, to: {}}",
        "{}");
  }

  /** Each value meets a column of each type, and each id has a row. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void edgeValuesSurviveWritingAndBothConversions(int flatten) {
    List<String> types = Stream.of(ColumnType.values()).map(ColumnType::word).toList();
    String rules =
        "flatten: %s, types: {%s}"
            .formatted(
                flatten,
                types.stream()
                    .map(it -> "%1$s: '%1$s'".formatted(it))
                    .collect(Collectors.joining(", ")));
    List<BsonDocument> all = new ArrayList<>();
    for (BsonValue value : EdgeValues.values()) {
      BsonDocument document = new BsonDocument("_id", new BsonString("v" + all.size()));
      types.forEach(it -> document.append(it, value));
      all.add(document.append("in", new BsonDocument("a.\"b", value)));
    }
    EdgeValues.ids().forEach(id -> all.add(new BsonDocument("_id", id)));
    open(rest(rules));
    deliver(all.stream().map(it -> source.insert(ORDERS, it)).toArray(Change[]::new));
    close();
    assertAllSame(rest(rules), all);
    List<String> times = lines("SELECT version, changed_at FROM orders ORDER BY id");

    upgradeAll(settings("{" + rules + "}"));
    assertThat(documents("orders"))
        .containsExactlyInAnyOrderElementsOf(all.stream().map(PlainValue::of).toList());
    upgradeAll(rest(rules));
    assertAllSame(rest(rules), all);
    assertThat(lines("SELECT version, changed_at FROM orders ORDER BY id")).isEqualTo(times);
  }

  private void assertAllSame(TableOptions options, List<BsonDocument> all) {
    try (TableView view = place().view(options, "orders")) {
      Map<String, BsonDocument> expected = new HashMap<>();
      for (BsonDocument document : all) {
        JsonBuffer json = new JsonBuffer();
        view.spell(ORDERS, RawValue.of(document), json);
        expected.put(view.key(RawValue.of(document.get("_id"))), PlainValue.parse(json.toString()));
      }
      view.rows(
          ORDERS,
          expected.keySet(),
          (key, row, version) ->
              assertThat(PlainValue.parse(new String(row, StandardCharsets.UTF_8)))
                  .isEqualTo(expected.remove(key)));
      assertThat(expected).isEmpty();
    }
  }

  @Test
  void theConversionNamesWhatReadsTheDocument() {
    begin(WHOLE);
    close();
    execute("CREATE VIEW revenue AS SELECT document->>'total' AS amount FROM orders");
    execute("CREATE VIEW everything AS SELECT * FROM orders");
    execute("CREATE VIEW harmless AS SELECT count(*) AS n, sum(total) AS amount FROM orders");
    execute("CREATE INDEX by_note ON orders ((document->>'note'))");
    execute(
        "ALTER TABLE orders ADD ships_to TEXT GENERATED ALWAYS AS (document->>'to') "
            + (place().documentType().equalsIgnoreCase("TEXT") ? "VIRTUAL" : "STORED"));

    assertThat(documentReaders(REST))
        .contains("revenue", "everything", "by_note", "ships_to")
        .doesNotContain("harmless", "null");
    upgradeAll(REST);
    assertThat(documentReaders(WHOLE)).isEmpty();
  }

  private String documentReaders(TableOptions options) {
    try (TableUpgrade upgrade = place().upgrade(options, "orders")) {
      assertThat(upgrade.left()).isNotEmpty();
      return String.join("; ", upgrade.documentReaders());
    }
  }

  @Test
  void aViewFindsValuesInColumnsThatAreNewerThanItself() {
    begin(REST);
    try (TableView view = place().view(REST, "orders")) {
      assertSame(view, "a", BsonDocument.parse(ORDER));
      deliver(order("{_id: 'b', coupon: 'B'}"));
      assertSame(view, "b", BsonDocument.parse("{_id: 'b', coupon: 'B'}"));
    }
  }

  @Test
  void aChangedSettingNeedsACompleteUpgrade() {
    begin(WHOLE);
    assertThatThrownBy(() -> restart(REST)).hasMessageContaining("millrace tables upgrade");
    close();
    try (TableUpgrade upgrade = place().upgrade(REST, "orders")) {
      upgrade.step(TERM, upgrade.left().getFirst());
    }
    assertThat(lines("SELECT format FROM millrace_state")).containsExactly("4");
    assertThatThrownBy(() -> restart(WHOLE)).hasMessageContaining("interrupted");
    close();
    upgradeAll(REST);
    assertDocuments("orders", "{}");
    assertThatThrownBy(() -> restart(WHOLE)).hasMessageContaining("which is not set");
    close();
    upgradeAll(WHOLE);
    restart(WHOLE);
    assertDocuments("orders", ORDER);
    assertThat(lines("SELECT format, columns FROM millrace_state")).containsExactly("2|typed");
  }

  @Test
  void convertsAPipelineWithoutTables() {
    open(WHOLE);
    deliver();
    close();
    upgradeAll(REST);
    begin(REST);
    assertDocuments("orders", "{}");
  }

  @Test
  void theFormatStaysAboveThoseOfOlderVersionsAroundASnapshot() {
    begin(REST);
    Generation snapshot = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, snapshot));
    deliver(source.read(ORDERS, BsonDocument.parse(ORDER), snapshot));
    restart(REST);
    assertThat(lines("SELECT format FROM millrace_state")).containsExactly("5");
    deliver(SnapshotMarkers.swept(ORDERS, snapshot));
    assertThat(lines("SELECT format FROM millrace_state")).containsExactly("4");
    assertDocuments("orders", "{}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE orders DROP COLUMN note",
        "ALTER TABLE orders RENAME COLUMN note TO remark",
        "ALTER TABLE orders DROP COLUMN note; ALTER TABLE orders ADD COLUMN note VARCHAR(5)",
        "ALTER TABLE orders DROP COLUMN note; ALTER TABLE orders ADD COLUMN note TEXT",
        "DELETE FROM millrace_columns"
      })
  void oneSnapshotRestoresLostValues(String damage) {
    begin(REST);
    close();
    Stream.of(damage.split("; ")).forEach(this::execute);
    assertThatThrownBy(() -> upgradeAll(WHOLE)).hasMessageContaining("would lack values");
    open(REST);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    snapshot(ORDER);
    restart(REST);
    assertThat(sink.parts().suspended()).isEmpty();
    assertSame(REST, "a", BsonDocument.parse(ORDER));
  }

  @Test
  void theFirstValueOfAFieldNeedsNoSnapshot() {
    open(REST);
    deliver(order("{_id: 'a', total: null, note: 'x'}"));
    deliver(order("{_id: 'b', total: 5}"));
    restart(REST);
    assertThat(sink.parts().suspended()).isEmpty();
    assertDocuments("orders", "{total: null}", "{}");
  }

  @Test
  void aLostColumnStopsAPipelineWithoutSnapshots() {
    begin(REST);
    execute("ALTER TABLE orders DROP COLUMN note");
    Parcel batch = sink.newParcel();
    batch.add(order("{_id: 'b'}"));
    batch.send(source.checkpoint(TERM)).await();
    assertThatThrownBy(() -> sink.newParcel().send(source.checkpoint(TERM)).await())
        .hasMessageContaining("snapshot");
  }

  @Test
  void aLostColumnAlsoStopsItIfTheSettingsHaveChanged() {
    begin(rest("exclude: ['to']"));
    Parcel batch = sink.newParcel();
    batch.add(order("{_id: 'b'}"));
    batch.send(source.checkpoint(TERM)).await();
    close();
    execute("ALTER TABLE orders DROP COLUMN note");
    assertThatThrownBy(
            () -> {
              open(REST);
              sink.newParcel().send(source.checkpoint(TERM)).await();
            })
        .hasMessageContaining("snapshot");
  }

  @Test
  void aColumnThatIsReplacedRightAfterTheConversionGetsASnapshot() {
    begin(WHOLE);
    close();
    upgradeAll(REST);
    execute("ALTER TABLE orders DROP COLUMN note");
    execute("ALTER TABLE orders ADD COLUMN note TEXT");
    open(REST);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @Test
  void aColumnThatGetsItsFirstFractionNeedsNoSnapshot() {
    open(REST);
    deliver(order("{_id: 'a', total: 5, note: 'x'}"));
    deliver(order("{_id: 'b', total: 5.5}"));
    restart(REST);
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void aColumnWithTheOnlyCopyIsNotCalledSafeToDrop() {
    begin(REST);
    restart(rest("exclude: ['note']"));
    assertThat(warnings("COLUMN-STALE")).contains("(note)", "only copy");
  }

  @Test
  void aNewTypeLosesNoValueOfADeletedRow() {
    begin(rest("soft_deletes: true"));
    deliver(source.delete(ORDERS, new BsonString("a")));
    close();
    upgradeDespiteLosses(rest("soft_deletes: true, types: {note: 'number'}"));

    assertDocuments("orders", "{note: 'x'}");
    assertThat(lines("SELECT total FROM orders")).containsExactly("5.5");
  }

  @Test
  void aNewPrivateFieldLosesNoOtherValueOfADeletedRow() {
    begin(rest("soft_deletes: true"));
    deliver(source.delete(ORDERS, new BsonString("a")));
    restart(rest("soft_deletes: true").with(ColumnSetup.hiding("to.zip")));
    snapshot();
    assertThat(lines("SELECT \"to\", document -> 'to' ->> 'city' FROM orders"))
        .containsExactly("null|Ulm");
    assertThat(warnings("PRIVATE-DELETED")).contains("orders");
  }

  @Test
  void aRenameOntoOtherColumnsLosesNoValue() {
    Namespace next = new Namespace("shop", "next");
    open(rest("on_drop: 'keep', max_columns: 2"));
    deliver(
        order("{_id: 'b', total: true, other: 1}"), source.insert(next, BsonDocument.parse(ORDER)));
    deliver(source.rename(next, ORDERS));
    assertDocuments("orders", ORDER, "{}");
  }

  @Test
  void aLaterHistoryHasWholeStates() {
    begin(REST);
    restart(rest("history: true"));
    assertDocuments("orders_history", ORDER);
    deliver(order("{_id: 'a', total: 6}"));
    assertThat(lines("SELECT document ->> 'total' FROM orders_history ORDER BY total"))
        .containsExactly("5.5", "6");
  }

  @Test
  void findsTheEmptiedChildTableOfAnArrayInsideAColumn() {
    open(rest("child_tables: ['cart.items']"));
    deliver(order("{_id: 'a', cart: {items: [{sku: 1}]}}"));
    assertDocuments("orders", "{}");
    execute("DELETE FROM orders__cart__items");
    assertThat(((SqlSink) sink).parts().areEmpty(Set.of(ORDERS))).containsEntry(ORDERS, true);
  }

  @Test
  void deadLettersHaveWholeDocuments() {
    begin(REST);
    execute("CREATE UNIQUE INDEX one_note ON orders (note)");
    deliver(order("{_id: 'b', note: 'x'}"), source.malformed(ORDERS));
    assertDocuments("millrace_dead_letters WHERE id = 'b'", "{_id: 'b', note: 'x'}");
    assertThat(lines("SELECT count(*) FROM millrace_dead_letters")).containsExactly("2");
  }
}
