package dev.millrace.targets.iceberg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.MillraceException;
import dev.millrace.table.TableView;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.GuardsData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@GuardsData
class ErasureTest extends LakeFixture {
  private static final String LIMIT = "erase_within: 12h";

  /** It sorts last, so the statistics of its file have it. */
  private static final String SECRET = "zz-secret";

  private void commitWithSecret() {
    write(orders(100, "a"));
    commit(put("{_id: '%1$s', value: '%1$s'}".formatted(SECRET)), put(ORDERS, 7, SECRET));
  }

  private void deleteSecret() {
    commit(source.delete(ORDERS, new BsonString(SECRET)), put(ORDERS, 7, "b"));
  }

  private void idle(int hours) throws Exception {
    for (int hour = 0; hour < hours; hour++) {
      lake.advance(Duration.ofHours(1));
      sink.sink().maintain().get();
    }
  }

  private List<String> filesWithSecret() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile)
          .filter(it -> Unchecked.get(() -> content(it)).contains(SECRET))
          .map(it -> folder.relativize(it).toString())
          .toList();
    }
  }

  private static String content(Path file) throws IOException {
    StringBuilder text = new StringBuilder(Files.readString(file, ISO_8859_1));
    if (file.toString().endsWith(".avro")) {
      try (DataFileStream<GenericRecord> rows =
          new DataFileStream<>(Files.newInputStream(file), new GenericDatumReader<>())) {
        rows.forEach(text::append);
      }
    } else if (file.toString().endsWith(".parquet")) {
      // The ids of `id` and `document`; in the state table, the first is that of `document`.
      Schema columns =
          new Schema(
              Types.NestedField.optional(1, "a", Types.StringType.get()),
              Types.NestedField.optional(2, "b", Types.StringType.get()));
      Unchecked.forEach(
          Parquet.read(new LocalFileIO().newInputFile(file.toString()))
              .project(columns)
              .createReaderFunc(type -> InternalReader.create(columns, type))
              .<Record>build(),
          text::append);
    }
    return text.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "format_version: 3 | false",
        "format_version: 2 | true",
        "layout: {orders: {partition_by: [value]}} | false"
      })
  void erasesDeletedAndReplacedValuesOfAnIdleTable(String settings, boolean restarts)
      throws Exception {
    start(LIMIT + ", " + settings);
    commitWithSecret();
    try (TableView audit =
        lake.target(LIMIT).parts().tables().orElseThrow().open(TestLake.PIPELINE)) {
      assertThat(audit.count(ORDERS, 1_000)).hasValue(101);
      // The first turn empties an index of unknown age.
      commit();
      assertThat(audit.count(ORDERS, 1_000)).hasValue(101);
      deleteSecret();
      assertThat(filesWithSecret())
          .asString()
          .contains(
              "orders/data", "orders/metadata", "millrace_state_shop/data", "writer", "verify");

      for (int i = 0; i < 4; i++) {
        if (restarts) {
          start(LIMIT + ", " + settings);
        }
        idle(3);
      }

      assertThat(filesWithSecret()).isEmpty();
      assertThat(audit.count(ORDERS, 1_000)).hasValue(100);
    }
    commit(delete(0));
    assertThat(lake.values("orders")).hasSize(99).contains("7 b");
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void erasesTheFilesOfAFailedCommit() throws Exception {
    start(LIMIT);
    commit(put(ORDERS, 1, "a"));
    rest.onRequest(it ->
        RestServer.isWrite(it) && it.getRequestURI().endsWith("/orders")
            ? Fate.THROTTLED
            : Fate.SERVED);
    assertThatThrownBy(() -> commit(put(ORDERS, 7, SECRET))).isInstanceOf(MillraceException.class);
    rest.onRequest(it -> Fate.SERVED);
    start(LIMIT);
    rest.onRequest(it -> RestServer.isWrite(it) ? Fate.THROTTLED : Fate.SERVED);
    assertThatThrownBy(() -> commit(put(ORDERS, 8, SECRET))).isInstanceOf(MillraceException.class);
    rest.onRequest(it -> Fate.SERVED);
    start(LIMIT);
    commit(delete(7));

    idle(12);

    assertThat(filesWithSecret()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @Test
  void erasesADroppedTableThatTheCatalogDoesNotPurge() throws Exception {
    start(LIMIT);
    commitWithSecret();
    rest.onRequest(it ->
        String.valueOf(it.getQueryString()).contains("purgeRequested=true")
            ? Fate.FORBIDDEN
            : Fate.SERVED);
    commit(source.drop(ORDERS));
    idle(12);
    assertThat(lake.tableNames()).isEmpty();
    assertThat(filesWithSecret()).isEmpty();
  }

  @Test
  void keepsFilesThatAwaitTheirCommit() throws Exception {
    start(LIMIT);
    commit(put(ORDERS, 1, "a"));
    write(put(ORDERS, 2, "x".repeat(3 << 20)));
    write(put("{_id: 3, other: '%s'}".formatted("x".repeat(3 << 20))));
    idle(12);
    commit();
    assertThat(lake.column("orders", "id")).containsExactly("1", "2", "3");
  }

  @Test
  void erasesOlderDeletesButLeavesATagItsRows() throws Exception {
    start("");
    commitWithSecret();
    lake.table("orders")
        .manageSnapshots()
        .createTag("report", Snapshots.currentId(lake.table("orders")))
        .commit();
    deleteSecret();
    start(LIMIT);
    idle(12);
    assertThat(filesWithSecret()).asString().contains("orders/data");

    lake.table("orders").manageSnapshots().removeTag("report").commit();
    idle(1);
    assertThat(filesWithSecret()).isEmpty();
  }

  @Test
  void rewritesNeitherAtEachStartNorWithoutADelete() throws Exception {
    start("");
    commit(orders(100, "a"));
    commit(delete(0));
    start(LIMIT);
    idle(1);
    commit(delete(1));
    Set<String> files = Snapshots.files(lake.table("orders")).keySet();
    start(LIMIT);
    idle(1);
    assertThat(Snapshots.files(lake.table("orders"))).containsOnlyKeys(files);

    idle(12);
    AtomicInteger writes = new AtomicInteger();
    rest.onRequest(it -> {
      writes.addAndGet(RestServer.isWrite(it) ? 1 : 0);
      return Fate.SERVED;
    });
    idle(12);
    assertThat(writes).hasValue(0);
  }
}
