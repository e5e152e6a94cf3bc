package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableView;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.testing.GuardsData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.DataWriter;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@GuardsData
class ColumnChangesTest extends LakeFixture {
  private List<Object> column(String name) {
    return lake.column("orders", name);
  }

  private void startWithoutSnapshot(String settings) {
    start(settings);
    commit();
    assertThat(sink.parts().suspended()).isEmpty();
  }

  private static RawValue bson(String json) {
    return RawValue.of(RawBsonDocument.parse(json));
  }

  private void assertVerified(String settings, String id, String document) {
    try (TableView view =
        new IcebergTableView(lake.target(settings).settings(), TestLake.PIPELINE)) {
      assertThat(view.knownEqual(ORDERS, Map.of(id, bson(document)))).containsExactly(id);
    }
  }

  private void whileCommitsFail(Runnable work) {
    rest.onRequest(it ->
        (it.getMethod() + it.getRequestURI()).matches("POST.*/orders")
            ? RestServer.Fate.FAILED
            : RestServer.Fate.SERVED);
    assertThatThrownBy(work::run).isInstanceOf(MillraceException.class);
    rest.onRequest(it -> RestServer.Fate.SERVED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "flatten: 1, maintenance: false",
        "flatten: 1, format_version: 2, json: canonical, layout: {orders: {partition_by: [kind]}}"
      })
  void widensAColumnWithTheCommitThatNeedsIt(String settings) {
    start(settings);
    commit(
        put("{_id: 1, a: {n: 10}, kind: 'x'}"),
        put("{_id: 2, a: {n: 1}, kind: 'x'}"),
        put("{_id: 3, a: {n: 'text'}}"));
    List<String> names =
        lake.table("orders").schema().columns().stream().map(it -> it.name()).toList();
    AtomicInteger commits = new AtomicInteger();
    rest.onRequest(it -> {
      commits.addAndGet((it.getMethod() + it.getRequestURI()).matches("POST.*/orders") ? 1 : 0);
      return RestServer.Fate.SERVED;
    });

    commit(put("{_id: 2, a: {n: 2.5}}"));
    assertThat(commits).hasValue(1);
    assertThat(column("a__n")).containsExactly(10.0, 2.5, null);

    commit(put("{_id: 4, a: {n: 9007199254740993}}"), delete(1));
    assertThat(column("a__n")).hasToString("[2.500000000, null, 9007199254740993.000000000]");
    assertThat(lake.table("orders").schema().columns())
        .extracting(it -> it.name())
        .isEqualTo(names);
    assertThat(sink.sink().mismatches()).isEqualTo(1);
    assertVerified(settings, "2", "{_id: 2, a: {n: 2.5}}");
    assertVerified(settings, "3", "{_id: 3, a: {n: 'text'}}");
    startWithoutSnapshot(settings);
  }

  /** Makes the row with the id 2 look as version 1.3.0 has written it. */
  private void leaveOutTexts() throws IOException {
    Table table = lake.table("orders");
    OverwriteFiles overwrite = table.newOverwrite();
    for (FileScanTask task : Snapshots.files(table).values()) {
      DataWriter<Record> writer =
          ParquetFiles.newWriter(table, table.schema(), task.spec(), task.file().partition());
      try (writer) {
        ParquetFiles.readLive(
            table,
            task,
            table.schema(),
            row -> {
              if (String.valueOf(row.getField("id")).equals("2")) {
                List.of("n", "at", "pin").forEach(it -> row.setField(it, null));
                row.setField("_mismatches", "[\"n\", \"at\", \"pin\"]");
              }
              writer.write(row);
            });
      }
      overwrite.deleteFile(task.file()).addFile(writer.toDataFile());
    }
    overwrite.commit();
  }

  /** Also checks that the row is no difference. */
  private List<String> missingValues(String id, String document) {
    try (TableView view = new IcebergTableView(lake.target("").settings(), TestLake.PIPELINE)) {
      JsonBuffer expected = new JsonBuffer();
      view.spell(ORDERS, bson(document), expected);
      List<String> rows = new ArrayList<>();
      view.rows(
          ORDERS,
          List.of(id),
          (key, row, version) -> rows.add(new String(row, StandardCharsets.UTF_8)));
      assertThat(rows).containsExactly(expected.toString());
      return view.missingValues(ORDERS, bson(document)).stream().map(MissingField::path).toList();
    }
  }

  @Test
  void theUpgradeFillsTheTextsOfOlderRowsExceptPrivateOnes() throws IOException {
    String texts = "{_id: 2, n: '10.50', at: '2026-05-01T08:30:00.000Z', pin: '1234'}";
    String others = "{_id: 3, n: {$oid: '100000000000000000000000'}}";
    start("");
    commit(put("{_id: 1, n: 0.5, at: {$date: 0}, pin: 1}"));
    commit(put(texts), put(others));
    leaveOutTexts();
    assertThat(missingValues("2", texts)).containsExactly("n", "at", "pin");

    upgrade(
        withPrivateField("pin").parts().upgrades().orElseThrow().open(TestLake.PIPELINE, Map.of()));

    assertThat(column("n")).containsExactly(0.5, 10.5, null);
    assertThat(missingValues("2", texts)).containsExactly("pin");
    assertThat(missingValues("3", others)).containsExactly("n");
    upgrade("");
    assertThat(missingValues("2", texts)).isEmpty();
    startWithoutSnapshot("");
  }

  @Test
  void completesAnInterruptedWideningAtTheNextStart() {
    start("soft_deletes: true");
    commit(put("{_id: 1, n: 1, x: 1}"), delete(1));
    whileCommitsFail(() -> commit(put("{_id: 2, n: {$numberDecimal: '19.99'}, x: NaN}")));
    assertThat(column("n")).containsExactly(1L);
    startWithoutSnapshot("soft_deletes: true");
    assertThat(column("n")).hasToString("[1.000000000, 19.990000000]");
    assertThat(column("x")).containsExactly(1.0, Double.NaN);
  }

  @Test
  void keepsTheTypesOfOlderVersionsUntilTheUpgrade() {
    start("");
    commit(put("{_id: 1, n: 1, later: 1}"));
    lake.table("orders")
        .updateProperties()
        .set(
            TableLabel.COLUMNS.key(),
            TableLabel.COLUMNS.of(lake.table("orders")).replace(",\"widens\":true", ""))
        .commit();
    commit(put("{_id: 2, n: 2.5}"));
    assertThat(column("n")).containsExactly(1L, null);

    whileCommitsFail(() -> upgrade(""));
    assertThat(column("n")).containsExactly(1L, null);
    upgrade("");
    assertThat(column("n")).containsExactly(1.0, 2.5);

    startWithoutSnapshot("");
    commit(put("{_id: 2, later: 0.5}"));
    assertThat(column("later")).containsExactly(1.0, 0.5);
  }

  @Test
  void widensAColumnOfPartitionsOnlyInTheUpgrade() {
    String settings = "layout: {orders: {partition_by: [n]}}";
    start(settings);
    commit(put("{_id: 1, n: 1}"));
    commit(put("{_id: 2, n: 2.5}"));
    assertThat(column("n")).containsExactly(1L, null);
    upgrade(settings);
    startWithoutSnapshot(settings);
    commit(put("{_id: 3, n: 3.5}"));
    assertThat(column("n")).containsExactly(1.0, 2.5, 3.5);
  }

  @Test
  void appliesTypesAndNamesToKeptRowsToo() {
    String first =
        "{_id: 1, at: 'soon', zipCode: 7, any: 1, n: 1, firstName: 'Ada', first_name: 'other'}";
    String second =
        "{_id: 2, at: {$date: '1960-01-02T03:04:05Z'}, zipCode: 'S\\\"W', any: {a: [1.5, 'ü']}}";
    start("soft_deletes: true");
    commit(put(first));
    commit(put(second), put("{_id: 3, zipCode: 'N1'}"), delete(3));
    String settings =
        "soft_deletes: true, snake_case: true, layout: {orders: {numbers: {n: 'decimal(5, 2)'}}}, collections: {orders: {types: {at: timestamp, zipCode: text, any: json}, rename: {n: amount}}}";

    upgrade(settings);

    assertThat(column("at")).hasToString("[null, 1960-01-02T03:04:05Z, null]");
    assertThat(column("amount")).hasToString("[1.00, null, null]");
    assertThat(column("first_name_")).containsExactly("Ada", null, null);
    assertVerified(settings, "1", first);
    assertVerified(settings, "2", second);
    startWithoutSnapshot(settings);
    snapshot(first, second);
    assertThat(column("zip_code")).containsExactly("7", "S\"W", "N1");
  }

  @Test
  void keepsATypeFromTheCommandLineWithoutASetting() {
    start("");
    commit(put("{_id: 1, n: 'one'}"));
    commit(put("{_id: 1, n: 1}"), put("{_id: 2, n: 2.5}"));
    upgrade(
        lake.target("")
            .parts()
            .upgrades()
            .orElseThrow()
            .open(TestLake.PIPELINE, Map.of(ORDERS, Map.of("n", ColumnType.NUMBER))));
    assertThat(column("n")).containsExactly(1.0, 2.5);
    startWithoutSnapshot("");
    snapshot("{_id: 1, n: 1}");
    assertThat(column("n")).containsExactly(1.0);
  }

  @Test
  void countsTheValuesThatTheCurrentRowsLack() {
    start("");
    commit(put("{_id: 1, n: 1e300}"));
    commit(put("{_id: 2, n: 9007199254740993}"), put("{_id: 3, n: 'text'}"));
    assertThat(column("n")).containsExactly(1e300, null, null);
    startWithoutSnapshot("");
    assertThat(sink.sink().missingValues())
        .isEqualTo(Map.of(ORDERS, Map.of(MissingField.of("n"), 2L)));
    commit(put("{_id: 2, n: 2}"), delete(3));
    assertThat(sink.sink().missingValues()).isEmpty();
  }

  @Test
  void showsMissingValuesToAComparison() {
    start("");
    commit(put("{_id: 1, n: 1, price: 2}"));
    try (TableView view = new IcebergTableView(lake.target("").settings(), TestLake.PIPELINE)) {
      assertThat(view.missingValues(ORDERS, bson("{_id: 1, n: 'text'}")))
          .containsExactly(MissingField.of("n"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVED", "FAILED"})
  void renamesATableWhetherOrNotTheCatalogCan(RestServer.Fate rename) {
    start("");
    commit(put(ORDERS, 1, "a"));
    String settings = "table: 'raw_{collection}'";
    rest.onRequest(it -> it.getRequestURI().endsWith("/rename") ? rename : RestServer.Fate.SERVED);
    upgrade(settings);
    startWithoutSnapshot(settings);
    commit(put(ORDERS, 2, "b"));
    maintainAfter(Duration.ofHours(3));
    assertThat(lake.tableNames()).containsExactly("raw_orders");
    assertThat(lake.values("raw_orders")).containsExactly("1 a", "2 b");
  }

  @Test
  void leavesTheSnapshotDueThatOtherSettingsNeed() {
    start("");
    commit(put("{_id: 1, n: 1, a: {b: 1}}"));
    String settings = "flatten: 1, collections: {orders: {types: {n: text}}}";
    upgrade(settings);
    start(settings);
    commit();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }
}
