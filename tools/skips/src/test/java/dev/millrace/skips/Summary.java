package dev.millrace.skips;

import java.util.Map;
import java.util.stream.Collectors;

/** The last lines of a build: what it cost, how many tests ran, and how to run the others. */
final class Summary {
  private static final int LISTED_CLASSES = 10;

  /** Two slow cores give about 110 CPU seconds a minute. A build that exceeds its budget passes. */
  private static final Map<String, String> BUDGETS =
      Map.of(
          "quick", " Its budget is 500, with cached servers and without the checks.",
          "guards", " Its budget is 3,300.",
          "rest", " The budget of one part is 2,200.");

  private static final Map<String, String> OTHER_TESTS =
      Map.of(
          "quick", " For the others, run `bash .ci/run` and `bash .ci/run rest`.",
          "guards", " For the others, run `bash .ci/run rest`.");

  private Summary() {}

  /**
   * @param tier the property {@code test.tier}
   * @param cpuSeconds of the whole build; 0 if the system does not show them
   */
  static String of(BuildResults results, String tier, double cpuSeconds) {
    String counts =
        "%,d tests passed, %,d failed, %,d skipped."
            .formatted(results.passed, results.failures.size(), results.skips.size());
    return (cpuSeconds == 0 ? "" : cost(results, tier, cpuSeconds))
        + results.failures.stream().map(it -> "FAILED " + it + "\n").collect(Collectors.joining())
        + counts
        + OTHER_TESTS.getOrDefault(tier, "");
  }

  private static String cost(BuildResults results, String tier, double cpuSeconds) {
    return "The costliest classes, in CPU seconds with their servers:\n"
        + results.cpuSeconds.entrySet().stream()
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .limit(LISTED_CLASSES)
            .map(it -> "%5.0f  %s\n".formatted(it.getValue(), it.getKey()))
            .collect(Collectors.joining())
        + "The build took %,.0f CPU seconds.%s\n\n"
            .formatted(cpuSeconds, BUDGETS.getOrDefault(tier, ""));
  }
}
