package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.LoggedWarnings;
import dev.millrace.testing.SystemTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.ReplaceSortOrder;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Types;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables on which another engine has set partitions or a sort order. */
@SystemTest
class ArrangementTest extends LakeFixture {
  private static final String CODE = "MR-ICEBERG-LAYOUT";
  private static final String AS_DOUBLE = "layout: {orders: {numbers: {n: double}}}";

  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();

  @AfterEach
  void nothingIsSuspended() {
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(warnings.text()).doesNotContain("MR-ICEBERG-MAINTENANCE");
  }

  private Table orders() {
    return lake.table("orders");
  }

  private void sortByN() {
    orders().replaceSortOrder().desc("n").asc("id").commit();
  }

  private List<String> columns() {
    return orders().schema().columns().stream().map(Types.NestedField::name).toList();
  }

  private static List<String> sortOrder(Table table) {
    return table.sortOrder().fields().stream()
        .map(it -> table.schema().findColumnName(it.sourceId()) + " " + it.direction())
        .toList();
  }

  private static List<String> partitions(Table table) {
    return table.spec().fields().stream()
        .map(it -> it.transform() + " " + table.schema().findColumnName(it.sourceId()))
        .toList();
  }

  /** The ids in each data file, in their order there. */
  private List<String> idsInFiles() {
    Table table = orders();
    List<String> files = new ArrayList<>();
    for (FileScanTask task : Snapshots.files(table).values()) {
      List<Object> ids = new ArrayList<>();
      ParquetFiles.readLive(table, task, table.schema().select("id"), it -> ids.add(it.get(0)));
      files.add(ids.toString());
    }
    return files;
  }

  /** Makes Millrace replace the column {@code n}, of whole numbers, by one for fractions. */
  private void replaceColumn(String way) {
    String[] documents = {"{_id: 1, n: 1}", "{_id: 2, n: 2.5}"};
    switch (way) {
      case "commit" -> commit(put(documents[1]));
      case "snapshot" -> {
        start(AS_DOUBLE);
        snapshot(documents);
      }
      case "upgrade" -> {
        upgrade(AS_DOUBLE);
        start(AS_DOUBLE);
        commit(put(documents[1]));
      }
      default -> {
        Namespace out = new Namespace("shop", "tmp.agg_out.1");
        write(source.created(out));
        Stream.of(documents).forEach(it -> write(source.insert(out, BsonDocument.parse(it))));
        commit(source.rename(out, ORDERS));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "snapshot", "upgrade", "$out"})
  void theSortOrderMovesToTheColumnThatReplacesItsOwn(String way) {
    start("");
    commit(put("{_id: 1, n: 1}"));
    List<String> before = columns();
    sortByN();

    replaceColumn(way);

    assertThat(lake.column("orders", "n")).containsExactly(1.0, 2.5);
    assertThat(columns()).isEqualTo(before);
    assertThat(sortOrder(orders())).containsExactly("n DESC", "id ASC");
    assertThat(warnings.text()).doesNotContain(CODE);
  }

  /** Spark names a plain partition after its column, and no later column can have that name. */
  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "upgrade", "$out"})
  void partitionsMoveToTheColumnThatReplacesTheirOwn(String way) {
    start("");
    commit(put("{_id: 1, n: 1}"));
    orders().updateSpec().addField("n").addField(Expressions.bucket("n", 4)).commit();
    commit(put("{_id: 1, n: 1}"));

    replaceColumn(way);

    String name = way.equals("$out") ? "n_2" : "n_";
    assertThat(lake.column("orders", name)).containsExactly(1.0, 2.5);
    assertThat(partitions(orders())).containsExactly("identity " + name);
    assertThat(warnings.text()).contains(CODE, "bucket[4]", "double", "is named " + name);
  }

  @Test
  void aSortedColumnOfNullsGetsTheTypeOfItsFirstValue() {
    start("");
    commit(put("{_id: 1, n: null}"));
    List<String> before = columns();
    sortByN();

    commit(put("{_id: 2, n: 5}"));

    assertThat(lake.column("orders", "n")).containsExactly(null, 5L);
    assertThat(columns()).isEqualTo(before);
    assertThat(sortOrder(orders())).containsExactly("n DESC", "id ASC");
  }

  @Test
  void keptRowsKeepTheirColumnWhenTheSortOrderMoves() {
    start("soft_deletes: true");
    commit(put("{_id: 1, n: 1}"), delete(1));
    sortByN();

    start("soft_deletes: true, " + AS_DOUBLE);
    snapshot("{_id: 2, n: 2.5}");

    assertThat(lake.column("orders", "n_replaced_8")).containsExactly(1L, null);
    assertThat(sortOrder(orders())).containsExactly("n DESC", "id ASC");
  }

  @Test
  void theSortOrderKeepsNoColumnOfAFieldThatBecomesPrivate() {
    start("");
    commit(put("{_id: 1, n: 1234}"));
    sortByN();

    startWithPrivateField("n");
    snapshot("{_id: 1}");

    assertThat(columns()).noneMatch(it -> it.startsWith("n"));
    assertThat(sortOrder(orders())).containsExactly("id ASC");
    assertThat(warnings.text()).contains(CODE, "private");
  }

  @Test
  void sortsNewAndCompactedRows() {
    start("");
    commit(put("{_id: 0, n: 3, s: 'x'}"));
    orders().replaceSortOrder().asc(Expressions.truncate("s", 1)).desc("n").commit();

    commit(put("{_id: 1, n: 1, s: 'xa'}"), put("{_id: 2, n: 5, s: 'xb'}"), put("{_id: 3}"));
    assertThat(idsInFiles()).containsExactlyInAnyOrder("[0]", "[3, 2, 1]");

    commit(put("{_id: 4, n: 4, s: 'x'}"));
    commit(put("{_id: 5, n: 9, s: 'y'}"));
    assertThat(idsInFiles()).containsExactly("[3, 2, 4, 0, 1, 5]");

    commit(delete(4));
    assertThat(lake.column("orders", "id")).containsExactly("0", "1", "2", "3", "5");
  }

  @Test
  void compactsMoreRowsThanItCanSortAtOnce() {
    start("");
    commit(put("{_id: 0, n: 0}"));
    sortByN();
    String large = "x".repeat((int) DataFileSequence.BUFFER_BYTES / 8);

    for (int id = 1; id < 4; id++) {
      commit(put("{_id: %1$d, n: %1$d, large: '%2$s'}".formatted(id, large)));
    }

    assertThat(idsInFiles()).containsExactly("[2, 1, 0, 3]");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void followsPartitionsAndSortOrdersOfEachType(int version) {
    String usual =
        "{_id: %d, n: 1, x: 0.5, d: {$numberDecimal: '1.5'}, s: 'a', ok: true, b: BinData(0, 'AQ=='), at: {$date: '2026-01-02T03:04:05Z'}}";
    List<String> names = List.of("n", "x", "d", "s", "ok", "b", "at", "document", "deleted_at");
    start("soft_deletes: true, format_version: " + version);
    commit(put(usual.formatted(1)));
    UpdatePartitionSpec partitions = orders().updateSpec();
    names.forEach(partitions::addField);
    partitions
        .addField(Expressions.bucket("d", 2))
        .addField(Expressions.truncate("b", 1))
        .addField(Expressions.hour("changed_at"))
        .commit();

    commit(
        put(usual.formatted(2)),
        put("{_id: 3, x: NaN, s: '', b: BinData(0, ''), at: {$date: {$numberLong: '-1'}}}"),
        put("{_id: 4, x: -Infinity, s: '水/..', n: {$numberLong: '-9223372036854775808'}}"),
        put("{_id: 5, x: Infinity}"),
        put("{_id: 6, x: -0.0}"));
    commit(delete(1), delete(3), put("{_id: 4, x: NaN}"));
    assertThat(idsInFiles()).hasSize(6);

    UpdatePartitionSpec none = orders().updateSpec();
    orders().spec().fields().forEach(it -> none.removeField(it.name()));
    none.commit();
    ReplaceSortOrder order = orders().replaceSortOrder();
    names.forEach(order::asc);
    order.commit();
    lake.advance(Duration.ofDays(1));
    commit(put(usual.formatted(7)), put(usual.formatted(8)), delete(2), delete(5));

    assertThat(lake.column("orders", "x"))
        .containsExactly(
            0.5, 0.5, Double.NaN, Double.NaN, Double.POSITIVE_INFINITY, -0.0, 0.5, 0.5);
    assertThat(lake.documents(ORDERS)).containsOnlyKeys("4", "6", "7", "8");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void continuesAfterAnotherEngineHasDroppedAPartitionAndItsColumn(int version) {
    start("format_version: %d, maintenance: %b".formatted(version, version == 3));
    commit(put("{_id: 0, n: 1, s: 'a'}"));
    orders().updateSpec().addField("s").commit();
    commit(
        IntStream.range(1, 11)
            .mapToObj(id -> put("{_id: %d, n: 1, s: 'a'}".formatted(id)))
            .toArray(Change[]::new));
    commit(delete(1));
    orders().updateSpec().removeField("s").addField(Expressions.bucket("id", 2)).commit();
    orders().updateSchema().deleteColumn("s").commit();

    commit(put("{_id: 2, n: 1}"));
    commit(delete(2), delete(3));
    commit(put("{_id: 4, n: 2.5}"));
    lake.advance(Duration.ofDays(2));
    commit(delete(5));

    assertThat(lake.column("orders", "n")).hasSize(7).containsOnly(1.0, 2.5);
  }

  @Test
  void partitionByWinsWithAWarning() {
    start("layout: {orders: {partition_by: [n]}}");
    commit(put("{_id: 1, n: 1, s: 'a'}"));
    start("layout: {orders: {partition_by: ['bucket(2, id)']}}");
    commit(put("{_id: 2}"));
    assertThat(warnings.text()).doesNotContain(CODE);

    orders().updateSpec().addField("s").commit();
    commit(put("{_id: 3}"));

    assertThat(partitions(orders())).containsExactly("bucket[2] id");
    assertThat(warnings.text()).contains(CODE, "partition_by");
  }

  @Test
  void aTableThatIsCopiedForARenameKeepsWhatAnotherEngineHasSet() {
    start("");
    commit(put("{_id: 1, n: 1, s: 'a'}"));
    sortByN();
    orders().updateSpec().addField("s").commit();
    orders().updateProperties().set(TableProperties.MIN_SNAPSHOTS_TO_KEEP, "50").commit();
    rest.onRequest(it ->
        it.getRequestURI().endsWith("/rename") ? RestServer.Fate.FAILED : RestServer.Fate.SERVED);

    commit(source.rename(ORDERS, ITEMS));

    Table items = lake.table("items");
    assertThat(lake.column("items", "s")).containsExactly("a");
    assertThat(sortOrder(items)).containsExactly("n DESC", "id ASC");
    assertThat(partitions(items)).containsExactly("identity s");
    assertThat(items.properties()).containsEntry(TableProperties.MIN_SNAPSHOTS_TO_KEEP, "50");
  }
}
