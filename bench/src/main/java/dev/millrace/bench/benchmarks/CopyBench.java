package dev.millrace.bench.benchmarks;

import dev.millrace.bench.contenders.Contenders.Entry;
import dev.millrace.bench.contenders.CopyContenders;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Broker;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.bench.setup.Writer;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bson.BsonTimestamp;

/**
 * `bench/run copy` and `bench/run copy-while-writing`: each contender in turn takes a snapshot of
 * the same collection.
 */
public final class CopyBench {
  private static final String USAGE =
      """
      bench/run copy [--documents N] [--size BYTES] [--memory] …
      bench/run copy-while-writing [--documents N] [--size BYTES] [--writes N] …

        --documents N   documents in the collection (default 3,000,000)
        --size BYTES    approximate size of a document (default 1,024)
        --writes N      writes per second during the snapshot (default 2,000)
        --memory        measure only memory, for two sizes of the collection, with a heap of 256 MiB
        --small N       with --memory: documents in the small collection (default 100,000)
      """;

  private static final String DATABASE = "bench";

  /** Documents for about two seconds, during which the JIT compiler is busy. */
  private static final long WARM_UP = 1_000_000;

  private static final String WHILE_WRITING = "while-writing";

  private final boolean writing;
  private final boolean memory;
  private final long documents;
  private final long small;
  private final double writes;
  private final int size;
  private final Set<String> only;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "nats");

  private CopyBench(Options options, boolean writing) {
    this.writing = writing;
    this.memory = options.has("--memory");
    if (writing && memory) {
      throw new UsageException("use --memory with `copy`, not with `copy-" + WHILE_WRITING + "`");
    }
    this.documents = options.number("--documents", 3_000_000);
    this.small = options.number("--small", 100_000);
    this.writes = options.number("--writes", 2_000);
    this.size = (int) options.number("--size", 1_024);
    this.rounds = new Rounds(options, memory ? 1 : 3, Math.min(WARM_UP, documents));
    List<Entry> known = memory ? CopyContenders.withSmallHeap() : CopyContenders.compared();
    this.only = rounds.only(CopyContenders.names(known));
  }

  public static Report main(List<String> args, boolean writing) throws Exception {
    Set<String> valued = new HashSet<>(Rounds.VALUED);
    valued.addAll(List.of("--documents", "--size", "--writes", "--small"));
    return new CopyBench(new Options(args, valued, Set.of("--memory")), writing).run();
  }

  public static String usage() {
    return USAGE
        + Rounds.USAGE.formatted(
            "3 (with --memory: 1)",
            String.join(",", CopyContenders.names(CopyContenders.compared())),
            "documents",
            String.format(Locale.ROOT, "%,d", WARM_UP));
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        NatsServer nats = NatsServer.builder().start();
        Broker broker = Broker.connect(nats.url())) {
      report.versions(mongo.client(), Broker.versions(nats));
      report.head(setting());
      new Orders(mongo.client(), Scenario.WARM_UP_DATABASE, size)
          .insert(Scenario.eachWarmUp(rounds.warmUp()));
      if (memory) {
        memory(mongo, nats, broker);
      } else {
        runContenders(mongo, nats, broker);
      }
    }
    return report;
  }

  private List<String> setting() {
    return List.of(
        String.format(
            Locale.ROOT,
            "%,d documents of about %,d bytes in one collection, cached by a replica set with one"
                + " member%s; %d rounds, one program after the other",
            documents,
            size,
            writing ? String.format(Locale.ROOT, ", during %,.0f writes per second", writes) : "",
            rounds.rounds()),
        String.format(
            Locale.ROOT,
            "%s (%s%s). It warms up with %,d documents, then opens new"
                + " connections. The time includes opening them and ends when all documents are"
                + " counted, or are in the target with a commit point",
            rounds.processes(),
            memory ? "-Xmx256m" : "-Xmx1g",
            rounds.moreFlags(),
            rounds.warmUp()));
  }

  private Scenario scenario(MongoServers mongo, NatsServer nats, String database, long count) {
    return new Scenario(
        mongo.uri(),
        database,
        new BsonTimestamp(),
        count,
        writing ? Scenario.Task.COPY_WHILE_WRITING : Scenario.Task.COPY,
        nats.url(),
        "",
        mongo.pid(0),
        nats.pid());
  }

  static Orders fill(MongoServers mongo, String database, long count, int size) {
    Rounds.say(String.format(Locale.ROOT, "writing %,d documents", count));
    Orders orders = new Orders(mongo.client(), database, size);
    orders.insert(count);
    MeasuredMongo.settle(mongo);
    return orders;
  }

  private void runContenders(MongoServers mongo, NatsServer nats, Broker broker) throws Exception {
    List<Entry> entries =
        CopyContenders.compared().stream()
            .filter(entry -> only.contains(entry.name()))
            .filter(entry -> !writing || !entry.name().equals(CopyContenders.UPSERT))
            .toList();
    Orders orders = fill(mongo, DATABASE, documents, size);
    Scenario scenario = scenario(mongo, nats, DATABASE, documents);
    if (!writing) {
      rounds.run(entries, scenario, broker::delete, results);
      for (int readers : CopyContenders.READERS) {
        report.ratioBar(
            "reading a snapshot ÷ `find`, %d at once".formatted(readers),
            CopyContenders.toNull(readers),
            CopyContenders.find(readers),
            0.95);
      }
      report.ratioBar(
          "snapshot into JetStream ÷ `find` alone",
          CopyContenders.JETSTREAM,
          CopyContenders.find(4));
      report.ratioBar(SqlBench.INTO_SQLITE, CopyContenders.SQLITE, CopyContenders.UPSERT, 0.7);
      return;
    }
    try (Writer writer = new Writer(mongo.client(), DATABASE, orders, documents, writes)) {
      rounds.run(entries, scenario, broker::delete, results);
      report.bar(Bar.atLeast("writes per second", writer.achieved(), 0.95 * writes, ""));
    }
    for (Entry entry : entries) {
      if (!entry.baseline().isEmpty() && !entry.name().startsWith("paged")) {
        report.lag(entry.name());
      }
    }
  }

  private void memory(MongoServers mongo, NatsServer nats, Broker broker) throws Exception {
    List<Entry> entries =
        CopyContenders.withSmallHeap().stream()
            .filter(entry -> only.contains(entry.name()))
            .toList();
    fill(mongo, DATABASE + "_small", small, size);
    fill(mongo, DATABASE, documents, size);
    new CopyMemory(rounds, results, report)
        .run(
            entries,
            scenario(mongo, nats, DATABASE + "_small", small),
            scenario(mongo, nats, DATABASE, documents),
            broker::delete);
  }
}
