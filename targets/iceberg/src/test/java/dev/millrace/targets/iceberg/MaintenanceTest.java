package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class MaintenanceTest extends LakeFixture {
  private List<Path> dataFolder() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("lake/shop/orders/data"))) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Repetition(except = "3")
  void keepsFewFilesAndRemovesReplacedOnesAfterTheirTime(int version) throws IOException {
    start("format_version: " + version);
    commit(orders(100, "a"));
    for (int id = 0; id < 21; id++) {
      commit(put(ORDERS, id, "b"));
      assertThat(Snapshots.files(lake.table("orders"))).hasSizeLessThan(4);
    }
    assertThat(dataFolder()).hasSizeGreaterThan(40);
    assertThat(lake.table("millrace_state_shop").snapshots()).hasSizeLessThan(41);

    lake.advance(Duration.ofHours(4));
    commit();

    assertThat(lake.table("orders").snapshots()).hasSize(1);
    assertThat(dataFolder()).hasSize(1);
    assertThat(lake.column("orders", "value")).hasSize(100).filteredOn("b"::equals).hasSize(21);
  }

  @Test
  void keepsAPuffinFileWhileOneOfItsVectorsIsInUse() {
    start("layout: {orders: {partition_by: ['truncate(20, _id)']}}");
    commit(orders(40, "a"));
    commit(delete(0), delete(20));
    lake.advance(Duration.ofDays(2));
    commit(delete(1));
    assertThat(lake.table("orders").snapshots()).hasSize(1);
    assertThat(lake.rows("orders")).hasSize(37);
  }

  @Test
  void catchesUpOnColumnReviewsAfterABacklog() {
    // One table more than a turn of maintenance reviews during a backlog.
    List<Namespace> collections =
        IntStream.range(0, 26).mapToObj(it -> new Namespace("shop", "c" + it)).toList();
    start("");
    for (Namespace collection : collections) {
      write(
          Stream.of("{_id: 1, n: 1}", "{_id: 2, n: 2}", "{_id: 3, n: 'text'}")
              .map(it -> source.replace(collection, BsonDocument.parse(it)))
              .toArray(Change[]::new));
    }
    commit();

    // After a restart, only a review finds the missing values. A full commit means a backlog.
    start("commit_size: 1KiB");
    commit(put(collections.getFirst(), 4, "x".repeat(1024)));
    assertThat(sink.sink().missingValues()).hasSize(25);

    lake.advance(Duration.ofMinutes(1));
    commit();
    assertThat(sink.sink().missingValues())
        .containsOnlyKeys(collections)
        .allSatisfy((collection, missing) ->
            assertThat(missing).isEqualTo(Map.of(MissingField.of("n"), 1L)));
  }

  @Test
  void keepsRowIdsThroughCompaction() {
    start("");
    commit(orders(3, "a"));
    commit(delete(0));
    Table table = lake.table("orders");
    assertThat(table.currentSnapshot().operation()).isEqualTo("replace");
    List<Object> ids = new ArrayList<>();
    Unchecked.forEach(
        IcebergGenerics.read(table)
            .project(MetadataColumns.schemaWithRowLineage(table.schema()))
            .build(),
        row -> ids.add(row.getField("_row_id")));
    assertThat(ids).containsExactly(1L, 2L);
  }

  @Test
  void removesOnlyItsOwnOldOrphans() throws IOException {
    start("");
    commit(put(ORDERS, 1, "a"));
    TestLake.foreignFile(lake.table("orders"), lake.rows("orders"));
    List<Path> kept = dataFolder();
    rest.onRequest(it -> RestServer.isWrite(it) ? RestServer.Fate.FAILED : RestServer.Fate.SERVED);
    assertThatThrownBy(() -> commit(put(ORDERS, 2, "lost"))).isInstanceOf(MillraceException.class);
    rest.onRequest(it -> RestServer.Fate.SERVED);
    start("");
    commit();
    assertThat(dataFolder()).hasSize(kept.size() + 1);

    lake.advance(Duration.ofDays(2));
    commit();

    assertThat(dataFolder()).containsExactlyInAnyOrderElementsOf(kept);
  }

  @Test
  void removesTheFolderOfADroppedTable() {
    lake = new TestLake(folder);
    start("");
    commit(put(ORDERS, 1, "a"));
    Path location = Path.of(URI.create(lake.table("orders").location()));
    lake.advance(Duration.ofDays(2));
    commit(source.rename(ORDERS, ITEMS), put(ORDERS, 2, "b"));
    assertThat(lake.values("items")).containsExactly("1 a");
    commit(source.drop(ITEMS));
    maintainAfter(Duration.ofHours(3));
    assertThat(location).doesNotExist();
    assertThat(lake.values("orders")).containsExactly("2 b");
  }

  /** In memory, these rows would take more than the heap of the test. */
  @Test
  void writesManyBusyTablesInOneCommit() {
    start("");
    String large = "x".repeat(1 << 20);
    for (int id = 0; id < 420; id++) {
      write(put(new Namespace("shop", "c" + id % 30), id, large));
    }
    commit();
    assertThat(lake.tableNames())
        .hasSize(30)
        .allMatch(
            it -> lake.table(it).currentSnapshot().summary().get("total-records").equals("14"));
  }
}
