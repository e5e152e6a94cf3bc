package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.CellReader;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.Snapshots;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;
import org.bson.BsonDocument;

/** A warehouse for one test. It is read with Iceberg's reader, not with Millrace's index. */
public final class TestLake implements Closeable {
  static final String PIPELINE = "shop";

  private final Path folder;
  private final String place;
  private final List<Sink> sinks = new CopyOnWriteArrayList<>();
  private final Lake lake;

  /** The sinks' clock. It stands still, so no budget runs out. */
  private volatile Instant now = Instant.now();

  private final Escalation escalation =
      new Escalation(() -> TimeUnit.MILLISECONDS.toNanos(now.toEpochMilli()), pause -> {});

  TestLake(Path folder) {
    this(folder, "warehouse: '%s'".formatted(folder.resolve("lake")));
  }

  TestLake(Path folder, RestServer rest) {
    this(
        folder,
        "warehouse: '%s', catalog: {type: rest, uri: '%s'}"
            .formatted(folder.resolve("lake"), rest.uri()));
  }

  TestLake(Path folder, String place) {
    this.folder = folder;
    this.place = place;
    this.lake = new Lake(target("").catalog(), PIPELINE);
  }

  static RestServer restServer(Path folder) throws Exception {
    return new RestServer(folder, "file://" + folder.resolve("lake"), Map.of());
  }

  static ConfigResult configure(Path folder, String settings) {
    String yaml =
        "pipelines: [{name: %s, source: {uri: 'mongodb://127.0.0.1/shop'}, sink: {type: iceberg, index_folder: '%s', %s}}]"
            .formatted(PIPELINE, folder.resolve("index"), settings);
    return new ConfigReader(Map.of())
        .file(Unchecked.get(() -> Files.writeString(folder.resolve("millrace.yaml"), yaml)));
  }

  public static CellReader cellReader(Path folder, String settings) {
    try (TestLake lake = new TestLake(folder)) {
      return lake.target(settings).settings().form().cells();
    }
  }

  IcebergTarget target(String settings) {
    ConfigResult result = configure(folder, place + ", " + settings);
    assertThat(result).isInstanceOf(ConfigResult.Valid.class);
    return (IcebergTarget) ((ConfigResult.Valid) result).config().pipelines().getFirst().target();
  }

  /** Its maintenance runs only after a commit. */
  CommittingSink open(String settings) {
    return open(settings, SinkContext.of(PIPELINE));
  }

  CommittingSink open(String settings, SinkContext context) {
    return open(target("commit_interval: 1h, " + settings), context);
  }

  CommittingSink open(IcebergTarget target) {
    return open(target, SinkContext.of(PIPELINE));
  }

  private CommittingSink open(IcebergTarget target, SinkContext context) {
    IcebergSink sink =
        new IcebergSink(target.settings(), context.withWatchdog(escalation), () -> now);
    escalation.connected();
    sinks.add(sink);
    return new CommittingSink(sink);
  }

  void advance(Duration time) {
    now = now.plus(time);
  }

  Lake lake() {
    return lake;
  }

  LakeState state() {
    return LakeState.in(lake).read();
  }

  Table table(String name) {
    return lake.find(name).orElseThrow();
  }

  List<String> tableNames() {
    return lake.tableNames().stream()
        .filter(it -> !it.equals("millrace_state_shop"))
        .sorted()
        .toList();
  }

  /** Sorted by id. */
  List<Record> rows(String table) {
    List<Record> rows = new ArrayList<>();
    lake.find(table)
        .ifPresent(it -> Unchecked.forEach(IcebergGenerics.read(it).build(), rows::add));
    rows.sort(Comparator.comparing(row -> row.getField("id").toString()));
    return rows;
  }

  List<Object> column(String table, String column) {
    return rows(table).stream().map(it -> it.getField(column)).toList();
  }

  /** As {@code 1 a}: the id and the column {@code value}. */
  List<String> values(String table) {
    return rows(table).stream().map(it -> it.getField("id") + " " + it.getField("value")).toList();
  }

  /** Fails if an id has two rows. */
  Map<String, BsonDocument> documents(Namespace collection) {
    return state().contents().table(collection).stream()
        .flatMap(it -> rows(it.name()).stream())
        .filter(it -> it.getField("deleted_at") == null)
        .collect(
            Collectors.toMap(
                it -> it.getField("id").toString(),
                it -> BsonDocument.parse(it.getField("document").toString())));
  }

  /** Rewrites a table as another program would: into one file, in another order. */
  void compact(String name) {
    Table table = table(name);
    RewriteFiles rewrite =
        table
            .newRewrite()
            .validateFromSnapshot(Snapshots.currentId(table))
            .addFile(foreignFile(table, rows(name).reversed()));
    Snapshots.files(table).values().forEach(it -> rewrite.deleteFile(it.file()));
    rewrite.commit();
  }

  static DataFile foreignFile(Table table, List<Record> rows) {
    DataWriter<Record> writer =
        Unchecked.get(() ->
            Parquet.writeData(
                    table
                        .io()
                        .newOutputFile(
                            table
                                .locationProvider()
                                .newDataLocation(UUID.randomUUID() + ".parquet")))
                .forTable(table)
                .createWriterFunc(GenericParquetWriter::create)
                .build());
    rows.forEach(writer::write);
    return ParquetFiles.finish(writer);
  }

  @Override
  public void close() {
    sinks.forEach(Sink::close);
    lake.close();
  }
}
