package dev.millrace.bench.benchmarks;

import dev.millrace.bench.report.Report;
import java.util.List;

/** Measures something. {@link BenchmarkCommand} prints the report, and chooses the exit code. */
@FunctionalInterface
public interface Benchmark {
  /**
   * @param args the benchmark's own options
   * @throws Exception if it cannot run, or if it finds wrong data that the report does not count
   */
  Report run(List<String> args) throws Exception;
}
