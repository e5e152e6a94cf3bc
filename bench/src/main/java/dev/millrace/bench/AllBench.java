package dev.millrace.bench;

import java.util.List;
import java.util.Set;

/**
 * `bench/run all`: the other benchmarks in sizes that take minutes, and their figures in one table.
 */
final class AllBench {
  static final String USAGE =
      """
      bench/run all [--rounds R] [--markdown FILE]
        --rounds R      runs of each program (default 3)
        --markdown FILE also write the table to this file
      """;

  private static final String LEGEND =
      "measured: medians, in the order of the first column. result: of two rates, the median of the ratios of all rounds.";

  @FunctionalInterface
  private interface Benchmark {
    Report run(List<String> args) throws Exception;
  }

  private record Part(Benchmark benchmark, String args) {}

  private static final List<Part> PARTS =
      List.of(
          new Part(
              StreamBench::main,
              "--only raw,null,publish,relay,jetstream,jetstream-256m,json,first,latency"),
          new Part(
              StreamBench::main,
              "--lookup --events 400000 --warm-up 150000 --only raw,null,to-json,mongo-kafka,debezium"),
          new Part(args -> CopyBench.main(args, false), "--only find-4,null-4"),
          new Part(SqlBench::main, "--documents 300000 --warm-up 100000"),
          new Part(GrowthBench::main, ""),
          new Part(CollectionsBench::main, ""),
          new Part(KafkaBench::main, ""),
          new Part(TapBench::main, "--documents 100000"));

  private AllBench() {}

  static Report main(List<String> args) throws Exception {
    Rounds rounds = new Rounds(new Options(args, Set.of("--rounds", "--markdown"), Set.of()), 3, 1);
    Report all = new Report(new Results(), "", "", LEGEND);
    long start = System.nanoTime();
    for (Part part : PARTS) {
      String line = "--rounds %d %s".formatted(rounds.rounds(), part.args());
      Report report = part.benchmark().run(List.of(line.split(" ")));
      System.err.println(report.plain());
      all.include(report);
    }
    all.head(
        List.of(
            "%d rounds, %.0f minutes"
                .formatted(rounds.rounds(), (System.nanoTime() - start) / 60e9)));
    return rounds.conclude(all);
  }
}
