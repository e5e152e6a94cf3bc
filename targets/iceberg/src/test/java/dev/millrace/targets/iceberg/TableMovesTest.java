package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableView;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames, drops and {@code $out}, also in catalogs that refuse the first two. */
@SystemTest
class TableMovesTest extends LakeFixture {
  private static final String RENAMES_AND_DROPS = "DELETE.*|.*/rename";
  private static final Namespace OUT = new Namespace("shop", "tmp.agg_out.1");

  private void refuse(String requests, Fate fate) {
    rest.onRequest(it -> matches(it, requests) ? fate : Fate.SERVED);
  }

  private static boolean matches(HttpServletRequest request, String pattern) {
    return (request.getMethod() + request.getRequestURI()).matches(pattern);
  }

  private void fillOut(String... documents) {
    write(source.created(OUT));
    Stream.of(documents).forEach(it -> write(source.insert(OUT, BsonDocument.parse(it))));
  }

  private void out(String... documents) {
    fillOut(documents);
    commit(source.rename(OUT, ORDERS));
  }

  private List<String> allValues() {
    return lake.tableNames().stream()
        .filter(it -> !lake.rows(it).isEmpty())
        .map(it -> it.replaceFirst("_replaced_.*", "_replaced") + lake.values(it))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"format_version: 2 | true", "layout: {orders: {partition_by: [value]}} | false"})
  void replacesTheRowsOfATableInOneCommit(String settings, boolean spansCommits) {
    start("maintenance: false, " + settings);
    commit(orders(3, "old"));
    commit(delete(0));
    Table before = lake.table("orders");
    fillOut("{_id: 1, other: 1, value: 'x'}", "{_id: 7, value: 'new'}");
    if (spansCommits) {
      commit();
    }

    commit(source.rename(OUT, ORDERS), put(ORDERS, 1, "changed"));

    Table after = lake.table("orders");
    assertThat(after.uuid()).isEqualTo(before.uuid());
    assertThat(after.currentSnapshot().parentId()).isEqualTo(Snapshots.currentId(before));
    assertThat(after.schema().columns()).containsAll(before.schema().columns());
    assertThat(lake.tableNames()).containsExactly("orders");
    assertThat(lake.values("orders")).containsExactly("1 changed", "7 new");
    start(settings);
    lake.advance(Duration.ofDays(2));
    commit(delete(7));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("1 changed");
  }

  @Test
  void changesOnlyTheColumnsThatCannotHoldTheNewRows() {
    start("");
    commit(put("{_id: 1, price: 1.5, count: 1, code: 1, rare: true}"));
    out();
    assertThat(lake.rows("orders")).isEmpty();
    String document = "{_id: 'k', Price: true, code: 'a', count: 0.5, price: 2}";
    out(document);

    Record row = lake.rows("orders").getFirst();
    assertThat(Stream.of("price", "count", "code", "Price_2").map(row::getField))
        .containsExactly(2.0, 0.5, "a", true);
    assertThat(lake.table("orders").schema().findField("rare")).isNotNull();
    try (TableView view = lake.target("").parts().tables().orElseThrow().open(TestLake.PIPELINE)) {
      assertThat(view.knownEqual(ORDERS, Map.of("k", RawValue.of(RawBsonDocument.parse(document)))))
          .containsExactly("k");
    }
  }

  @Test
  void showsTheOldRowsUntilTheSnapshotOfTheNewOnesIsComplete() {
    start("");
    commit(put(ORDERS, 1, "old"));
    Table before = lake.table("orders");
    Change rename = source.rename(OUT, ORDERS);
    Generation generation = source.generation();
    snapshots = stateOf(CollectionCopy.pending(null, generation, true));
    commit(rename);
    commit(SnapshotMarkers.reset(ORDERS, generation), put(ORDERS, 2, "new"));
    start("");
    commit(put(ORDERS, 3, "new"));
    assertThat(lake.values("orders")).containsExactly("1 old");

    snapshots = CopyStates.copied(ORDERS);
    commit(SnapshotMarkers.swept(ORDERS, generation));

    assertThat(allValues()).containsExactly("orders[2 new, 3 new]");
    assertThat(lake.table("orders").currentSnapshot().parentId())
        .isEqualTo(Snapshots.currentId(before));
  }

  @Test
  void dropsBothTablesOfACollectionThatAwaitsItsSnapshot() {
    start("");
    commit(put(ORDERS, 1, "old"));
    snapshots = stateOf(CollectionCopy.pending(null, source.generation(), true));
    commit(source.rename(OUT, ORDERS), put(ORDERS, 2, "new"));
    snapshots = CopyStates.copied();
    commit(source.drop(ORDERS));
    assertThat(lake.tableNames()).containsExactly("orders");
    maintainAfter(Duration.ofHours(3));
    assertThat(lake.tableNames()).isEmpty();
  }

  @Test
  void createsATableForACollectionWhoseSnapshotWasEmpty() {
    snapshots = stateOf(CollectionCopy.pending(new UUID(0, 1), source.generation(), false).done());
    start("");
    commit();
    assertThat(lake.tableNames()).containsExactly("orders");
    commit(put(ORDERS, 1, "a"));
    assertThat(allValues()).containsExactly("orders[1 a]");
  }

  private static CopyState stateOf(CollectionCopy orders) {
    return new CopyState(true, 1, true, Map.of(ORDERS, orders), 1, 0, false, CopyState.Edits.NONE);
  }

  @ParameterizedTest
  @EnumSource(names = {"FORBIDDEN", "FAILED", "NO_ROUTE"})
  void needsNeitherRenamesNorDrops(Fate refusal) {
    refuse(RENAMES_AND_DROPS, refusal);
    start("");
    commit(put("{_id: 1, value: 5}"));
    commit(source.rename(ORDERS, ITEMS));
    assertThat(allValues()).containsExactly("items[1 5]");
    maintainAfter(Duration.ofHours(3));
    assertThat(folder.resolve("lake/shop/orders/data")).isEmptyDirectory();

    start("");
    commit(source.drop(ITEMS), put(ORDERS, 2, "text"));
    assertThat(allValues()).containsExactly("orders[2 text]");
    assertThat(sink.parts().collections()).containsExactly(ORDERS);
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void usesOneTemporaryTableIfItCannotDropAny() {
    refuse(RENAMES_AND_DROPS, Fate.FORBIDDEN);
    start("");
    commit(put(ORDERS, 1, "old"));
    out("{_id: 2, value: 2}");
    start("");
    out("{_id: 3, value: 'new'}");
    assertThat(allValues()).containsExactly("orders[3 new]");
    assertThat(lake.tableNames()).hasSize(2);
  }

  @Test
  void marksKeptRowsAsDeletedOutsideTheTableOfTheReaders() {
    start("soft_deletes: true");
    commit(put(ORDERS, 1, "old"));
    long before = Snapshots.currentId(lake.table("orders"));
    out("{_id: 1, value: 'new'}");
    assertThat(allValues()).containsExactly("orders[1 new]", "orders_replaced[1 old]");
    assertThat(lake.column(lake.tableNames().getLast(), "deleted_at")).doesNotContainNull();
    assertThat(lake.table("orders").currentSnapshot().parentId()).isEqualTo(before);
  }

  @Test
  void neverRefillsATableOfAnotherProgram() {
    start("");
    commit(put(ITEMS, 1, "a"));
    lake.lake().catalog().createTable(lake.lake().identifier("orders"), RowFormat.OWN_COLUMNS);
    commit(source.rename(ITEMS, ORDERS));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(allValues()).containsExactly("items[1 a]");
  }

  @Test
  void dropsTheTableOfAnOutThatCannotReplaceItsCollection() {
    start("");
    commit(put(ITEMS, 1, "a"));
    lake.lake().catalog().createTable(lake.lake().identifier("orders"), RowFormat.OWN_COLUMNS);

    out("{_id: 2, value: 'new'}");
    out("{_id: 3, value: 'newer'}");

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(lake.tableNames()).containsExactly("items", "orders");
  }

  @Test
  void takesANewSnapshotIfItsStateIsOlderThanARefill() {
    start("");
    commit(put(ORDERS, 1, "old"));
    long state = Snapshots.currentId(lake.table("millrace_state_shop"));
    out("{_id: 2, value: 'new'}");
    lake.table("millrace_state_shop").manageSnapshots().rollbackTo(state).commit();
    start("");
    snapshot("{_id: 3, value: 'newer'}");
    assertThat(allValues()).containsExactly("orders[3 newer]");
  }

  /** Earlier versions store the same commit, but drop, then rename, then change rows. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void completesACommitThatAnEarlierVersionHasBegun(boolean hasRenamed) {
    start("");
    commit(put(ORDERS, 1, "old"), put(ITEMS, 2, "new"));
    refuse("POST.*/items", Fate.THROTTLED);
    assertThatThrownBy(() -> commit(put(ITEMS, 3, "new"), source.rename(ITEMS, ORDERS)))
        .isInstanceOf(MillraceException.class);
    lake.lake().catalog().dropTable(lake.lake().identifier("orders"));
    if (hasRenamed) {
      lake.lake().rename("items", "orders");
    }
    refuse(".*/rename", Fate.FORBIDDEN);
    start("");
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(allValues()).containsExactly("orders[2 new, 3 new]");
  }

  @Test
  void swapsTablesAlthoughEachWriteEndsInACrash() {
    start("");
    commit(put(ORDERS, 1, "order"), put(ITEMS, 1, "item"));
    crashAfterEachWrite(
        "",
        put(ORDERS, 2, "order"),
        source.rename(ORDERS, OUT),
        source.rename(ITEMS, ORDERS),
        source.rename(OUT, ITEMS));
    assertThat(allValues()).containsExactly("items[1 order, 2 order]", "orders[1 item]");
  }

  @Test
  void keepsTheRowsOfAnArchiveAlthoughEachWriteEndsInACrash() {
    start("on_drop: keep");
    commit(put(ORDERS, 1, "old"), put(OUT, 1, "new"));
    crashAfterEachWrite("on_drop: keep", put(ORDERS, 2, "old"), source.rename(OUT, ORDERS));
    assertThat(allValues()).containsExactly("orders[1 new]", "orders_replaced[1 old, 2 old]");
  }

  private void crashAfterEachWrite(String settings, Change... changes) {
    AtomicBoolean hasCrashed = new AtomicBoolean();
    rest.onRequest(it -> {
      if (hasCrashed.get()) {
        return Fate.THROTTLED;
      }
      if (matches(it, RENAMES_AND_DROPS)) {
        return Fate.FORBIDDEN;
      }
      hasCrashed.compareAndSet(false, matches(it, "POST(?!.*millrace_state).*/tables.*"));
      return Fate.SERVED;
    });
    assertThatThrownBy(() -> commit(changes)).isInstanceOf(MillraceException.class);
    for (int starts = 0; hasCrashed.getAndSet(false); starts++) {
      assertThat(starts).isLessThan(30);
      assertThat(lake.rows("orders")).isNotEmpty();
      try {
        start(settings);
      } catch (MillraceException e) {
        assertThat(hasCrashed).as(e.getMessage()).isTrue();
      }
    }
    assertThat(lake.state().pending()).isNull();
    assertThat(sink.parts().suspended()).isEmpty();
  }
}
