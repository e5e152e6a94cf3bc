package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A start on tables that Millrace once wrote takes over their names and columns. */
public abstract class LostRecordCases extends ColumnFixture {
  private static final TableOptions USUAL = settings("{}");
  private static final TableOptions NESTED =
      settings(
          "{flatten: 1, snake_case: true, rename: {custNo: 'customer'}, child_tables: ['items'], history: true}");

  /** It has each type, a map, and names that are reserved or clash. */
  private static final String ORDER =
      """
      {_id: 1, total: %d, custNo: 7, createdAt: {$date: '2026-01-02T03:04:05Z'}, created_at: 5,
       paid: true, version: 'first', xmin: 1.5, token: UUID('00000000-0000-4000-8000-000000000001'),
       signature: BinData(0, 'AQID'), seller: ObjectId('0123456789abcdef01234567'), tags: ['a', {b: 1}],
       address: {city: 'Lyon'}, days: {'2024': 1}, items: [{sku: 'a'}, {sku: 'b', amount: %1$d}]%s}
      """;

  /** Fields that get their columns after the tables were created. */
  private static final String LATE = ", late: {$date: '2026-02-03T00:00:00Z'}, more: {n: 1}";

  /** What a user does between two starts. */
  enum Loss {
    ALL_EMPTIED("DELETE FROM", table -> true),
    RECORDS_EMPTIED("DELETE FROM", table -> table.startsWith("millrace_")),
    RECORDS_DROPPED("DROP TABLE", table -> table.startsWith("millrace_")),
    COLUMNS_DROPPED("DROP TABLE", "millrace_columns"::equals),
    COLLECTIONS_EMPTIED("DELETE FROM", "millrace_collections"::equals),
    RELATED_EMPTIED("DELETE FROM", "millrace_related_tables"::equals);

    private final String statement;

    @SuppressWarnings("ImmutableEnumChecker") // no lambda has state
    private final Predicate<String> tables;

    Loss(String statement, Predicate<String> tables) {
      this.statement = statement;
      this.tables = tables;
    }
  }

  private void lose(Loss loss) {
    place().tables().stream()
        .filter(loss.tables)
        .forEach(it -> execute(loss.statement + " " + place().dialect().quoted(it)));
  }

  private void restartAfter(Loss loss, TableOptions options) {
    close();
    lose(loss);
    open(options);
  }

  private Map<String, List<String>> definitions() {
    Map<String, List<String>> all = new TreeMap<>();
    place().tables().stream()
        .filter(it -> !it.startsWith("millrace_"))
        .forEach(it -> all.put(it, columns(it)));
    return all;
  }

  private List<String> fieldsOfColumns() {
    return lines("SELECT table_name, column_name, field_path FROM millrace_columns ORDER BY 1, 2");
  }

  /** Sends a checkpoint in which the snapshot of the orders is complete. */
  private void complete() {
    Map<Namespace, CollectionCopy> orders =
        Map.of(ORDERS, CollectionCopy.empty(null, source.generation()));
    CopyState done = new CopyState(true, 1, true, orders, 0, 0, false, CopyState.Edits.NONE);
    sink.newParcel().send(source.checkpoint(TERM).with(done)).await();
  }

  @ParameterizedTest
  @EnumSource
  void tablesAndColumnsKeepTheirNamesAndGetTheNewValues(Loss loss) {
    open(NESTED);
    snapshot(ORDER.formatted(10, ""), "{_id: 2, total: 1, items: [{sku: 'gone'}]}");
    deliver(order(ORDER.formatted(10, LATE)));
    Map<String, List<String>> definitions = definitions();
    List<String> fields = fieldsOfColumns();

    restartAfter(loss, NESTED);
    snapshot(ORDER.formatted(20, LATE));

    assertThat(definitions()).isEqualTo(definitions);
    assertThat(fieldsOfColumns()).isEqualTo(fields);
    assertSame(NESTED, "1", BsonDocument.parse(ORDER.formatted(20, LATE)));
    assertThat(
            lines("SELECT id, total, _mismatches FROM orders WHERE days IS NOT NULL OR id = '2'"))
        .containsExactly("1|20|null");
    assertThat(lines("SELECT sku, amount FROM orders__items ORDER BY 1"))
        .containsExactly("a|null", "b|20");
    assertThat(lines("SELECT id, total FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("1|20");
    assertThat(lines("SELECT count(*) FROM orders_history WHERE total = 10"))
        .containsExactly(loss == Loss.ALL_EMPTIED ? "0" : "2");
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(warnings("COLUMN-STALE")).doesNotContain("does not write");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"'a'", "'7'", "7", "{a: 1}", "UUID('00000000-0000-4000-8000-000000000001')"})
  void theColumnsOfIdsAreTakenOver(String id) {
    String order = "{_id: %s, n: 1}".formatted(id);
    open(USUAL);
    snapshot(order);
    List<String> fields = fieldsOfColumns();

    for (Loss loss : List.of(Loss.RECORDS_DROPPED, Loss.ALL_EMPTIED)) {
      restartAfter(loss, USUAL);
      snapshot(order);
      assertThat(fieldsOfColumns()).as("%s", loss).isEqualTo(fields);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL_EMPTIED", "RECORDS_DROPPED"})
  void theColumnsOfAUserStayTheUsers(Loss loss) {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    for (String column : List.of("note TEXT", "unused TEXT", "state TEXT DEFAULT 'open'")) {
      execute("ALTER TABLE orders ADD COLUMN " + column);
    }
    execute("UPDATE orders SET note = 'mine'");
    deliver(order("{_id: 1, total: 10, note: 'old'}"));

    restartAfter(loss, USUAL);
    snapshot("{_id: 1, total: 10, note: 'new', state: 'paid'}");
    deliver(order("{_id: 1, total: 10, note: 'new', state: 'paid', unused: 'field'}"));

    assertThat(lines("SELECT note, note_, state, state_, unused, unused_ FROM orders"))
        .containsExactly(
            (loss == Loss.ALL_EMPTIED ? "null" : "mine") + "|new|open|paid|null|field");
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL_EMPTIED", "RECORDS_DROPPED"})
  void theColumnOfAFieldThatNoDocumentHasIsEmptyUntilTheFieldReturns(Loss loss) {
    open(NESTED);
    snapshot("{_id: 1, total: 10, giftNote: 'old'}");

    restartAfter(loss, NESTED);
    snapshot("{_id: 1, total: 10}");
    assertThat(lines("SELECT gift_note FROM orders")).containsExactly("null");

    restart(NESTED);
    deliver(order("{_id: 1, giftNote: 'new'}"));
    assertThat(lines("SELECT gift_note FROM orders")).containsExactly("new");
    assertThat(lines("SELECT gift_note FROM orders_history WHERE valid_to IS NULL"))
        .containsExactly("new");
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL_EMPTIED", "RECORDS_DROPPED"})
  void aColumnKeepsItsTypeAndReportsValuesOfAnother(Loss loss) {
    open(USUAL);
    snapshot("{_id: 1, zip: 75001}");

    restartAfter(loss, USUAL);
    snapshot("{_id: 1, zip: 'F-75001'}");

    assertThat(columns("orders")).doesNotContain("zip_");
    assertThat(lines("SELECT zip FROM orders")).containsExactly("null");
    assertThat(warnings("MISMATCH")).contains("column zip", "--retype");
  }

  @Test
  void fieldsThatWantTheSameNameAreToldApartByTheirValuesOrReported() {
    open(NESTED);
    snapshot("{_id: 1, zipCode: 1, zip_code: 2}");

    restartAfter(Loss.RECORDS_DROPPED, NESTED);
    snapshot("{_id: 1, zip_code: 4, zipCode: 3}");
    assertThat(lines("SELECT zip_code, zip_code_ FROM orders")).containsExactly("3|4");
    assertThat(warnings("COLUMN-STALE")).isEmpty();

    restartAfter(Loss.ALL_EMPTIED, NESTED);
    snapshot("{_id: 1, zipCode: 5, zip_code: 6}");
    assertThat(lines("SELECT zip_code, zip_code_ FROM orders")).containsExactly("5|6");
    assertThat(warnings("COLUMN-STALE"))
        .contains("column zip_code of table orders has field zipCode");
  }

  @Test
  void outdatedValuesAreReplaced() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    execute("UPDATE orders SET total = 5");

    restartAfter(Loss.RECORDS_DROPPED, USUAL);
    snapshot("{_id: 1, total: 10}");

    assertThat(lines("SELECT total FROM orders")).containsExactly("10");
  }

  @Test
  void aColumnThatWouldKeepOldValuesIsRefusedUntilTheAdviceIsFollowed() {
    open(settings("{flatten: 1}"));
    snapshot("{_id: 1, address: {city: 'Lyon'}}");

    restartAfter(Loss.RECORDS_DROPPED, USUAL);
    assertThatThrownBy(() -> snapshot("{_id: 1, address: {city: 'Nice'}}"))
        .hasMessageContainingAll("column address__city of table orders", "= NULL");

    execute("UPDATE orders SET address__city = NULL");
    restart(USUAL);
    snapshot("{_id: 1, address: {city: 'Nice'}}");
    assertThat(lines("SELECT address FROM orders")).singleElement().asString().contains("Nice");
    assertThat(warnings("COLUMN-STALE")).contains("columns of table orders: address__city");
  }

  @Test
  void aColumnThatAnEarlierVersionAbandonedIsReportedUntilTheAdviceIsFollowed() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    execute("ALTER TABLE orders ADD COLUMN total_ NUMERIC");
    execute("UPDATE millrace_columns SET column_name = 'total_' WHERE column_name = 'total'");
    restart(USUAL);
    deliver(order("{_id: 1, total: 20}"));
    assertThat(warnings("COLUMN-STALE")).contains("added these in their place: total_.");

    close();
    execute("ALTER TABLE orders DROP COLUMN total_");
    execute("DELETE FROM millrace_columns WHERE table_name = 'orders'");
    open(USUAL);
    snapshot("{_id: 1, total: 20}");

    assertThat(lines("SELECT total FROM orders")).containsExactly("20");
    assertThat(warnings("COLUMN-STALE")).isEmpty();
  }

  @Test
  void aRenameCopiesTheColumnsWhoseRecordsWereLost() {
    Namespace sales = new Namespace("shop", "sales");
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    restart(USUAL);
    execute("DELETE FROM millrace_columns");

    deliver(source.rename(ORDERS, sales));

    assertThat(lines("SELECT total FROM sales")).containsExactly("10");
  }

  @Test
  void aStartWithoutColumnsReportsThoseThatItLeaves() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");

    restartAfter(Loss.RECORDS_DROPPED, TableOptions.USUAL);
    snapshot("{_id: 1, total: 20}");

    assertThat(warnings("COLUMN-STALE")).contains("columns of table orders: _id, total.");
  }

  @Test
  void softDeletedRowsKeepTheirValues() {
    TableOptions marking = settings("{soft_deletes: true}");
    open(marking);
    snapshot("{_id: 1, total: 10}", "{_id: 2, total: 5}", "{_id: 3, total: 7}");
    deliver(source.delete(ORDERS, new BsonInt32(2)));

    restartAfter(Loss.RECORDS_DROPPED, marking);
    snapshot("{_id: 1, total: 20}");

    assertThat(lines("SELECT total FROM orders WHERE deleted_at IS NULL")).containsExactly("20");
    assertThat(lines("SELECT total FROM orders ORDER BY id")).containsExactly("20", "5", "7");
  }

  @Test
  void aRunningPipelineKeepsItsColumns() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    deliver(order("{_id: 1, total: 15}"));
    execute("DELETE FROM millrace_columns");

    deliver(order("{_id: 1, total: 20, note: 'new'}"));

    assertThat(lines("SELECT total, note FROM orders")).containsExactly("20|new");
  }

  @Test
  void aResumedPipelineRecoversTheColumnsAtItsStartAndAsksForASnapshot() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    List<String> fields = fieldsOfColumns();

    restartAfter(Loss.COLUMNS_DROPPED, USUAL);

    assertThat(fieldsOfColumns()).isEqualTo(fields);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @Test
  void aDropReachesATableWhoseNameWasLost() {
    open(USUAL);
    snapshot("{_id: 1, total: 10}");
    complete();

    restartAfter(Loss.COLLECTIONS_EMPTIED, USUAL);
    deliver(source.drop(ORDERS));

    assertThat(place().tables()).doesNotContain("orders");
  }

  @Test
  void collectionsOfTheSameNameKeepTheirTablesInAnyOrder() {
    Namespace other = new Namespace("other", "orders");
    open(USUAL);
    snapshot("{_id: 1}");
    deliver(source.insert(other, BsonDocument.parse("{_id: 2}")));

    restartAfter(Loss.ALL_EMPTIED, USUAL);
    deliver(source.insert(other, BsonDocument.parse("{_id: 2}")));
    snapshot("{_id: 1}");

    assertThat(lines("SELECT id FROM orders")).containsExactly("1");
    assertThat(lines("SELECT id FROM \"other.orders\"")).containsExactly("2");
  }

  @Test
  void tablesThatNothingWritesAnyMoreAreReported() {
    open(NESTED);
    snapshot("{_id: 1, items: [1]}");
    deliver(source.insert(new Namespace("shop", "dropped"), BsonDocument.parse("{_id: 1}")));
    execute("CREATE TABLE backup AS SELECT * FROM orders");

    restartAfter(Loss.RECORDS_DROPPED, settings("{history: true}"));
    snapshot("{_id: 1}");
    complete();

    assertThat(warnings("COLUMN-STALE"))
        .contains("deleted documents: dropped, dropped__items, dropped_history, orders__items.");
  }

  @Test
  void aTableOfAUserIsNotTakenForAHistoryOrAChildTable() {
    execute("CREATE TABLE orders_history (id TEXT, document TEXT, valid_from TEXT, valid_to TEXT)");
    execute("CREATE TABLE orders__items (parent_id TEXT, position INTEGER)");
    open(NESTED);
    snapshot("{_id: 1, items: [1]}");
    Map<String, List<String>> definitions = definitions();

    restartAfter(Loss.RECORDS_DROPPED, NESTED);
    snapshot("{_id: 1, items: [2]}");

    assertThat(definitions()).isEqualTo(definitions);
    assertThat(lines("SELECT value FROM orders__items_2")).containsExactly("2");
    assertThat(lines("SELECT count(*) FROM orders_history_2")).containsExactly("2");
  }
}
