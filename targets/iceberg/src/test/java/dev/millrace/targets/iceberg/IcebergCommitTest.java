package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Folders;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes, second writers, and other programs that change the tables. */
@GuardsData
class IcebergCommitTest extends LakeFixture {
  @Test
  void showsAndKeepsNothingWithoutACommit() {
    start("");
    Checkpoint committed = commit(put(ORDERS, 1, "a"));
    write(put(ORDERS, 1, "x".repeat(3 << 20)), put(ITEMS, 1, "x".repeat(3 << 20)));
    assertThat(lake.values("items")).isEmpty();

    assertThat(start("")).contains(committed);
    assertThat(lake.values("orders")).containsExactly("1 a");
    assertThat(lake.tableNames()).containsExactly("orders");
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILED", "SERVED_BUT_REPORTED_AS_FAILED"})
  void commitsAllOrNothingWhicheverRequestIsTheLast(Fate last) {
    Namespace third = new Namespace("shop", "third");
    Set<Boolean> outcomes = new HashSet<>();
    start("maintenance: false");
    AtomicInteger left = new AtomicInteger();
    for (int requests = 1; left.get() <= 0; requests++) {
      commit(source.dropDatabase("shop"));
      Checkpoint before =
          commit(
              put(ORDERS, 1, "order"),
              put(ORDERS, 2, "order"),
              put(ITEMS, 1, "item"),
              put(third, 1, "old"));
      left.set(requests);
      rest.onRequest(it ->
          left.get() <= 0
              ? Fate.FAILED
              : RestServer.isWrite(it) && left.decrementAndGet() == 0 ? last : Fate.SERVED);
      try {
        commit(
            delete(2),
            source.rename(ORDERS, third),
            source.rename(ITEMS, ORDERS),
            source.rename(third, ITEMS),
            put(ORDERS, 1, "changed"),
            put(third, 3, "new"));
      } catch (MillraceException e) {
        assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
      }
      rest.onRequest(it -> Fate.SERVED);

      boolean isLost = start("maintenance: false").orElseThrow().equals(before);

      outcomes.add(isLost);
      assertThat(sink.parts().suspended()).isEmpty();
      assertThat(lake.tableNames()).containsExactly("items", "orders", "third");
      assertThat(lake.tableNames().stream().map(lake::values).toList())
          .as("request %d", requests)
          .hasToString(
              isLost
                  ? "[[1 item], [1 order, 2 order], [1 old]]"
                  : "[[1 order], [1 changed], [3 new]]");
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }

  @ParameterizedTest
  @CsvSource({"millrace_state_shop, 1 a", "orders, 1 b"})
  void rejectsAWriterThatIsFencedBetweenValidationAndCommit(String table, String row) {
    start("");
    commit(put(ORDERS, 1, "a"));
    rest.beforeCommitOf(
        table,
        () -> {
          lake.open("").fence(term.next(), Optional.empty());
          return Fate.SERVED;
        });

    assertThatThrownBy(() -> commit(put(ORDERS, 1, "b"))).hasMessageContaining("MR-FENCED");

    assertThat(lake.values("orders")).containsExactly(row);
  }

  @Test
  void rejectsALateCommitOfTheSameTerm() {
    start("");
    commit(put(ORDERS, 1, "a"));
    lake.open("").fence(term, Optional.empty());
    assertThatThrownBy(() -> commit(put(ORDERS, 1, "late"))).hasMessageContaining("taken over");
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void replacesTheDeleteFileOfADataFile(int version) {
    start("maintenance: false, format_version: " + version);
    commit(orders(4, "a"));
    commit(delete(0));
    commit(delete(2));
    assertThat(lake.values("orders")).containsExactly("1 a", "3 a");
    assertThat(lake.table("orders").currentSnapshot().summary())
        .containsEntry("total-delete-files", "1")
        .containsEntry("total-equality-deletes", "0");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void deletesRowsThatAnotherProgramMovesDuringTheCommit(int version) {
    start("maintenance: false, format_version: " + version);
    commit(orders(4, "a"));
    commit(delete(3));
    AtomicBoolean compacted =
        rest.beforeCommitOf(
            "orders",
            () -> {
              lake.compact("orders");
              return Fate.SERVED;
            });

    commit(delete(0), put(ORDERS, 1, "b"));

    assertThat(compacted).isTrue();
    assertThat(lake.values("orders")).containsExactly("1 b", "2 a");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void resumesAfterCompactionAndExpiryOfAllItsSnapshots() {
    start("");
    Checkpoint last = commit(orders(2, "a"));
    lake.compact("orders");
    lake.compact("orders");
    Table state = lake.table("millrace_state_shop");
    state.newAppend().commit();
    Stream.of(state, lake.table("orders"))
        .forEach(it -> it.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit());

    assertThat(start("")).contains(last);

    commit(delete(0));
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @Test
  void rebuildsALostOrDamagedIndex() throws IOException {
    start("maintenance: false");
    commit(orders(4, "a"));
    commit(delete(0));
    sink.close();
    Folders.delete(folder.resolve("index"));
    start("maintenance: false");
    commit(delete(1));
    sink.close();
    Folders.delete(folder.resolve("index"));
    Files.writeString(
        Files.createDirectories(lake.target("").settings().indexFolder("shop"))
            .resolve("writer-v1-1.db"),
        "damaged".repeat(1_000));

    assertThatThrownBy(() -> start("")).hasMessageContaining("rebuilds");
    start("");

    commit(put(ORDERS, 2, "b"));
    assertThat(lake.values("orders")).containsExactly("2 b", "3 a");
  }

  @ParameterizedTest
  @CsvSource({
    "rollback, write",
    "rollback, start",
    "rollback, idle",
    "duplicate, write",
    "drop, write",
    "drop, start",
    "state, start"
  })
  void takesANewSnapshotOfATableThatAnotherProgramHasChanged(String damage, String noticedAt) {
    start("maintenance: false");
    commit(orders(3, "a"));
    long rows = Snapshots.currentId(lake.table("orders"));
    long state = Snapshots.currentId(lake.table("millrace_state_shop"));
    commit(delete(0), new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    Table table = lake.table("orders");
    switch (damage) {
      case "rollback" -> table.manageSnapshots().rollbackTo(rows).commit();
      case "duplicate" ->
          table.newAppend().appendFile(TestLake.foreignFile(table, lake.rows("orders"))).commit();
      case "state" ->
          lake.table("millrace_state_shop").manageSnapshots().rollbackTo(state).commit();
      default -> lake.lake().catalog().dropTable(lake.lake().identifier("orders"));
    }

    switch (noticedAt) {
      case "write" -> write(put(ORDERS, 1, "b"));
      case "start" -> start("");
      default -> {
        lake.advance(Duration.ofMinutes(1));
        commit();
        assertThat(sink.sink().needsParcel()).isTrue();
      }
    }
    commit(put(ITEMS, 1, "a"));

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(
            Optional.ofNullable(lake.state().contents().commitPoint())
                .filter(CommitPoint::consistent))
        .isEmpty();
    assertThat(lake.values("items")).containsExactly("1 a");
    snapshot("{_id: 1, value: 'b'}");
    assertThat(lake.values("orders")).containsExactly("1 b");
  }

  @Test
  void findsItsTablesButNotTheirCopiesAfterItsStateIsLost() {
    start("");
    commit(orders(2, "a"));
    lake.lake()
        .catalog()
        .createTable(
            lake.lake().identifier("copy"),
            lake.table("orders").schema(),
            PartitionSpec.unpartitioned(),
            lake.table("orders").properties());
    lake.lake().catalog().dropTable(lake.lake().identifier("millrace_state_shop"));

    assertThat(start("")).isEmpty();

    assertThat(sink.parts().collections()).containsExactly(ORDERS);
    snapshot("{_id: 1, value: 'b'}");
    assertThat(lake.values("orders")).containsExactly("1 b");
    assertThat(lake.table("copy").snapshots()).isEmpty();
  }

  @Test
  void fillsATableAgainIfTheCatalogRefusesToReplaceItsRows() {
    start("");
    commit(put(ORDERS, 1, "old"), put(ITEMS, 2, "new"));
    rest.onRequest(it ->
        (it.getMethod() + it.getRequestURI()).matches("POST.*/orders")
            ? Fate.FORBIDDEN
            : Fate.SERVED);
    assertThatThrownBy(() -> commit(source.rename(ITEMS, ORDERS)))
        .hasMessageContaining("MR-ICEBERG-ACCESS");
    lake.advance(Escalation.PATIENCE);
    start("");
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    rest.onRequest(it -> Fate.SERVED);
    snapshot("{_id: 2, value: 'new'}");
    assertThat(lake.values("orders")).containsExactly("2 new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST.*/orders", ".*/orders.*"})
  void catchesUpAfterTheCatalogRefusedATable(String refused) {
    start("");
    Checkpoint before = commit(put(ORDERS, 1, "a"));
    Change missed = put(ORDERS, 2, "b");
    rest.onRequest(it ->
        (it.getMethod() + it.getRequestURI()).matches(refused) ? Fate.FORBIDDEN : Fate.SERVED);
    assertThatThrownBy(() -> commit(missed)).hasMessageContaining("MR-ICEBERG-ACCESS");
    lake.advance(Escalation.PATIENCE);
    start("");
    commit(missed);
    rest.onRequest(it -> Fate.SERVED);
    start("");
    assertThat(sink.parts().bookmarks()).containsEntry(ORDERS, Bookmark.after(before, ORDERS));

    sink.parts().suspending().orElseThrow().continuesFrom(before, Set.of(ORDERS));
    commit();
    commit(missed);
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("1 a", "2 b");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Repetition(except = "3")
  void equalsAMapAfterRandomChangesRestartsAndCompactions(int version) {
    RandomGenerator random = new SplittableRandom(version);
    Map<String, String> expected = new TreeMap<>();
    start("format_version: " + version);
    for (int round = 0; round < Repeats.of(30, 500); round++) {
      for (int id : random.ints(12, 0, 100).toArray()) {
        boolean deletes = random.nextInt(4) == 0;
        String value = "v" + round;
        write(deletes ? delete(id) : put(ORDERS, id, value));
        expected.compute(Integer.toString(id), (key, old) -> deletes ? null : key + " " + value);
      }
      commit();
      switch (random.nextInt(8)) {
        case 0 -> lake.compact("orders");
        case 1 -> {
          write(orders(100, "lost"));
          start("");
        }
        case 2 -> lake.advance(Duration.ofDays(2));
        default -> {}
      }
      assertThat(lake.values("orders")).containsExactlyElementsOf(expected.values());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsARejectedCommitWithoutSnapshotsUntilTheUserHasDecided(boolean undoes) {
    snapshots = CopyState.NONE;
    start("maintenance: false");
    commit(put(ORDERS, 1, "a"));
    long intact = Snapshots.currentId(lake.table("orders"));
    lake.table("orders").newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
    assertThatThrownBy(() -> commit(put(ORDERS, 2, "b"))).hasMessageContaining("snapshot: never");
    start("");
    assertThatThrownBy(this::commit).hasMessageContaining("snapshot: never");

    if (undoes) {
      lake.table("orders").manageSnapshots().rollbackTo(intact).commit();
      start("");
      commit();
    } else {
      snapshots = CopyStates.copied(ORDERS);
      start("");
      snapshot("{_id: 1, value: 'a'}", "{_id: 2, value: 'b'}");
    }
    assertThat(lake.values("orders")).containsExactly("1 a", "2 b");
  }

  @Test
  void takesNoSnapshotThatWouldDeleteKeptRows() {
    start("on_drop: keep");
    commit(put(ORDERS, 1, "a"));
    commit(put(ORDERS, 2, "a"), source.drop(ORDERS));
    lake.table("orders").newDelete().deleteFromRowFilter(Expressions.equal("id", "1")).commit();
    start("on_drop: keep");
    commit(put(ORDERS, 3, "b"));
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("2 a", "3 b");
  }

  @Test
  void suspendsOnlyTheTableThatHasADamagedFile() throws IOException {
    start("soft_deletes: true");
    commit(put(ORDERS, 1, "a"));
    Path file =
        Path.of(URI.create(Snapshots.files(lake.table("orders")).keySet().iterator().next()));
    Files.writeString(file, "damaged".repeat(100));
    commit(delete(1), put(ITEMS, 1, "a"));
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    assertThat(lake.values("items")).containsExactly("1 a");
  }

  @Test
  void usesTheEmptyTableOfACrashIfItMayNotDropIt() {
    start("");
    write(put(ORDERS, 1, "x".repeat(3 << 20)));
    rest.onRequest(it -> it.getMethod().equals("DELETE") ? Fate.FORBIDDEN : Fate.SERVED);
    start("");
    commit(put(ORDERS, 1, "a"));
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @Test
  void commitsSoonAfterAReconnect() {
    start("");
    Optional<Checkpoint> stored = Optional.of(commit(put(ORDERS, 1, "a")));
    sink.fence(term, stored);
    assertThat(sink.sink().commitInterval()).hasMinutes(6);
    stored = Optional.of(commit(put(ORDERS, 1, "b")));
    assertThat(sink.sink().commitInterval()).hasHours(1);
    sink.fence(term.next(), stored);
    assertThat(sink.sink().commitInterval()).as("in a new term").hasHours(1);
  }
}
