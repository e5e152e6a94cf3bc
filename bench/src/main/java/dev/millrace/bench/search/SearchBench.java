package dev.millrace.bench.search;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ProcStat;
import dev.millrace.lab.SearchServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bson.Document;
import tools.jackson.databind.json.JsonMapper;

/**
 * `bench/run search`: {@code millrace copy} into OpenSearch, beside bulk requests of ready
 * documents.
 */
public final class SearchBench {
  public static final String USAGE =
      """
      bench/run search [--documents N] [--seconds S] [--rounds R] [--only NAMES] …
        --documents N   documents of 1 KB, and changes (default 200,000); `memory` takes half, and five times as many
        --seconds S     of each run of `live` (default 30)
        --rounds R      runs of `speed` and `live` (default 3)
        --only NAMES    run only some of speed,live,size,memory
      """;

  private static final String LEGEND =
      "Millrace has a heap of 512 MiB. Its time is that of the whole process. memory: peak (VmHWM).";
  private static final int BYTES = 1_000;

  /** Further orders repeat the texts of these, and an index stores a repeated keyword only once. */
  private static final int DISTINCT_DOCUMENTS = 12_000;

  private final long documents;
  private final int seconds;
  private final Rounds rounds;
  private final Path folder = Files.createTempDirectory("millrace-bench-");
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "opensearch", LEGEND);

  private SearchBench(Options options) throws IOException {
    this.documents = options.number("--documents", 200_000);
    this.seconds = (int) options.number("--seconds", 30);
    this.rounds = new Rounds(options, 3, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--documents", "--seconds", "--rounds", "--only", "--json-lines");
    return new SearchBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    Set<String> parts = rounds.only(Set.of("speed", "live", "size", "memory"));
    long ofPeer = (rounds.rounds() + 1L) * seconds * LiveCost.CHANGES_PER_SECOND;
    if (parts.contains("live") && documents < ofPeer) {
      throw new UsageException(
          "--documents: `live` needs at least %d; or lower --seconds".formatted(ofPeer));
    }
    try (MongoServers mongo = MeasuredMongo.start();
        SearchServer server =
            SearchServer.start(
                SearchServer.Product.OPENSEARCH, Binaries.system(), List.of("-Xms2g", "-Xmx2g"))) {
      report.versions(
          mongo.client(),
          "OpenSearch " + server.api().call("GET ").get("version", Document.class).get("number"));
      // This also warms up the server, and writes Millrace's class archive.
      snapshot(mongo, server, "model", documents);
      if (parts.contains("speed")) {
        speed(mongo, server, new ReadyBulks(server.api(), "model_" + Orders.COLLECTION));
      }
      if (parts.contains("live")) {
        live(mongo, server);
      }
      if (parts.contains("size")) {
        size(mongo, server);
      }
      if (parts.contains("memory")) {
        double fewer = snapshot(mongo, server, "fewer", documents / 2).bytes() / (double) (1 << 20);
        double more = snapshot(mongo, server, "more", documents * 5).bytes() / (double) (1 << 20);
        report.bar(
            Bar.atMost(
                    "memory for %,d documents ÷ for a tenth of them".formatted(documents * 5),
                    more / fewer,
                    1.25,
                    " ×")
                .comparing(more, fewer, " MiB"));
      }
    } finally {
      Folders.delete(folder);
    }
    return report;
  }

  private void speed(MongoServers mongo, SearchServer server, ReadyBulks ready) throws Exception {
    for (int round = 1; round <= rounds.rounds(); round++) {
      String name = "round" + round;
      rounds.add("ready", round, ready.send().toRun(documents), results);
      rounds.add(
          "snapshot", round, snapshot(mongo, server, name, documents).toRun(documents), results);
      new Orders(mongo.client(), name, BYTES).insertAndUpdate(documents, documents / 2);
      rounds.add(
          "changes",
          round,
          copy(mongo, server, name, documents + documents / 2).toRun(documents),
          results);
      server.api().deleteIndexes(name);
      mongo.client().getDatabase(name).drop();
    }
    report.ratioBar("snapshot ÷ bulk requests of ready documents", "snapshot", "ready", 0.8);
    report.ratioBar(
        "a backlog of changes, half of them updates ÷ the same", "changes", "ready", 0.7);
  }

  private void live(MongoServers mongo, SearchServer server) throws Exception {
    snapshot(mongo, server, LiveCost.DATABASE, 1);
    double own = 0;
    double peer = 0;
    try (LiveCost cost =
        new LiveCost(
            server,
            mongo.client(),
            new Orders(mongo.client(), LiveCost.DATABASE, BYTES),
            program(mongo, server, LiveCost.DATABASE, "--follow"),
            "model_" + Orders.COLLECTION)) {
      // The first run of each warms up the server.
      cost.ofMillrace(seconds);
      cost.ofPeer(seconds);
      for (int round = 1; round <= rounds.rounds(); round++) {
        own += cost.ofMillrace(seconds);
        peer += cost.ofPeer(seconds);
        Rounds.say("live, up to round %d: %.2f : %.2f CPU seconds".formatted(round, own, peer));
      }
    }
    report.bar(
        Bar.atMost(
                "the server's CPU time for 500 live changes a second ÷ for a ready request each second",
                own / peer,
                1.5,
                " ×")
            .comparing(own, peer, " s"));
  }

  private void size(MongoServers mongo, SearchServer server) throws Exception {
    String index = "native_" + Orders.COLLECTION;
    new Orders(mongo.client(), "native", BYTES).insert(DISTINCT_DOCUMENTS);
    copy(mongo, server, "native", DISTINCT_DOCUMENTS);
    ReadyBulks plain = new ReadyBulks(server.api(), index, 2_000, it -> it.without("_millrace"));
    plain.createWithServersMapping("native_peer");
    for (int i = 0; i < plain.requests(); i++) {
      plain.sendOne(i, "native_peer");
    }
    double own = mergedMebibytes(server, index);
    double peer = mergedMebibytes(server, "native_peer");
    server.api().deleteIndexes("native");
    report.bar(
        Bar.atMost(
                "size of the index ÷ its size with the server's own mapping", own / peer, 1.3, " ×")
            .comparing(own, peer, " MiB"));
  }

  /** Counts only the merged segment, because the files of the former ones stay for a while. */
  private static double mergedMebibytes(SearchServer server, String index) {
    for (String step : List.of("_refresh", "_forcemerge?max_num_segments=1", "_refresh")) {
      server.api().call("POST " + index + "/" + step);
    }
    return JsonMapper.shared()
            .readTree(
                server
                    .api()
                    .send("GET _cat/segments/" + index + "?bytes=b&format=json", new byte[0]))
            .valueStream()
            .filter(it -> it.path("searchable").asBoolean())
            .mapToLong(it -> it.path("size").asLong())
            .sum()
        / (double) (1 << 20);
  }

  private Program program(MongoServers mongo, SearchServer server, String name, String... options)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "copy",
                mongo.uri(name),
                server.url().replace("http", "opensearch"),
                "--set",
                "prefix=" + name + "_"));
    arguments.addAll(List.of(options));
    return Program.launched(arguments.toArray(String[]::new))
        .withHeap(512)
        .withVariable("XDG_STATE_HOME", folder.toString());
  }

  private Cost snapshot(MongoServers mongo, SearchServer server, String name, long count)
      throws Exception {
    new Orders(mongo.client(), name, BYTES).insert(count);
    return copy(mongo, server, name, count);
  }

  private Cost copy(MongoServers mongo, SearchServer server, String name, long expected)
      throws Exception {
    MeasuredMongo.settle(mongo);
    double serverBefore = ProcStat.cpuSeconds(server.pid());
    Cost cost = Cost.of(program(mongo, server, name));
    Rounds.say(
        "%s: %.1f s, with %.1f CPU seconds of the server"
            .formatted(name, cost.seconds(), ProcStat.cpuSeconds(server.pid()) - serverBefore));
    long found = server.api().count(name + "_" + Orders.COLLECTION);
    if (found != expected) {
      throw new IOException("the index has %d documents instead of %d".formatted(found, expected));
    }
    return cost;
  }
}
