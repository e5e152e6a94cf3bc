package dev.millrace.bench.benchmarks;

import dev.millrace.bench.connectors.Connector;
import dev.millrace.bench.connectors.ConnectorFiles;
import dev.millrace.bench.connectors.ConnectorTrial;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.report.Table;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.Folders;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.bson.BsonDocument;

/**
 * `bench/run kafka`: compares Millrace's connector for Kafka Connect with MongoDB's and Debezium's,
 * in the same worker and on the same data.
 */
public final class KafkaBench {
  public static final String USAGE =
      """
      bench/run kafka [--documents N] [--changes N] [--size BYTES] [--rounds R] …

        --documents N   documents in the snapshot (default 100,000), in four collections
        --changes N     inserts and updates, half of each (default 200,000)
        --size BYTES    approximate size of a document (default 1,024)
        --rounds R      rounds that are measured (default 2), after a small one that is not
        --only NAMES    some of %s
        --at-least-once the worker has no exactly-once support: no connector writes transactions
        --jvm FLAGS     more flags for the worker's JVM
        --json-lines FILE  append every run to this file
      """
          .formatted(String.join(",", names()));

  private static final String LEGEND =
      "records/s: from the first records that a consumer gets to the last one: median, then slowest"
          + " and fastest round. ratio: to the faster one of mongo-kafka and debezium in the same"
          + " round, median. µs: CPU time per record of the worker, of mongod and of Kafka.";

  private static final List<String> COLLECTIONS = List.of("a", "b", "c", "d");
  private static final String AT_LEAST_ONCE = "--at-least-once";
  private static final String MONGO_KAFKA = "mongo-kafka";

  /** The warm-up round divides the number of documents and changes by this. */
  private static final int WARM_UP_PART = 4;

  private static final double TASKS_BAR = 2;
  private static final double ONE_TASK_BAR = 1.5;

  /** The options with which Kafka's scripts start a worker and a broker. */
  private static final List<String> JVM =
      List.of(
          "-Xmx2g",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent");

  /** All connectors get the same producer settings. */
  private static final String WORKER =
      """
      producer.batch.size=1000000
      producer.compression.type=lz4
      producer.transaction.timeout.ms=20000
      task.shutdown.graceful.timeout.ms=20000
      """;

  private enum Phase {
    SNAPSHOT,
    STREAM;

    String of(Connector connector) {
      return connector.title() + " " + name().toLowerCase(Locale.ROOT);
    }
  }

  private final long documents;
  private final long changes;
  private final int size;
  private final boolean atLeastOnce;
  private final Rounds rounds;
  private final Set<String> only;
  private final Results results = new Results();
  private final Report report = new Report(results, "record", "kafka", LEGEND);

  private KafkaBench(Options options) {
    this.documents = options.number("--documents", 100_000);
    this.changes = options.number("--changes", 200_000);
    this.size = (int) options.number("--size", 1_024);
    this.atLeastOnce = options.has(AT_LEAST_ONCE);
    this.rounds = new Rounds(options, 2, 1);
    this.only = rounds.only(names());
  }

  private static Set<String> names() {
    return Arrays.stream(Connector.values())
        .map(Connector::title)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = new HashSet<>(Rounds.VALUED);
    valued.removeAll(List.of("--warm-up", "--rounds-per-jvm"));
    valued.addAll(List.of("--documents", "--changes", "--size"));
    return new KafkaBench(new Options(args, valued, Set.of(AT_LEAST_ONCE))).run();
  }

  private Report run() throws Exception {
    Path folder = Files.createTempDirectory("millrace-bench-kafka-");
    try (MongoServers mongo = MeasuredMongo.start();
        KafkaServer kafka = KafkaServer.builder().jvm(JVM).start();
        ConnectServer worker =
            ConnectServer.start(
                kafka.address(),
                plugins(folder),
                WORKER + (atLeastOnce ? "exactly.once.source.support=disabled\n" : ""),
                Stream.concat(JVM.stream(), rounds.flags().stream()).toList())) {
      report.versions(mongo.client(), versions(worker));
      report.head(setting());
      for (int round = 0; round <= rounds.rounds(); round++) {
        round(round, mongo, kafka, worker);
      }
    } finally {
      Folders.delete(folder);
    }
    bars();
    report.table(table());
    return report;
  }

  /** Each connector takes its snapshot. Then the changes are written, and each delivers them. */
  private void round(int round, MongoServers mongo, KafkaServer kafka, ConnectServer worker)
      throws Exception {
    String database = "bench_" + round;
    long part = round == 0 ? WARM_UP_PART : 1;
    long each = documents / COLLECTIONS.size() / part;
    List<Orders> collections =
        COLLECTIONS.stream().map(name -> new Orders(mongo.client(), database, name, size)).toList();
    collections.forEach(one -> one.insert(each));
    List<Connector> order =
        new ArrayList<>(
            Arrays.stream(Connector.values()).filter(one -> only.contains(one.title())).toList());
    if (round % 2 == 0) {
      Collections.reverse(order);
    }
    Map<Connector, ConnectorTrial> trials = new LinkedHashMap<>();
    for (Connector one : order) {
      ConnectorTrial trial =
          new ConnectorTrial(
              one.title() + "-" + round, database, COLLECTIONS, mongo, kafka, worker);
      trials.put(one, trial);
      add(
          Phase.SNAPSHOT.of(one),
          round,
          trial.snapshot(
              one.config(one.title() + "-" + round, mongo.uri(), database),
              each * COLLECTIONS.size()));
      trial.stop(collections.getFirst()::updateFirst);
    }
    long half = changes / COLLECTIONS.size() / 2 / part;
    collections.forEach(one -> one.insertAndUpdate(each, half));
    for (Map.Entry<Connector, ConnectorTrial> one : trials.entrySet()) {
      ConnectorTrial trial = one.getValue();
      add(Phase.STREAM.of(one.getKey()), round, trial.resume(2 * half * COLLECTIONS.size()));
      trial.delete();
    }
    mongo.client().getDatabase(database).drop();
  }

  /** Round 0 warms up the worker, and is not recorded. */
  private void add(String name, int round, BsonDocument run) throws IOException {
    if (round > 0) {
      rounds.add(name, round, run, results);
    }
  }

  private void bars() {
    for (Phase phase : Phase.values()) {
      bar(phase, Connector.MILLRACE_TASKS, TASKS_BAR);
      bar(phase, Connector.MILLRACE, ONE_TASK_BAR);
    }
  }

  private void bar(Phase phase, Connector connector, double bound) {
    if (only.contains(connector.title()) && hasOthers()) {
      String what =
          "Kafka Connect, %s, %s ÷ the faster of Debezium and mongo-kafka"
              .formatted(
                  phase == Phase.SNAPSHOT ? "snapshot" : "changes",
                  connector == Connector.MILLRACE ? "one task" : "four tasks");
      double other =
          Connector.OTHERS.stream().map(phase::of).mapToDouble(results::rate).max().orElseThrow();
      report.bar(
          Bar.atLeast(what, ratio(phase, connector), bound, " ×")
              .comparing(results.rate(phase.of(connector)), other, "/s"));
    }
  }

  private boolean hasOthers() {
    return Connector.OTHERS.stream().allMatch(other -> only.contains(other.title()));
  }

  private double ratio(Phase phase, Connector connector) {
    return results.ratioToFastest(
        phase.of(connector), Connector.OTHERS.stream().map(phase::of).toList());
  }

  private Table table() {
    Table table =
        new Table(
            "connector",
            "delivery",
            "records/s",
            "min–max",
            "ratio",
            "worker µs",
            "mongod µs",
            "kafka µs");
    for (Phase phase : Phase.values()) {
      for (Connector one : Connector.values()) {
        String name = phase.of(one);
        if (results.has(name)) {
          double[] rates = results.rates(name);
          table.row(
              name,
              atLeastOnce ? "at least once" : one.delivery(),
              Report.thousands(Results.median(rates)),
              Report.span(rates),
              hasOthers() ? Report.ratio(ratio(phase, one)) : "",
              Report.one(results.cpuMicros(name, "cpu")),
              Report.one(results.cpuMicros(name, "mongodCpu")),
              Report.one(results.cpuMicros(name, "sinkCpu")));
        }
      }
    }
    return table;
  }

  /** Installs the connectors that {@code bench/run} built and downloaded. */
  private static String plugins(Path folder) throws IOException {
    Path ours = Files.createDirectories(folder.resolve("millrace"));
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(ConnectorFiles.millraceZip()))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().endsWith(".jar")) {
          Files.copy(zip, ours.resolve(Path.of(entry.getName()).getFileName()));
        }
      }
    }
    addMongoKafka(folder.resolve(MONGO_KAFKA));
    return folder + "," + ConnectorFiles.debeziumFolder();
  }

  /**
   * Adds the service file that its jar lacks. Without one, a worker scans all classes for minutes.
   */
  private static void addMongoKafka(Path folder) throws IOException {
    Path jar = ConnectorFiles.mongoKafkaJar();
    Files.createDirectories(folder);
    Files.copy(jar, folder.resolve(jar.getFileName()));
    try (JarOutputStream services =
        new JarOutputStream(Files.newOutputStream(folder.resolve("services.jar")))) {
      services.putNextEntry(
          new ZipEntry("META-INF/services/org.apache.kafka.connect.source.SourceConnector"));
      services.write(Connector.MONGO_KAFKA_CLASS.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static String versions(ConnectServer worker) throws IOException {
    return "Kafka %s, %s"
        .formatted(
            BsonDocument.parse(worker.request("GET", "/", "").body())
                .getString("version")
                .getValue(),
            ConnectorFiles.versionsOfPeers());
  }

  private List<String> setting() {
    return List.of(
        String.format(
            Locale.ROOT,
            "snapshot: %,d documents of about %,d bytes in %d collections; stream: %,d inserts and"
                + " updates, written while all connectors are stopped; %d rounds",
            documents,
            size,
            COLLECTIONS.size(),
            changes,
            rounds.rounds()),
        "one worker (%s%s) runs one connector after the other, after a round that is not measured;"
                .formatted(String.join(" ", JVM), rounds.moreFlags())
            + " lz4 and batches of 1 MB for all producers");
  }
}
