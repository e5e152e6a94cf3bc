package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.catalog.Parallelism;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import dev.millrace.testing.SystemTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits to many tables. */
@SystemTest
class ConcurrentTablesTest extends LakeFixture {
  /** So many that their random ids never give them all the same file of the index. */
  private static final List<String> TABLES =
      IntStream.range(0, 12).mapToObj(it -> "c" + it).toList();

  private void commitToAll(String value) {
    commit(
        TABLES.stream().map(it -> put(new Namespace("shop", it), 1, value)).toArray(Change[]::new));
  }

  private void assertAllHave(String value) {
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(TABLES).allSatisfy(it -> assertThat(lake.values(it)).containsExactly("1 " + value));
  }

  @Test
  void loadsAndCommitsSeveralTablesAtOnce() {
    start("");
    commitToAll("a");
    Map<String, Set<String>> arrived =
        Map.of("GET", ConcurrentHashMap.newKeySet(), "POST", ConcurrentHashMap.newKeySet());
    rest.onRequest(it -> {
      if (it.getRequestURI().contains("/tables/c")) {
        Set<String> tables = arrived.get(it.getMethod());
        tables.add(it.getRequestURI());
        await().forever().pollDelay(Duration.ZERO).until(() -> tables.size() > 1);
      }
      return Fate.SERVED;
    });
    commitToAll("b");
    assertAllHave("b");
  }

  @Test
  void completesAThrottledCommitWithFewerTablesAtOnce() {
    start("");
    commitToAll("a");
    Instant before = Instant.now();
    int usual = lake.lake().parallelism().at(before);
    AtomicInteger allowed = new AtomicInteger(5);
    rest.onRequest(it ->
        RestServer.isWrite(it) && allowed.getAndDecrement() <= 0 ? Fate.THROTTLED : Fate.SERVED);
    assertThatThrownBy(() -> commitToAll("b")).hasMessageContaining("MR-ICEBERG-UNAVAILABLE");
    assertThat(lake.lake().parallelism().at(before)).isLessThan(usual);
    assertThat(lake.lake().parallelism().at(before.plus(Duration.ofHours(1))))
        .isEqualTo(Parallelism.MAX);
    rest.onRequest(it -> Fate.SERVED);
    start("");
    assertAllHave("b");
    assertThat(TABLES).allSatisfy(it -> assertThat(lake.table(it).snapshots()).hasSize(2));
  }

  @Test
  void writesOneFileForEachTableAlthoughTheRowsExceedTheBuffer() {
    start("maintenance: false");
    int tables = 32;
    int rows = 12;
    // Each row has it twice, so all rows are one and a half buffers.
    String value = "x".repeat((int) (DataFileSequence.BUFFER_BYTES / tables / 16));
    for (int row = 0; row < rows * tables; row++) {
      write(put(new Namespace("shop", "c" + row % tables), row, value));
    }
    commit();
    assertThat(lake.tableNames())
        .hasSize(tables)
        .allSatisfy(it ->
            assertThat(lake.table(it).currentSnapshot().summary())
                .containsEntry("total-data-files", "1")
                .containsEntry("total-records", Integer.toString(rows)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"compaction", "branch", "column"})
  void commitsToATableThatAnotherProgramHasChangedSinceItWasLoaded(String change) {
    start("maintenance: false");
    commit(orders(3, "a"));
    AtomicBoolean changed =
        rest.beforeCommitOf(
            "millrace_state_shop",
            () -> {
              switch (change) {
                case "compaction" -> lake.compact("orders");
                case "branch" -> lake.table("orders").newAppend().toBranch("trial").commit();
                default ->
                    lake.table("orders")
                        .updateSchema()
                        .addColumn("note", Types.StringType.get())
                        .commit();
              }
              return Fate.SERVED;
            });
    commit(delete(0), put(ORDERS, 1, "b"));
    assertThat(changed).isTrue();
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("1 b", "2 a");
  }
}
