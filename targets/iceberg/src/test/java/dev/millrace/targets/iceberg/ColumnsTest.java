package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.GuardsData;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.iceberg.TableProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@GuardsData
class ColumnsTest extends LakeFixture {
  private List<String> columns() {
    return lake.table("orders").schema().columns().stream()
        .map(it -> it.name() + " " + it.type())
        .toList();
  }

  @Test
  void givesFieldsTypedColumnsAndAddsLaterOnes() {
    start("");
    commit(
        put(
            "{_id: 1, n: 2, x: 0.5, price: {$numberDecimal: '19.99'}, at: {$date: '2026-01-02T03:04:05.678Z'}, ok: true, tags: [1]}"));
    commit(
        put(
            "{_id: 2, N: 'other case', 'a.b c': 1, id: 1, _pos: 1, '7': {$binary: {base64: 'AQ==', subType: '00'}}}"));

    assertThat(columns())
        .containsExactly(
            "id string",
            "_id long",
            "n long",
            "x double",
            "price decimal(38, 9)",
            "at timestamptz",
            "ok boolean",
            "tags string",
            "N_ string",
            "a_b_c long",
            "id_ long",
            "_pos_ long",
            "_7 binary",
            "document string",
            "changed_at timestamptz",
            "_mismatches string",
            "version string");
    assertThat(lake.rows("orders").getFirst().toString())
        .startsWith("Record(1, 1, 2, 0.5, 19.990000000, 2026-01-02T03:04:05.678Z, true, [1], null");
  }

  @Test
  void givesTheColumnOfANullFieldTheTypeOfItsFirstValue() {
    start("");
    commit(put("{_id: 1, n: null}"));
    assertThat(columns()).contains("n string");
    start("");
    commit(put("{_id: 2, n: 5}"));
    commit(put("{_id: 3, n: 'text'}"), put("{_id: 4, n: null}"));

    assertThat(lake.column("orders", "n")).containsExactly(null, 5L, null, null);
    assertThat(sink.sink().mismatches()).isEqualTo(1);
  }

  @Test
  void readsNumbersAndTimesFromTextWithoutWideningAColumn() {
    start("");
    commit(put("{_id: 1, n: 1, at: {$date: 0}}"));
    commit(
        put("{_id: 2, n: '2.0', at: '2026-05-01T10:30:00.123456+02:00'}"),
        put("{_id: 3, n: '2.5', at: '2026-05'}"));

    assertThat(lake.column("orders", "n")).containsExactly(1L, 2L, null);
    assertThat(lake.column("orders", "at"))
        .hasToString("[1970-01-01T00:00Z, 2026-05-01T08:30:00.123456Z, null]");

    commit(put("{_id: 4, n: 0.5}"));
    assertThat(lake.column("orders", "n")).containsExactly(1.0, 2.0, 2.5, 0.5);
  }

  @Test
  void roundsNoNumber() {
    start("layout: {orders: {numbers: {n: long, x: double, d: 'decimal(38, 9)'}}}");
    commit(put("{_id: 1, n: 1, x: 0.5, d: {$numberDecimal: '1.5'}}"));
    commit(
        put("{_id: 2, n: 2.0, x: 3, d: 0.1}"),
        put("{_id: 3, n: 2.5, x: 9007199254740993, d: {$numberDecimal: '1E-10'}}"),
        put(
            "{_id: 4, n: 1e19, x: {$numberDecimal: '0.1000000000000000000001'}, d: {$numberDecimal: '1E+29'}}"));

    assertThat(lake.column("orders", "n")).containsExactly(1L, 2L, null, null);
    assertThat(lake.column("orders", "x")).containsExactly(0.5, 3.0, null, null);
    assertThat(lake.column("orders", "d")).hasToString("[1.500000000, 0.100000000, null, null]");
    assertThat(lake.column("orders", "_mismatches")).last().isEqualTo("[\"n\", \"x\", \"d\"]");
    assertThat(sink.sink().mismatches()).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "partition_by: [n], "})
  void replacesAColumnWhoseTypeTheSettingsChange(String partitions) {
    start("layout: {orders: {%s}}".formatted(partitions));
    commit(put("{_id: 1, n: 1}"));
    start("layout: {orders: {%s numbers: {n: double}}}".formatted(partitions));
    commit();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    snapshot("{_id: 1, n: 1}", "{_id: 2, n: 2.5}");
    assertThat(lake.column("orders", "n")).containsExactly(1.0, 2.5);
  }

  @Test
  void keepsNoClearValueOfAFieldThatBecomesPrivate() throws IOException {
    start("");
    commit(put("{_id: 1, pin: 1234}"));
    Set<String> clear = Snapshots.files(lake.table("orders")).keySet();
    startWithPrivateField("pin");
    lake.advance(Duration.ofHours(4));

    snapshot("{_id: 1, pin: '***'}");

    assertThat(lake.column("orders", "pin")).containsExactly("***");
    assertThat(clear).isNotEmpty().noneMatch(it -> new LocalFileIO().newInputFile(it).exists());
  }

  @Test
  void movesARowBetweenPartitions() {
    start("layout: {orders: {partition_by: [value, day(changed_at)]}}");
    commit(put(ORDERS, 1, "../a"), put(ORDERS, 2, "b"), put("{_id: 3}"));
    commit(put(ORDERS, 1, "b"));
    assertThat(lake.table("orders").spec().fields()).hasSize(2);
    assertThat(lake.values("orders")).containsExactly("1 b", "2 b", "3 null");
  }

  @Test
  void keepsTheLastStateOfDeletedDocumentsFromAnyRowGroup() {
    start("soft_deletes: true");
    commit(source.created(ORDERS));
    lake.table("orders")
        .updateProperties()
        .set(TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES, "1000")
        .commit();
    commit(orders(100, "a"));
    assertThat(Snapshots.files(lake.table("orders")).values())
        .allMatch(it -> it.file().splitOffsets().size() > 3);

    commit(delete(0), delete(57), delete(99), put(ORDERS, 3, "b"), delete(3), delete(500));

    assertThat(lake.rows("orders"))
        .hasSize(100)
        .filteredOn(it -> it.getField("deleted_at") != null)
        .extracting(it -> it.getField("id") + " " + it.getField("value"))
        .containsExactly("0 a", "3 b", "57 a", "99 a");
  }

  @Test
  void keepsNoTableOfAFailedOut() {
    Namespace temporary = new Namespace("shop", "tmp.agg_out.1");
    start("on_drop: keep");
    commit(put(ORDERS, 1, "a"), put(temporary, 1, "a"));
    commit(source.drop(temporary));
    assertThat(lake.tableNames()).containsExactly("orders");
  }

  @Test
  void keepsAReplacedTableIfTheSettingsKeepItsRows() {
    start("on_drop: keep");
    commit(put(ORDERS, 1, "old"), put(ITEMS, 2, "new"));
    commit(source.rename(ITEMS, ORDERS), source.drop(ORDERS));
    start("on_drop: keep");
    maintainAfter(Duration.ofHours(3));
    assertThat(lake.tableNames().stream().map(lake::values))
        .containsExactly(List.of("2 new"), List.of("1 old"));
  }

  @Test
  void givesEachCollectionATableOfItsOwn() {
    start("");
    List<String> names =
        List.of("a.b", "a_b", "A b", "../x", "millrace_state_shop", "水".repeat(80));
    commit(names.stream().map(it -> put(new Namespace("shop", it), 1, it)).toArray(Change[]::new));
    assertThat(lake.tableNames().stream().flatMap(it -> lake.column(it, "value").stream()))
        .containsExactlyInAnyOrderElementsOf(names);
  }

  @Test
  void remembersThroughACrashThatOlderRowsLackAMap() {
    start("flatten: 1");
    commit(put("{_id: 0, visits: {a: 1}}"));
    Change[] rareKeys =
        IntStream.range(1, 50)
            .mapToObj(id -> put("{_id: %d, visits: {k%d: 1}}".formatted(id, id)))
            .toArray(Change[]::new);
    rest.onRequest(it ->
        (it.getMethod() + it.getRequestURI()).matches("POST.*/millrace_state_shop")
            ? RestServer.Fate.FAILED
            : RestServer.Fate.SERVED);
    assertThatThrownBy(() -> commit(rareKeys)).isInstanceOf(MillraceException.class);
    rest.onRequest(it -> RestServer.Fate.SERVED);
    start("flatten: 1");
    commit(rareKeys);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
    snapshot("{_id: 0, visits: {a: 1}}");
    assertThat(lake.column("orders", "visits")).containsExactly("{\"a\": 1}");
  }

  @Test
  void marksOldRowsAsDeletedWithOneFileForEachNewPartition() {
    start("soft_deletes: true");
    commit(orders(50, "a"));
    start(
        "soft_deletes: true, maintenance: false, layout: {orders: {partition_by: ['bucket(2, id)']}}");
    commit(put(ORDERS, 0, "b"), source.drop(ORDERS));
    assertThat(Snapshots.files(lake.table("orders"))).hasSize(2);
    assertThat(lake.column("orders", "deleted_at")).hasSize(50).doesNotContainNull();
  }

  @Test
  void explainsAConflictWhileAColumnIsAdded() {
    start("");
    commit(put(ORDERS, 1, "a"));
    rest.beforeCommitOf("orders", () -> RestServer.Fate.SERVED_BUT_REPORTED_AS_CONFLICT);
    assertThatThrownBy(() -> commit(put("{_id: 2, note: 'n'}")))
        .hasMessageContainingAll("MR-ICEBERG-UNAVAILABLE", "table orders", "another commit")
        .hasMessageNotContaining("refresh");
  }

  @Test
  void advisesAnotherTypeOnlyForValuesOfAnotherType() {
    start("");
    commit(put("{_id: 1, s: 'a', ok: true}"));
    commit(put("{_id: 2, s: 'a\\u0000', ok: 'yes'}"));
    assertThat(sink.sink().missingValues().get(ORDERS))
        .containsOnlyKeys(MissingField.of("ok"), Cause.RIGHT_TYPE.in("s"));

    start("");
    commit(put("{_id: 3, s: 'b\\u0000', ok: 'no'}"));
    assertThat(sink.sink().missingValues().get(ORDERS))
        .containsOnlyKeys(MissingField.of("ok"), Cause.UNKNOWN_TYPE.in("s"));
  }
}
