package dev.millrace.bench.benchmarks;

import dev.millrace.bench.contenders.BareCrate;
import dev.millrace.bench.report.Goals;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Options;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * `bench/run all`: runs the other benchmarks in sizes that take minutes, and prints one table. It
 * leaves out Kafka Connect and failover, to end within half an hour.
 */
public final class AllBench {
  public static final String USAGE =
      """
      bench/run all [--rounds R]
        --rounds R      runs of each program (default: 1 to 12, by what a run takes)
      """;

  private static final String LEGEND =
      "measured: medians, in the order of the first column. result: of two rates, the median of the ratios of all rounds, then the lowest and highest.";

  private record Part(Benchmark benchmark, String args) {}

  /**
   * Ratios near 1 get the most rounds. A program that follows changes keeps its JVM, as it does in
   * use; each snapshot gets a new one.
   */
  private static final List<Part> PARTS =
      List.of(
          new Part(
              StreamBench::main,
              "--rounds 4 --rounds-per-jvm 4 --only raw,null,publish,relay,jetstream,json,first,latency"),
          new Part(
              StreamBench::main, "--rounds 12 --rounds-per-jvm 6 --only jetstream,jetstream-256m"),
          new Part(
              StreamBench::main,
              "--rounds 4 --rounds-per-jvm 4 --lookup --events 400000 --only raw,null"),
          new Part(
              StreamBench::main,
              "--rounds 2 --rounds-per-jvm 2 --lookup --events 400000 --only to-json,mongo-kafka,debezium"),
          new Part(args -> CopyBench.main(args, false), "--rounds 12 --only find-4,null-4"),
          // With fewer documents, the start and the end of a pipeline would weigh too much.
          new Part(
              SqlBench::main,
              "--rounds 2 --warm-up 100000 --only upsert,sqlite-4,arrays-postgres,postgres-4"
                  + (BareCrate.URL.isPresent() ? ",bulk-crate,crate-4" : "")),
          new Part(GrowthBench::main, "--rounds 1"),
          new Part(CollectionsBench::main, "--rounds 2"),
          new Part(TapBench::main, "--rounds 1 --documents 100000"));

  private AllBench() {}

  public static Report main(List<String> args) throws Exception {
    Options options = new Options(args, Set.of("--rounds"), Set.of());
    Rounds rounds = new Rounds(options, 1, 1);
    Report all = new Report(new Results(), "", "", LEGEND);
    long start = System.nanoTime();
    for (Part part : PARTS) {
      String line = part.args() + (options.has("--rounds") ? " --rounds " + rounds.rounds() : "");
      Report report = part.benchmark().run(List.of(line.split(" ")));
      System.err.println(report.plain(Goals.IGNORED));
      all.include(report);
      Rounds.say(minutesSince(start) + " so far");
    }
    all.head(List.of(minutesSince(start)));
    return all;
  }

  private static String minutesSince(long start) {
    return String.format(Locale.ROOT, "%.1f minutes", (System.nanoTime() - start) / 60e9);
  }
}
