package dev.millrace.bench.iceberg;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.ProcStat;
import dev.millrace.bench.process.Program;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.bson.BsonDocument;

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

  Process follow(String commitInterval) throws IOException {
    return program("initial", commitInterval).start();
  }

  /** A commit writes its tables in the order of their names, so the mark's comes last. */
  void awaitChanges(Process process) {
    MongoCollection<BsonDocument> marks = database.getCollection(MARKS, BsonDocument.class);
    marks.insertOne(new BsonDocument());
    awaitRows(lake, MARKS, marks.countDocuments(), process::isAlive);
  }

  static void awaitRows(IcebergImage lake, String table, long rows, BooleanSupplier isAlive) {
    long end = System.nanoTime() + DEADLINE.toNanos();
    for (int look = 1; rows(lake, table) < rows; look++) {
      // Rarely, because the question costs the peer time.
      if ((look % 50 == 0 && !isAlive.getAsBoolean()) || System.nanoTime() - end > 0) {
        throw new IllegalStateException("table %s does not reach %,d rows".formatted(table, rows));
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
