package dev.millrace.targets.iceberg;

import static org.apache.iceberg.SnapshotRef.MAIN_BRANCH;
import static org.apache.iceberg.TableProperties.MAX_SNAPSHOT_AGE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.GuardsData;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table that has lost its collection is emptied, and is removed only after its history. */
@GuardsData
class DroppedTablesTest extends LakeFixture {
  private static final Duration PAST_THE_DEFAULT = Duration.ofHours(3);

  private Table orders() {
    return lake.table("orders");
  }

  /** Returns the Iceberg snapshot that has the row. */
  private long fill(String settings) {
    start(settings);
    commit(put(ORDERS, 1, "old"));
    return Snapshots.currentId(orders());
  }

  private void tag(long snapshot) {
    orders().manageSnapshots().createTag("year_end", snapshot).commit();
  }

  private List<Object> valuesAt(long snapshot) {
    List<Object> values = new ArrayList<>();
    Unchecked.forEach(
        IcebergGenerics.read(orders()).useSnapshot(snapshot).build(),
        row -> values.add(row.getField("value")));
    return values;
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop", "dropDatabase", "rename over a table", "refused rename"})
  void keepsATagUntilTheUserRemovesIt(String event) {
    long tagged = fill("");
    tag(tagged);
    switch (event) {
      case "drop" -> commit(source.drop(ORDERS));
      case "dropDatabase" -> commit(source.dropDatabase("shop"));
      case "rename over a table" -> {
        commit(put(ITEMS, 2, "replaced"));
        commit(source.rename(ORDERS, ITEMS));
      }
      default -> {
        rest.onRequest(it -> it.getRequestURI().endsWith("/rename") ? Fate.FORBIDDEN : Fate.SERVED);
        commit(source.rename(ORDERS, ITEMS));
      }
    }
    maintainAfter(Duration.ofDays(400));

    assertThat(lake.rows("orders")).isEmpty();
    assertThat(valuesAt(tagged)).containsExactly("old");
    assertThat(sink.parts().collections()).doesNotContain(ORDERS);

    orders().manageSnapshots().removeTag("year_end").commit();
    maintainAfter(PAST_THE_DEFAULT);
    assertThat(lake.tableNames()).doesNotContain("orders");
  }

  @ParameterizedTest
  @ValueSource(strings = {"format_version: 2", "layout: {orders: {partition_by: [value]}}"})
  void removesTheTableAfterItsHistoryAlsoAcrossARestart(String settings) {
    long before = fill(settings);
    commit(put(ORDERS, 2, "a"), put(ORDERS, 3, "a"));
    commit(delete(2));
    commit(source.drop(ORDERS));
    start(settings);
    maintainAfter(Duration.ofHours(1));
    assertThat(valuesAt(before)).containsExactly("old");
    assertThat(sink.parts().collections()).isEmpty();
    assertThat(sink.parts().suspended()).isEmpty();

    maintainAfter(PAST_THE_DEFAULT);
    assertThat(lake.tableNames()).isEmpty();
  }

  @Test
  void followsTheRetentionOfTheTable() {
    long before = fill("");
    orders()
        .updateProperties()
        .set(MAX_SNAPSHOT_AGE_MS, "" + Duration.ofDays(30).toMillis())
        .commit();
    commit(source.drop(ORDERS));
    maintainAfter(Duration.ofDays(29));
    assertThat(valuesAt(before)).containsExactly("old");

    maintainAfter(Duration.ofDays(29));
    assertThat(orders().snapshots()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "branch",
        "retention",
        "property",
        "tuning",
        "partition",
        "order",
        "column",
        "doc"
      })
  void keepsACustomizedTable(String what) {
    fill("");
    commit(source.drop(ORDERS));
    Table table = orders();
    switch (what) {
      case "branch" -> table.manageSnapshots().createBranch("audit").commit();
      case "retention" -> table.manageSnapshots().setMaxSnapshotAgeMs(MAIN_BRANCH, 1).commit();
      case "property" -> table.updateProperties().set("comment", "closed books").commit();
      case "tuning" ->
          table.updateProperties().set("write.parquet.compression-level", "9").commit();
      case "partition" -> table.updateSpec().addField("value").commit();
      case "order" -> table.replaceSortOrder().asc("value").commit();
      case "column" -> table.updateSchema().addColumn("note", Types.StringType.get()).commit();
      default -> table.updateSchema().updateColumnDoc("value", "in euros").commit();
    }
    maintainAfter(PAST_THE_DEFAULT);
    assertThat(orders().snapshots()).hasSize(1);
  }

  @Test
  void leavesTheExpiryToAnotherServiceWithoutMaintenance() {
    long before = fill("maintenance: false");
    commit(source.drop(ORDERS));
    maintainAfter(Duration.ofDays(30));
    assertThat(valuesAt(before)).containsExactly("old");

    Cleanup.expireReplaced(orders(), Instant.MAX, Duration.ZERO);
    maintainAfter(PAST_THE_DEFAULT);
    assertThat(lake.tableNames()).isEmpty();
  }

  @Test
  void neitherRemovesNorOverwritesRowsThatTheUserHasRestored() {
    long before = fill("");
    commit(source.drop(ORDERS));
    orders().manageSnapshots().rollbackTo(before).commit();
    maintainAfter(Duration.ofDays(30));
    start("");
    commit(put(ORDERS, 2, "new"));

    assertThat(lake.values("orders")).containsExactly("1 old");
    assertThat(sink.parts().suspended().get(ORDERS))
        .asString()
        .contains("another program has given it rows");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCollectionThatReturnsContinuesTheTable(boolean isEmptyAtFirst) {
    start("");
    commit(put("{_id: 1, value: 'old', code: 1, late: 1, unset: null}"));
    Table before = orders();
    commit(source.drop(ORDERS));
    if (isEmptyAtFirst) {
      commit(source.created(ORDERS));
    }
    commit(put("{_id: 2, value: 'new', code: 'a', unset: 'b'}"));
    commit(put("{_id: 3, late: 'c', unset: 'd'}"));

    assertThat(orders().uuid()).isEqualTo(before.uuid());
    assertThat(valuesAt(Snapshots.currentId(before))).containsExactly("old");
    assertThat(lake.column("orders", "code")).containsExactly("a", null);
    assertThat(lake.column("orders", "late")).containsExactly(null, "c");
    assertThat(lake.column("orders", "unset")).containsExactly("b", "d");

    commit(delete(2), delete(3));
    maintainAfter(Duration.ofDays(30));
    assertThat(lake.tableNames()).containsExactly("orders");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void aCollectionThatReturnsKeepsPartitionsAndRetention() {
    fill("");
    orders().updateSpec().addField("value").commit();
    orders().updateProperties().set(MAX_SNAPSHOT_AGE_MS, "999999999").commit();
    Table before = orders();
    commit(source.drop(ORDERS), source.created(ITEMS));
    lake.table("items").updateProperties().set(MAX_SNAPSHOT_AGE_MS, "1").commit();
    commit(source.rename(ITEMS, ORDERS));
    commit(put(ORDERS, 2, "new"));

    assertThat(lake.values("orders")).containsExactly("2 new");
    assertThat(orders().schema().findField("value")).isEqualTo(before.schema().findField("value"));
    assertThat(orders().spec()).isEqualTo(before.spec());
    assertThat(orders().properties()).containsEntry(MAX_SNAPSHOT_AGE_MS, "999999999");
  }

  @Test
  void keepsATableWhoseNewRowsAwaitTheirCommit() {
    fill("");
    Table before = orders();
    commit(source.drop(ORDERS));
    write(put(ORDERS, 2, "new"));
    maintainAfter(PAST_THE_DEFAULT);
    commit();
    assertThat(lake.values("orders")).containsExactly("2 new");
    assertThat(orders().uuid()).isEqualTo(before.uuid());
  }

  @Test
  void keepsATagThatIsSetDuringTheDrop() {
    long tagged = fill("");
    AtomicBoolean hasTagged =
        rest.beforeCommitOf(
            "orders",
            () -> {
              tag(tagged);
              return Fate.SERVED;
            });
    commit(source.drop(ORDERS));
    maintainAfter(PAST_THE_DEFAULT);
    assertThat(hasTagged).isTrue();
    assertThat(valuesAt(tagged)).containsExactly("old");
  }

  @Test
  void completesADropThatACompactionHasOvertaken() {
    long before = fill("");
    rest.beforeCommitOf(
        "orders",
        () -> {
          lake.compact("orders");
          return Fate.SERVED;
        });
    assertThatThrownBy(() -> commit(source.drop(ORDERS))).isInstanceOf(MillraceException.class);
    start("");
    assertThat(lake.rows("orders")).isEmpty();
    assertThat(valuesAt(before)).containsExactly("old");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void aFormerLeaderRemovesNoTable() {
    fill("");
    commit(source.drop(ORDERS));
    AtomicBoolean isReplaced = new AtomicBoolean();
    // The new leader starts while the former one expires the history.
    rest.beforeCommitOf(
        "orders",
        () -> {
          lake.open("").fence(term.next(), Optional.empty());
          isReplaced.set(true);
          return Fate.SERVED;
        });
    assertThatThrownBy(() -> maintainAfter(PAST_THE_DEFAULT)).hasMessageContaining("taken over");
    assertThat(isReplaced).isTrue();
    assertThat(lake.tableNames()).containsExactly("orders");
  }

  @Test
  void keepsTheHistoryWhicheverWriteIsTheLastBeforeACrash() {
    long tagged = fill("");
    tag(tagged);
    AtomicInteger left = new AtomicInteger();
    for (int writes = 1; left.get() <= 0; writes++) {
      left.set(writes);
      rest.onRequest(it -> {
        boolean hasCrashed = left.get() <= 0;
        left.addAndGet(RestServer.isWrite(it) ? -1 : 0);
        return hasCrashed ? Fate.THROTTLED : Fate.SERVED;
      });
      Change again = put(ORDERS, writes, "new");
      try {
        commit(source.drop(ORDERS));
        commit(again);
      } catch (MillraceException e) {
        assertThat(left).as(e.getMessage()).hasValueLessThanOrEqualTo(0);
      }
      rest.onRequest(it -> Fate.SERVED);
      start("");
      commit(again);

      assertThat(sink.parts().suspended()).isEmpty();
      assertThat(lake.values("orders")).containsExactly(writes + " new");
      assertThat(valuesAt(tagged)).containsExactly("old");
    }
  }

  @Test
  void removeListsATableThatWaitsForItsExpiry() {
    fill("");
    commit(source.drop(ORDERS));
    try (var records =
        lake.target("").parts().removals().orElseThrow().open(TestLake.PIPELINE).orElseThrow()) {
      assertThat(records.tables(Set.of())).singleElement().asString().contains("shop.orders");
    }
  }
}
