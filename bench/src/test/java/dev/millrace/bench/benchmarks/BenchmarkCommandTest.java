package dev.millrace.bench.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.Comparison;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows the machine in /proc")
final class BenchmarkCommandTest {
  private static final Bar MISSED =
      Bar.atLeast("speed ÷ peer", 0.5, 3, " ×").comparing(100, 200, "/s");
  private static final Bar MET = Bar.atMost("delay", 2, 10, " ms");

  private record Outcome(int exitCode, String out, String err) {}

  @Test
  void showsASlowResultWithItsPeerAndSucceeds() {
    Outcome outcome = run(reporting(List.of(MISSED, MET)));
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.out())
        .contains("speed ÷ peer  100 : 200/s  0.50 ×\n")
        .doesNotContain("goal", "≥", "≤", "MISSED");
    assertThat(outcome.err()).isBlank();
  }

  @Test
  void checkShowsAllGoalsAndFailsForAMissedOne() {
    Outcome outcome = run(reporting(List.of(MISSED, MET)), "--check");
    assertThat(outcome.exitCode()).isEqualTo(1);
    assertThat(outcome.out()).contains("goal", "≥ 3 ×  MISSED", "≤ 10 ms");
    assertThat(outcome.err().strip())
        .isEqualTo("bench: MISSED: speed ÷ peer: found 0.50 ×; expected ≥ 3 ×");
  }

  @Test
  void checkSucceedsIfGoalsAreMetAndTheDataIsRight() {
    List<Bar> bars = new ArrayList<>(List.of(MET, Bar.withoutGoal("start", 9, " s")));
    bars.addAll(FailoverBench.correctness(new Comparison(5, 0, 0, 0, 5, 0, 0, List.of()), 0));
    assertThat(run(reporting(bars), "--check").exitCode()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "documents,    0, 0, 0, 0, 0, 0, 0",
    "missing,      5, 1, 0, 0, 0, 0, 0",
    "stale,        5, 0, 1, 0, 0, 0, 0",
    "extra,        5, 0, 0, 1, 0, 0, 0",
    "duplicates,   5, 0, 0, 0, 1, 0, 0",
    "out of order, 5, 0, 0, 0, 0, 1, 0",
    "late,         5, 0, 0, 0, 0, 0, 1"
  })
  void wrongDataFailsWithAndWithoutCheck(
      String row,
      long documents,
      long missing,
      long stale,
      long extra,
      long duplicates,
      long outOfOrder,
      long late) {
    Comparison found =
        new Comparison(documents, missing, stale, extra, 5, duplicates, outOfOrder, List.of());
    Benchmark failover = reporting(FailoverBench.correctness(found, late));
    for (Outcome outcome : List.of(run(failover), run(failover, "--check"))) {
      assertThat(outcome.exitCode()).isEqualTo(1);
      assertThat(outcome.out()).containsOnlyOnce("WRONG").containsPattern(row + " .*WRONG");
      assertThat(outcome.err()).contains("WRONG: " + row);
    }
  }

  @Test
  void failsIfTheBenchmarkThrows() {
    Outcome outcome =
        run(args -> {
          throw new IOException("the table has 9 rows instead of 10");
        });
    assertThat(outcome.exitCode()).isEqualTo(1);
    assertThat(outcome.err()).contains("FAILED", "9 rows instead of 10");
  }

  @Test
  void markdownHasGoalsOnlyWithCheck(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("results.md");
    run(reporting(List.of(MISSED)), "--markdown", file.toString());
    assertThat(Files.readString(file))
        .contains("|---|---:|---:|\n| speed ÷ peer | 100 : 200/s | 0.50 × |\n");
    run(reporting(List.of(MISSED)), "--markdown", file.toString(), "--check");
    assertThat(Files.readString(file)).contains("| 0.50 × | ≥ 3 × | MISSED |\n");
  }

  @Test
  void printsTheResultsEvenIfTheFileCannotBeWritten(@TempDir Path folder) {
    Outcome outcome = run(reporting(List.of(MET)), "--markdown", folder.toString());
    assertThat(outcome.exitCode()).isEqualTo(1);
    assertThat(outcome.out()).contains("2 ms");
  }

  @Test
  void leavesOtherOptionsToTheBenchmark() {
    List<String> args = List.of("--rounds", "2", "--check", "--markdown", "a.md", "--lookup");
    assertThat(BenchmarkCommand.parse(args).ownArgs()).containsExactly("--rounds", "2", "--lookup");
    assertThatThrownBy(() -> run(FailoverBench::main, "--check", "--fast"))
        .isInstanceOf(UsageException.class)
        .hasMessage("unknown option --fast");
  }

  @Test
  void refusesMarkdownWithoutAFile() {
    for (List<String> args : List.of(List.of("--markdown"), List.of("--markdown", "--check"))) {
      assertThatThrownBy(() -> BenchmarkCommand.parse(args))
          .isInstanceOf(UsageException.class)
          .hasMessage("--markdown requires a value");
    }
  }

  private static Benchmark reporting(List<Bar> bars) {
    Report report = new Report(new Results(), "", "", "");
    bars.forEach(report::bar);
    return args -> report;
  }

  private static Outcome run(Benchmark benchmark, String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        BenchmarkCommand.parse(List.of(args))
            .run(benchmark, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    return new Outcome(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }
}
