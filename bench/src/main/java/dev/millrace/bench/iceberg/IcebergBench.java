package dev.millrace.bench.iceberg;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.iceberg.IcebergBuild;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonObjectId;
import org.bson.BsonString;

/**
 * `bench/run iceberg`: the Iceberg target, compared with Iceberg's library, with peers, and with
 * itself.
 */
public final class IcebergBench {
  public static final String USAGE =
      """
      bench/run iceberg [--documents N] [--only snapshot,inserts,updates,collections,busy,scan] …

        --documents N   the size that all parts derive theirs from (default 500,000)
      """;

  private static final String LEGEND =
      "Each row is one run. Millrace is a whole process with its start, in a heap of 512 MiB. memory: peak (VmHWM).";
  private static final int BYTES = 1_024;
  private static final int READY_ROWS = 20_000;
  private static final int COLLECTIONS = 500;
  private static final int ROWS_IN_A_TURN = 20;
  private static final int COMMITS = 500;

  private final MongoServers mongo;
  private final int documents;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "mongod", LEGEND);
  private final RandomGenerator random = new SplittableRandom(1);

  private IcebergBench(MongoServers mongo, Options options) {
    this.mongo = mongo;
    this.documents = (int) options.number("--documents", 500_000);
    this.rounds = new Rounds(options, 1, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Options options = new Options(args, Set.of("--documents", "--only", "--json-lines"), Set.of());
    try (MongoServers mongo = MeasuredMongo.start(MongoServers.builder().oplogMegabytes(8_192))) {
      return new IcebergBench(mongo, options).run();
    }
  }

  private Report run() throws Exception {
    Set<String> parts =
        rounds.only(
            new LinkedHashSet<>(
                List.of("snapshot", "inserts", "updates", "collections", "busy", "scan")));
    report.versions(mongo.client(), "Iceberg " + IcebergBuild.version());
    fill("warm", "orders", 100);
    try (LakePipeline unmeasured = new LakePipeline(mongo, "warm")) {
      // This run lets the launcher create its class archive.
      unmeasured.snapshot();
    }
    for (String part : parts) {
      switch (part) {
        case "snapshot" -> snapshot();
        case "inserts" -> inserts();
        case "updates" -> updates();
        case "collections" -> collections();
        case "busy" -> busy();
        default -> scan();
      }
    }
    return report;
  }

  private void snapshot() throws Exception {
    int count = 2 * documents;
    new Orders(mongo.client(), "snapshot", BYTES).insert(count);
    MeasuredMongo.settle(mongo);
    try (LakePipeline pipeline = new LakePipeline(mongo, "snapshot")) {
      add("snapshot", count, pipeline.snapshot());
      add("library", count, new Cost(writeReadyRows(pipeline.orders(), count), 0));
    }
    report.ratioBar("snapshot ÷ the library writing ready rows", "snapshot", "library", 0.7);
  }

  /** Appends the table's own rows again, with the same columns and compression. Returns seconds. */
  private static double writeReadyRows(Table table, int count) throws IOException {
    List<Record> ready = new ArrayList<>();
    try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
      for (Iterator<Record> each = rows.iterator(); each.hasNext() && ready.size() < READY_ROWS; ) {
        ready.add(each.next());
      }
    }
    long start = System.nanoTime();
    DataWriter<Record> writer =
        Parquet.writeData(
                table.io().newOutputFile(table.locationProvider().newDataLocation("ready.parquet")))
            .forTable(table)
            .createWriterFunc(GenericParquetWriter::create)
            .build();
    try (writer) {
      IntStream.range(0, count).forEach(i -> writer.write(ready.get(i % ready.size())));
    }
    table.newAppend().appendFile(writer.toDataFile()).commit();
    return (System.nanoTime() - start) / 1e9;
  }

  private void inserts() throws Exception {
    Orders orders = new Orders(mongo.client(), "inserts", BYTES);
    int existing = documents / 25;
    orders.insert(existing);
    try (LakePipeline pipeline = new LakePipeline(mongo, "inserts")) {
      pipeline.snapshot();
      double peer =
          DebeziumToIceberg.seconds(
              mongo,
              "inserts",
              () -> insert("inserts", "orders", documents, n -> orders.ready((long) existing + n)));
      add("debezium-kafka-sink", documents, new Cost(peer, 0));
      add("inserts", documents, pipeline.catchUp());
    }
    report.ratioBar(
        "inserts ÷ Debezium, Kafka and Iceberg's sink", "inserts", "debezium-kafka-sink", 3);
  }

  private void updates() throws Exception {
    int changes = documents / 2;
    for (int rows : List.of(documents, 10 * documents)) {
      String name = "updates-" + rows;
      fill(name, "orders", rows);
      try (LakePipeline pipeline = new LakePipeline(mongo, name)) {
        pipeline.snapshot();
        update(name, "orders", rows, changes);
        MeasuredMongo.settle(mongo);
        add(name, changes, pipeline.catchUp());
      }
    }
    report.ratioBar(
        "random updates of %,d rows ÷ of %,d".formatted(10 * documents, documents),
        "updates-" + 10 * documents,
        "updates-" + documents,
        0.7);
  }

  private void collections() throws Exception {
    int rows = Math.max(2, documents / COLLECTIONS);
    IntStream.range(0, COLLECTIONS).forEach(i -> fill("many", "c" + i, rows));
    try (LakePipeline pipeline = new LakePipeline(mongo, "many")) {
      Cost snapshot = pipeline.snapshot();
      IntStream.range(0, COLLECTIONS).forEach(i -> update("many", "c" + i, rows, rows / 2));
      Cost updates = pipeline.catchUp();
      add("collections-snapshot", rows * COLLECTIONS, snapshot);
      add("collections-updates", rows / 2 * COLLECTIONS, updates);
      report.bar(
          Bar.withoutGoal(
              "500 collections in a heap of 512 MiB: snapshot and updates",
              snapshot.seconds() + updates.seconds(),
              " s"));
    }
  }

  private void busy() throws Exception {
    int turns = Math.max(1, 3 * documents / COLLECTIONS / ROWS_IN_A_TURN) * COLLECTIONS;
    for (int collections : List.of(1, COLLECTIONS)) {
      String name = "busy-" + collections;
      insertInTurns(name, collections, 0, COLLECTIONS);
      try (LakePipeline pipeline = new LakePipeline(mongo, name)) {
        pipeline.snapshot();
        insertInTurns(name, collections, COLLECTIONS, turns);
        MeasuredMongo.settle(mongo);
        add(name, turns * ROWS_IN_A_TURN, pipeline.catchUpAndStop());
      }
    }
    report.ratioBar(
        "inserts into 500 collections ÷ into one", "busy-" + COLLECTIONS, "busy-1", 0.7);
  }

  private void insertInTurns(String database, int collections, int firstTurn, int turns) {
    Orders orders = new Orders(mongo.client(), database, BYTES);
    for (int turn = firstTurn; turn < firstTurn + turns; turn++) {
      long first = (long) turn * ROWS_IN_A_TURN;
      insert(database, "c" + turn % collections, ROWS_IN_A_TURN, n -> orders.ready(first + n));
    }
  }

  private void scan() throws Exception {
    fill("scan", "orders", documents);
    try (LakePipeline aged = new LakePipeline(mongo, "scan");
        LakePipeline fresh = new LakePipeline(mongo, "scan")) {
      aged.snapshot();
      Process process = aged.follow("50ms");
      try {
        for (int commit = 0; commit < COMMITS; commit++) {
          update("scan", "orders", documents, Math.max(1, documents / 5_000));
          aged.awaitChanges(process);
        }
      } finally {
        process.destroy();
        process.waitFor();
      }
      fresh.snapshot();
      double[] ratios = new double[7];
      for (int i = 0; i < ratios.length; i++) {
        ratios[i] = scanSeconds(aged.orders()) / scanSeconds(fresh.orders());
      }
      report.bar(
          Bar.atMost(
              "a reader's scan after 500 commits of updates ÷ of a fresh table",
              Results.median(ratios),
              1.5,
              " ×"));
    }
  }

  private double scanSeconds(Table table) throws IOException {
    LongAdder rows = new LongAdder();
    long start = System.nanoTime();
    IcebergImage.forEachRow(table, row -> rows.increment());
    if (rows.sum() != documents) {
      throw new IllegalStateException(
          "the table has %,d rows instead of %,d".formatted(rows.sum(), documents));
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /** Uses small documents, so that the index and the deletes dominate the time. */
  private void fill(String database, String collection, int count) {
    insert(
        database,
        collection,
        count,
        n ->
            new BsonDocument("_id", Orders.bound(100L * n))
                .append("n", new BsonInt32(0))
                .append(
                    "text",
                    new BsonString(new UUID(random.nextLong(), random.nextLong()).toString())));
  }

  private void insert(
      String database, String collection, int count, IntFunction<BsonDocument> document) {
    for (int from = 0; from < count; from += 10_000) {
      collection(database, collection)
          .insertMany(
              IntStream.range(from, Math.min(count, from + 10_000)).mapToObj(document).toList());
    }
  }

  private void update(String database, String collection, int rows, int count) {
    for (int left = count; left > 0; left -= 1_000) {
      List<BsonObjectId> ids =
          random
              .ints(0, rows)
              .distinct()
              .limit(Math.min(left, 1_000))
              .mapToObj(n -> Orders.bound(100L * n))
              .toList();
      collection(database, collection).updateMany(Filters.in("_id", ids), Updates.inc("n", 1));
    }
  }

  private MongoCollection<BsonDocument> collection(String database, String name) {
    return mongo.client().getDatabase(database).getCollection(name, BsonDocument.class);
  }

  private void add(String name, int count, Cost cost) throws IOException {
    rounds.add(name, 1, cost.toRun(count), results);
  }
}
