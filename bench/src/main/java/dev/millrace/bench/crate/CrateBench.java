package dev.millrace.bench.crate;

import dev.millrace.bench.contenders.BareCrate;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.targets.crate.tables.TableDefinition;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * `bench/run crate`: {@code millrace copy} into a native table, beside bulk requests of the same
 * rows.
 */
public final class CrateBench {
  public static final String USAGE =
      """
      bench/run crate [--documents N] [--rounds R] …
        Needs a running CrateDB at CRATEDB_URL.
        --documents N   documents of 1 KB, and changes (default 200,000)
        --rounds R      runs of each program, after one that warms up the server (default 3)
      """;
  private static final String LEGEND =
      "Millrace has a heap of 512 MiB. Its time is that of the whole process. memory: peak (VmHWM).";
  private static final int BYTES = 1_000;
  private static final double GOAL = 0.8;

  private final long documents;
  private final Rounds rounds;
  private final CrateApi crate;
  private final Path folder = Files.createTempDirectory("millrace-bench-");

  private CrateBench(Options options, CrateApi crate) throws IOException {
    this.documents = options.number("--documents", 200_000);
    this.rounds = new Rounds(options, 3, 1);
    this.crate = crate;
  }

  public static Report main(List<String> args) throws Exception {
    String url =
        BareCrate.URL.orElseThrow(() ->
            new UsageException(
                "set CRATEDB_URL to a running CrateDB, such as http://localhost:4200"));
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return new CrateBench(
              new Options(args, Set.of("--documents", "--rounds", "--json-lines"), Set.of()),
              new CrateApi(URI.create(url), http))
          .run();
    }
  }

  private Report run() throws Exception {
    Results results = new Results();
    Report report = new Report(results, "document", "crate", LEGEND);
    try (MongoServers mongo = MeasuredMongo.start()) {
      report.versions(mongo.client(), "CrateDB " + BareCrate.version());
      for (int round = 0; round <= rounds.rounds(); round++) {
        String name = "millrace_bench_" + UUID.randomUUID().toString().replace("-", "");
        try {
          Map<String, Cost> costs = round(mongo, name);
          if (round > 0) {
            for (Map.Entry<String, Cost> it : costs.entrySet()) {
              rounds.add(it.getKey(), round, it.getValue().toRun(documents), results);
            }
          }
        } finally {
          crate.dropTables(name);
          mongo.client().getDatabase(name).drop();
        }
      }
    } finally {
      Folders.delete(folder);
    }
    report.ratioBar("snapshot ÷ bulk requests of ready rows", "snapshot", "ready", GOAL);
    report.ratioBar(
        "a backlog of changes, half of them updates ÷ its ready rows",
        "changes",
        "ready-changes",
        GOAL);
    return report;
  }

  /**
   * @param name of the database and of the schema
   */
  private Map<String, Cost> round(MongoServers mongo, String name) throws Exception {
    Map<String, Cost> costs = new LinkedHashMap<>();
    String own = name + "." + Orders.COLLECTION;
    String peer = name + ".ready";
    Orders orders = new Orders(mongo.client(), name, BYTES);
    orders.insert(documents);
    costs.put("snapshot", copy(mongo, name, documents));
    String definition = crate.rows("SHOW CREATE TABLE " + own).at("/0/0").asString();
    crate.rows(new TableDefinition(definition).named(peer));
    costs.put("ready", send(new ReadyRows(crate, own, "true", peer), peer, documents));

    String isChanged =
        "version > '%s'"
            .formatted(crate.rows("SELECT max(version) FROM " + own).at("/0/0").asString());
    long total = documents + documents / 2;
    orders.insertAndUpdate(documents, documents / 2);
    costs.put("changes", copy(mongo, name, total));
    costs.put("ready-changes", send(new ReadyRows(crate, own, isChanged, peer), peer, total));
    return costs;
  }

  private Cost send(ReadyRows rows, String table, long expected) {
    long start = System.nanoTime();
    rows.send();
    crate.requireRows(table, expected);
    return new Cost((System.nanoTime() - start) / 1e9, 0);
  }

  private Cost copy(MongoServers mongo, String name, long expected) throws Exception {
    MeasuredMongo.settle(mongo);
    Cost cost =
        Cost.of(
            Program.launched(
                    "copy",
                    mongo.uri(name),
                    "crate://%s/%s".formatted(crate.node().getAuthority(), name),
                    "--set",
                    "native=true")
                .withHeap(512)
                .withVariable("XDG_STATE_HOME", folder.toString()));
    crate.requireRows(name + "." + Orders.COLLECTION, expected);
    return cost;
  }
}
