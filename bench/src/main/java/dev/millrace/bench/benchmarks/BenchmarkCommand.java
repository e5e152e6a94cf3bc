package dev.millrace.bench.benchmarks;

import dev.millrace.bench.report.Goals;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.setup.UsageException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options, output and exit code that all benchmarks share.
 *
 * @param ownArgs the remaining options, which the benchmark parses itself
 */
public record BenchmarkCommand(Goals goals, @Nullable Path markdown, List<String> ownArgs) {
  public static final String USAGE =
      """
      bench/run BENCHMARK [--check] [--markdown FILE] …
        --check         also show the project's goals, and exit with 1 if a result misses its goal
        --markdown FILE also write the tables to this file
      A benchmark exits with 0, however slow a result is. It exits with 1 if data is lost or differs,
      or if it cannot run, and with 2 for an invalid option.
      """;

  public static BenchmarkCommand parse(List<String> args) {
    Goals goals = Goals.IGNORED;
    Path markdown = null;
    List<String> ownArgs = new ArrayList<>();
    for (Iterator<String> rest = args.iterator(); rest.hasNext(); ) {
      String arg = rest.next();
      switch (arg) {
        case "--check" -> goals = Goals.CHECKED;
        case "--markdown" -> markdown = file(arg, rest);
        default -> ownArgs.add(arg);
      }
    }
    return new BenchmarkCommand(goals, markdown, List.copyOf(ownArgs));
  }

  private static Path file(String option, Iterator<String> rest) {
    String name = rest.hasNext() ? rest.next() : null;
    if (name == null || name.startsWith("--")) {
      throw new UsageException(option + " requires a value");
    }
    return Path.of(name);
  }

  /**
   * Returns the exit code.
   *
   * @throws UsageException if the benchmark refuses its options
   */
  public int run(Benchmark benchmark, PrintStream out, PrintStream err) {
    try {
      Report report = benchmark.run(ownArgs);
      // Print first, so that a file that cannot be written does not cost the results of a long run.
      err.println();
      out.println(report.plain(goals));
      List<String> failures = report.failures(goals);
      failures.forEach(failure -> err.println("bench: " + failure));
      if (markdown != null) {
        Files.writeString(markdown, report.markdown(goals));
      }
      return failures.isEmpty() ? 0 : 1;
    } catch (UsageException e) {
      throw e;
    } catch (Exception e) {
      err.print("bench: FAILED: ");
      e.printStackTrace(err);
      return 1;
    }
  }
}
