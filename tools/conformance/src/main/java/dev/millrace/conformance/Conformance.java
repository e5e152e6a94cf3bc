package dev.millrace.conformance;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests whether retryable writes of the MongoDB Java driver are applied exactly once despite
 * failures.
 */
public final class Conformance {
  private Conformance() {}

  /** The format of the report. */
  public enum Format {
    /** A line for each test, and a summary as the last one. */
    TEXT,
    /** XML as JUnit writes it, at the end. */
    JUNIT
  }

  /**
   * @param folders with test files; if empty, the bundled files and the prose tests run
   * @param only selects tests by {@code FILE: DESCRIPTION}
   * @param anyway whether to run although the deployment has other databases
   */
  public record Options(
      List<Path> folders, Predicate<String> only, boolean anyway, Format format) {}

  /**
   * Runs tests against a deployment.
   *
   * @return whether none failed
   * @throws MillraceException when the deployment must not be used or cannot be reached, and when
   *     no test was run: {@code MR-CONFORMANCE-…}
   */
  public static boolean run(String uri, Options options, PrintStream out) {
    List<Trial> trials =
        (options.folders().isEmpty()
                ? Stream.concat(TestFiles.bundled().stream(), ProseTests.all().stream())
                : options.folders().stream().flatMap(folder -> TestFiles.in(folder).stream()))
            .filter(trial -> options.only().test(trial.group() + ": " + trial.name()))
            .toList();
    List<Result> results = new ArrayList<>();
    try (Deployment deployment = Deployment.open(uri, options.anyway())) {
      Report report = Report.of(options.format(), out);
      report.begin(deployment.description(), trials.size());
      for (Trial trial : trials) {
        Result result = Result.of(trial, deployment);
        results.add(result);
        report.add(result);
      }
      report.end(results);
    }
    if (results.stream().allMatch(result -> result.verdict() instanceof Verdict.Skipped)) {
      throw Failure.fatal(
          "MR-CONFORMANCE-NOTHING",
          trials.isEmpty()
              ? "no test ran: the folders have no tests, or none matches --only"
              : "no test ran: this deployment does not meet the requirements of any test");
    }
    return results.stream().noneMatch(result -> result.verdict() instanceof Verdict.Failed);
  }

  /** The verdict and duration of one test. */
  record Result(Trial trial, Verdict verdict, long nanos) {
    static Result of(Trial trial, Deployment deployment) {
      long begun = System.nanoTime();
      Verdict verdict;
      try {
        verdict =
            trial
                .requirements()
                .unmet(deployment.traits())
                .<Verdict>map(lacking -> new Verdict.Skipped("needs " + lacking))
                .orElseGet(() -> trial.body().apply(deployment));
      } catch (RuntimeException e) {
        verdict = new Verdict.Failed(String.valueOf(e.getMessage()), List.of());
      }
      return new Result(trial, verdict, System.nanoTime() - begun);
    }
  }
}
