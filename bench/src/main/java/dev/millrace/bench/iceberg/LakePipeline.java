package dev.millrace.bench.iceberg;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Program;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** {@code ./millrace run} in a heap of 512 MiB, from one database into a new local warehouse. */
final class LakePipeline implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofMinutes(15);
  private static final String MARKS = "z_marks";

  private final Path folder = Files.createTempDirectory("millrace-bench-");
  private final IcebergImage lake = IcebergImage.in(folder);
  private final MongoDatabase database;
  private final String uri;

  LakePipeline(MongoServers mongo, String name) throws IOException {
    this.database = mongo.client().getDatabase(name);
    this.uri = mongo.uri(name);
  }

  /** Takes the snapshot in a process that ends with it. */
  Cost snapshot() throws IOException, InterruptedException {
    return Cost.of(program("only", "30s"));
  }

  /** Starts a process, and measures until readers see all changes so far. */
  Cost catchUp() throws IOException, InterruptedException {
    long start = System.nanoTime();
    Process process = follow(DebeziumToIceberg.COMMIT_MILLIS + "ms");
    try {
      awaitChanges(process);
      return new Cost((System.nanoTime() - start) / 1e9, ProcStat.peakBytes(process.pid()));
    } finally {
      process.destroy();
      process.waitFor();
    }
  }

  /** As {@link #catchUp} with the default interval. Stopping Millrace triggers the last commit. */
  Cost catchUpAndStop() throws IOException, InterruptedException {
    // A large row gets its table at once, which shows that all earlier changes have arrived.
    database
        .getCollection(MARKS, BsonDocument.class)
        .insertOne(new BsonDocument("large", new BsonString("x".repeat(3 << 20))));
    long start = System.nanoTime();
    Process process = follow("30s");
    long peakBytes;
    try {
      await(
          "the last change does not arrive",
          () -> lake.catalog().tableExists(TableIdentifier.of("bench", MARKS)),
          process::isAlive);
      peakBytes = ProcStat.peakBytes(process.pid());
    } finally {
      process.destroy();
      process.waitFor();
    }
    Cost cost = new Cost((System.nanoTime() - start) / 1e9, peakBytes);
    if (rows(lake, MARKS) != 1 || !hasNoPendingCommit()) {
      throw new IllegalStateException("the stop has not committed all changes");
    }
    return cost;
  }

  Process follow(String commitInterval) throws IOException {
    return program("initial", commitInterval).start();
  }

  /** Waits until all tables have the commit that contains a new mark. */
  void awaitChanges(Process process) {
    MongoCollection<BsonDocument> marks = database.getCollection(MARKS, BsonDocument.class);
    marks.insertOne(new BsonDocument());
    awaitRows(lake, MARKS, marks.countDocuments(), process::isAlive);
    await("the commit does not end", this::hasNoPendingCommit, process::isAlive);
  }

  private boolean hasNoPendingCommit() {
    AtomicBoolean none = new AtomicBoolean();
    try {
      IcebergImage.forEachRow(
          lake.catalog().loadTable(TableIdentifier.of("bench", "millrace_state_bench")),
          row -> none.set(row.get(0).toString().contains("\"pending\":null")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return none.get();
  }

  static void awaitRows(IcebergImage lake, String table, long rows, BooleanSupplier isAlive) {
    await(
        "table %s does not reach %,d rows".formatted(table, rows),
        () -> rows(lake, table) >= rows,
        isAlive);
  }

  private static void await(String failure, BooleanSupplier condition, BooleanSupplier isAlive) {
    long end = System.nanoTime() + DEADLINE.toNanos();
    for (int look = 1; !condition.getAsBoolean(); look++) {
      // Check rarely, because the status request slows down the other connector.
      if ((look % 50 == 0 && !isAlive.getAsBoolean()) || System.nanoTime() - end > 0) {
        throw new IllegalStateException(failure);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }

  private static long rows(IcebergImage lake, String table) {
    try {
      Snapshot current =
          lake.catalog().loadTable(TableIdentifier.of("bench", table)).currentSnapshot();
      return current == null ? 0 : Long.parseLong(current.summary().get("total-records"));
    } catch (NoSuchTableException notYet) {
      return 0;
    }
  }

  Table orders() {
    return lake.catalog().loadTable(TableIdentifier.of("bench", "orders"));
  }

  private Program program(String snapshot, String commitInterval) throws IOException {
    String yaml =
        """
        http: {port: %d}
        pipelines:
          - name: bench
            source: {uri: '%s'}
            sink: {type: iceberg, warehouse: '%s', index_folder: '%s', commit_interval: %s}
            snapshot: %s
            limits: {stop_within: 10m}
        """
            .formatted(
                Ports.free(), uri, folder, folder.resolve("index"), commitInterval, snapshot);
    return Program.launched(Files.writeString(folder.resolve("millrace.yaml"), yaml)).withHeap(512);
  }

  @Override
  public void close() throws IOException {
    lake.close();
    Folders.delete(folder);
  }
}
