package dev.millrace.bench;

import dev.millrace.bench.benchmarks.AllBench;
import dev.millrace.bench.benchmarks.AuditBench;
import dev.millrace.bench.benchmarks.Benchmark;
import dev.millrace.bench.benchmarks.BenchmarkCommand;
import dev.millrace.bench.benchmarks.CollectionsBench;
import dev.millrace.bench.benchmarks.CopyBench;
import dev.millrace.bench.benchmarks.CutoverBench;
import dev.millrace.bench.benchmarks.DistanceBench;
import dev.millrace.bench.benchmarks.FailoverBench;
import dev.millrace.bench.benchmarks.GrowthBench;
import dev.millrace.bench.benchmarks.KafkaBench;
import dev.millrace.bench.benchmarks.SqlBench;
import dev.millrace.bench.benchmarks.StreamBench;
import dev.millrace.bench.benchmarks.TapBench;
import dev.millrace.bench.crate.CrateBench;
import dev.millrace.bench.iceberg.IcebergBench;
import dev.millrace.bench.postgres.PostgresBench;
import dev.millrace.bench.postgres.RetypeBench;
import dev.millrace.bench.postgres.SteadyBench;
import dev.millrace.bench.rounds.Child;
import dev.millrace.bench.search.SearchBench;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.bench.soak.Soak;
import dev.millrace.bench.views.ViewsBench;
import dev.millrace.repro.SessionTimeout;
import java.util.Arrays;
import java.util.List;

/** `bench/run`, `bench/soak` and the scripts below `repro`. */
public final class Main {
  private static final int MISUSED = 2;

  private Main() {}

  public static void main(String[] args) throws Exception {
    if (args.length > 0 && args[0].equals("child")) {
      Child.run(Arrays.copyOfRange(args, 1, args.length));
      return;
    }
    System.exit(run(List.of(args)));
  }

  private static int run(List<String> args) throws Exception {
    String command = args.contains("--help") ? "help" : args.isEmpty() ? "" : args.getFirst();
    try {
      return switch (command) {
        case "all" -> measure(AllBench::main, args);
        case "stream" -> measure(StreamBench::main, args);
        case "copy" -> measure(own -> CopyBench.main(own, false), args);
        case "copy-while-writing" -> measure(own -> CopyBench.main(own, true), args);
        case "growth" -> measure(GrowthBench::main, args);
        case "collections" -> measure(CollectionsBench::main, args);
        case "distance" -> measure(DistanceBench::main, args);
        case "audit" -> measure(AuditBench::main, args);
        case "cutover" -> measure(CutoverBench::main, args);
        case "views" -> measure(ViewsBench::main, args);
        case "search" -> measure(SearchBench::main, args);
        case "crate" -> measure(CrateBench::main, args);
        case "iceberg" -> measure(IcebergBench::main, args);
        case "postgres" -> measure(PostgresBench::main, args);
        case "steady" -> measure(SteadyBench::main, args);
        case "retype" -> measure(RetypeBench::main, args);
        case "sql" -> measure(SqlBench::main, args);
        // Called by repro/session-timeout.
        case "session-timeout" -> SessionTimeout.main(rest(args));
        case "failover" -> measure(FailoverBench::main, args);
        case "kafka" -> measure(KafkaBench::main, args);
        case "tap" -> measure(TapBench::main, args);
        case "soak" -> Soak.main(rest(args)) ? 0 : 1;
        default -> {
          System.err.print(
              String.join(
                  "\n",
                  BenchmarkCommand.USAGE,
                  AllBench.USAGE,
                  StreamBench.usage(),
                  CopyBench.usage(),
                  GrowthBench.USAGE,
                  CollectionsBench.USAGE,
                  DistanceBench.usage(),
                  AuditBench.USAGE,
                  CutoverBench.USAGE,
                  ViewsBench.USAGE,
                  SearchBench.USAGE,
                  CrateBench.USAGE,
                  IcebergBench.USAGE,
                  PostgresBench.USAGE,
                  SteadyBench.USAGE,
                  RetypeBench.USAGE,
                  SqlBench.usage(),
                  KafkaBench.USAGE,
                  TapBench.USAGE,
                  FailoverBench.USAGE,
                  Soak.usage()));
          yield command.endsWith("help") ? 0 : MISUSED;
        }
      };
    } catch (UsageException e) {
      System.err.println(command + ": " + e.getMessage());
      return MISUSED;
    }
  }

  /** Returns the exit code. */
  private static int measure(Benchmark benchmark, List<String> args) {
    return BenchmarkCommand.parse(rest(args)).run(benchmark, System.out, System.err);
  }

  private static List<String> rest(List<String> args) {
    return args.subList(1, args.size());
  }
}
