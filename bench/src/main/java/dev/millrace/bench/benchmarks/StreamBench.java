package dev.millrace.bench.benchmarks;

import dev.millrace.bench.connectors.ConnectorFiles;
import dev.millrace.bench.contenders.Contenders;
import dev.millrace.bench.contenders.Contenders.Entry;
import dev.millrace.bench.contenders.Latency;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Broker;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bson.BsonTimestamp;

/** `bench/run stream`: each contender in turn reads the same part of the oplog. */
public final class StreamBench {
  private static final String USAGE =
      """
      bench/run stream [--events N] [--size BYTES] [--lookup] [--latencies N] …

        --events N      change events in the oplog (default 200,000)
        --size BYTES    approximate size of a document (default 1,024)
        --lookup        a quarter of them are updates, with their documents (default: inserts)
        --latencies N   single inserts that measure the latency (default 2,000)
      """;

  private static final String JSON = "json";
  private static final String FIRST = "first";
  private static final String LATENCY = "latency";
  private final long events;
  private final int size;
  private final boolean lookup;
  private final int latencies;
  private final Set<String> only;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "event", "nats");

  private StreamBench(Options options) {
    this.events = options.number("--events", 200_000);
    this.size = (int) options.number("--size", 1_024);
    this.lookup = options.has("--lookup");
    this.latencies = (int) options.number("--latencies", 2_000);
    this.rounds = new Rounds(options, 5, events);
    this.only = rounds.only(known());
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = new HashSet<>(Rounds.VALUED);
    valued.addAll(List.of("--events", "--size", "--latencies"));
    return new StreamBench(new Options(args, valued, Set.of("--lookup"))).run();
  }

  public static String usage() {
    return USAGE + Rounds.USAGE.formatted("5", String.join(",", known()), "events", "all");
  }

  private static Set<String> known() {
    Set<String> names = new LinkedHashSet<>();
    Contenders.all().forEach(entry -> names.add(entry.name()));
    names.addAll(List.of(JSON, FIRST, LATENCY));
    return names;
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        NatsServer nats = NatsServer.builder().start()) {
      report.versions(mongo.client(), Broker.versions(nats));
      if (lookup && (only.contains(Contenders.MONGO_KAFKA) || only.contains(Contenders.DEBEZIUM))) {
        report.versions(mongo.client(), ConnectorFiles.versionsOfPeers());
      }
      report.head(setting());
      runContenders(mongo, nats);
      bars();
      if (only.contains(JSON)) {
        Rounds.say("json");
        report.json(
            JsonBench.run(new Orders(mongo.client(), "unused", size), 3 + 2 * rounds.rounds()));
      }
      if (only.contains(FIRST) || only.contains(LATENCY)) {
        latency(mongo, nats);
      }
    }
    return report;
  }

  private void bars() {
    String changes = lookup ? "changes (¼ updates)" : "inserts";
    report.ratioBar(
        "reading %s ÷ `getMore` loop".formatted(changes),
        Contenders.NULL,
        Contenders.RAW,
        lookup ? 1.8 : 0.95);
    report.ratioBar(
        changes + " as JSON ÷ Debezium's task", Contenders.TO_JSON, Contenders.DEBEZIUM, 5);
    report.ratioBar(
        changes + " as JSON ÷ mongo-kafka's task", Contenders.TO_JSON, Contenders.MONGO_KAFKA, 3);
    report.ratioBar(
        changes + " into JetStream ÷ plain relay", Contenders.JETSTREAM, Contenders.RELAY, 3);
    report.ratioBar(
        changes + " into JetStream ÷ publishing ready messages",
        Contenders.JETSTREAM,
        Contenders.PUBLISH);
    report.ratioBar(
        "heap of 256 MiB ÷ of 1 GiB", Contenders.JETSTREAM_256M, Contenders.JETSTREAM, 0.95);
    if (results.has(Contenders.JETSTREAM_256M)) {
      report.bar(
          Bar.atMost(
              "memory of the process with that heap",
              results.mostMebibytes(Contenders.JETSTREAM_256M, "rss"),
              450,
              " MiB"));
    }
  }

  private List<String> setting() {
    String what =
        lookup
            ? "%,d changes of documents of about %,d bytes, a quarter of them updates"
            : "%,d inserts of documents of about %,d bytes";
    return List.of(
        String.format(Locale.ROOT, what, events, size)
            + ", read from the oplog of a replica set with one member; "
            + rounds.rounds()
            + " rounds, one program after the other",
        String.format(
            Locale.ROOT,
            "%s (-Xmx1g unless the table says otherwise%s). It warms up with %,d"
                + " events, then opens new connections. The time includes opening them and ends with"
                + " the last event that is counted or acknowledged",
            rounds.processes(),
            rounds.moreFlags(),
            Math.min(rounds.warmUp(), events)));
  }

  private void runContenders(MongoServers mongo, NatsServer nats) throws Exception {
    List<Entry> entries =
        Contenders.all().stream()
            .filter(entry -> only.contains(entry.name()))
            .filter(entry -> lookup || !Contenders.WITH_UPDATES.contains(entry.name()))
            .toList();
    if (entries.isEmpty()) {
      return;
    }
    Rounds.say(String.format(Locale.ROOT, "writing %,d events", events));
    Orders orders = new Orders(mongo.client(), "bench", size);
    BsonTimestamp from = lookup ? orders.mix(events) : orders.insert(events);
    MeasuredMongo.settle(mongo);
    Scenario scenario =
        new Scenario(
            mongo.uri(),
            "bench",
            from,
            events,
            lookup ? Scenario.Task.LOOKUP : Scenario.Task.STREAM,
            nats.url(),
            "",
            mongo.pid(0),
            nats.pid());
    try (Broker broker = Broker.connect(nats.url())) {
      rounds.run(entries, scenario, broker::delete, results);
    }
  }

  private void latency(MongoServers mongo, NatsServer nats) throws Exception {
    Rounds.say("latency and first change");
    try (Latency latency = new Latency(mongo, nats, "bench_idle", size)) {
      if (only.contains(LATENCY)) {
        report.latency(latency.singles(latencies));
      }
      if (only.contains(FIRST)) {
        report.first(latency.firsts(rounds.rounds()), Latency.byLauncher());
      }
    }
  }
}
