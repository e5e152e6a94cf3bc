package dev.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.Changes;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables to which a person attached something, when their collections come and go. */
public abstract class AttachedTableCases {
  protected static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Namespace TEMPORARY = new Namespace("shop", "tmp.agg_out.1");
  private static final Term TERM = new Term(1);
  private static final String LETTERS =
      "SELECT collection_name, id FROM millrace_dead_letters ORDER BY 1, 2";

  protected final Changes source = new Changes();
  private Sink sink;

  protected abstract FreshDatabase place();

  @BeforeEach
  void attach() {
    sink = place().open(TableOptions.USUAL, "orders");
    sink.fence(TERM, Optional.empty());
    deliver(source.insert(ORDERS, doc(1, "a")), source.insert(ORDERS, doc(2, "a")));
    execute("CREATE VIEW revenue AS SELECT count(*) AS n FROM orders");
    execute("CREATE INDEX by_version ON orders (version)");
  }

  @AfterEach
  void close() {
    sink.close();
  }

  protected static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }

  protected final void deliver(Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  private Reading reading() {
    return new Reading(place());
  }

  protected final void execute(String sql) {
    reading().execute(sql);
  }

  protected final List<String> lines(String sql) {
    return reading().lines(sql);
  }

  private List<String> tables() {
    return place().tables().stream().filter(name -> !name.startsWith("millrace_")).toList();
  }

  /** Each id with its value. */
  protected final void assertHolds(Namespace namespace, String... rows) {
    String table = reading().tableOf(namespace).orElseThrow();
    assertThat(
            lines(
                "SELECT id, document ->> 'value' FROM %s ORDER BY id"
                    .formatted(place().dialect().quoted(table))))
        .containsExactly(rows);
  }

  private void assertSeen(int rows) {
    assertThat(lines("SELECT n FROM revenue")).containsExactly(Integer.toString(rows));
  }

  @Test
  void fillsTheSameTableAfterADrop() {
    deliver(source.drop(ORDERS));
    assertSeen(0);
    deliver(source.created(ORDERS), source.insert(ORDERS, doc(3, "b")));
    assertSeen(1);
    assertHolds(ORDERS, "3|b");
    deliver(source.dropDatabase("shop"), source.insert(ORDERS, doc(4, "c")));
    assertSeen(1);
    // It still has the index.
    execute("DROP INDEX by_version");
  }

  @Test
  void fillsTheSameTableWhenAnotherCollectionReplacesItsOwn() {
    deliver(source.created(TEMPORARY), source.insert(TEMPORARY, doc(1, "b")));
    deliver(source.rename(TEMPORARY, ORDERS));
    assertSeen(1);
    assertHolds(ORDERS, "1|b");
    assertThat(tables()).containsExactly("orders");
  }

  @ParameterizedTest
  @ValueSource(strings = {"INDEX", "UNIQUE INDEX"})
  void keepsOwnValuesWhenAnotherCollectionReplacesItsOwn(String index) {
    execute("CREATE %s by_key ON orders ((id || '.'))".formatted(index));
    execute("ALTER TABLE orders ADD COLUMN owner TEXT DEFAULT 'none'");
    execute("UPDATE orders SET owner = 'Ada'");
    deliver(source.insert(TEMPORARY, doc(1, "b")), source.insert(TEMPORARY, doc(3, "b")));
    deliver(source.rename(TEMPORARY, ORDERS));

    assertHolds(ORDERS, "1|b", "3|b");
    assertThat(lines("SELECT owner FROM orders ORDER BY id")).containsExactly("Ada", "none");
  }

  @Test
  void movesTheRowsAndNotTheTableWhenTheCollectionIsRenamed() {
    deliver(source.rename(ORDERS, ITEMS));
    assertHolds(ITEMS, "1|a", "2|a");
    assertSeen(0);
    deliver(source.insert(ORDERS, doc(7, "b")));
    assertSeen(1);
    deliver(source.rename(ITEMS, ORDERS));
    assertHolds(ORDERS, "1|a", "2|a");
    assertSeen(2);
    assertThat(tables()).containsExactly("orders");
  }

  @Test
  void choosesAnotherNameIfARenamedCollectionFindsAViewInItsPlace() {
    execute("CREATE VIEW items AS SELECT 1 AS mine");
    deliver(source.rename(ORDERS, ITEMS));
    assertHolds(ITEMS, "1|a", "2|a");
    assertThat(lines("SELECT mine FROM items")).containsExactly("1");
  }

  @Test
  void dropsTheTableOnceNothingIsAttached() {
    execute("DROP VIEW revenue");
    execute("DROP INDEX by_version");
    deliver(source.drop(ORDERS));
    assertThat(tables()).isEmpty();
  }

  @Test
  void storesRowsThatTheKeptTableRejectsAsDeadLetters() {
    execute(
        "CREATE TABLE items (id TEXT PRIMARY KEY, document %s, version TEXT, CHECK (document ->> 'value' <> 'bad'))"
            .formatted(place().documentType()));
    deliver(source.insert(ITEMS, doc(1, "a")));
    deliver(
        source.insert(TEMPORARY, doc(1, "bad")),
        source.insert(TEMPORARY, doc(2, "good")),
        source.rename(TEMPORARY, ITEMS));
    assertHolds(ITEMS, "2|good");
    assertThat(lines(LETTERS)).containsExactly("items|1");
  }

  @Test
  void avoidsNamesThatBelongToAnIndex() {
    Namespace index = new Namespace("shop", "by_version");
    deliver(source.insert(index, doc(1, "a")));
    assertHolds(index, "1|a");
    assertThat(reading().tableOf(index)).contains("shop.by_version");
  }
}
