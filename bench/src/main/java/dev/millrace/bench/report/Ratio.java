package dev.millrace.bench.report;

import java.util.Arrays;

/**
 * The median of the ratios of several rounds.
 *
 * @param range the lowest and the highest ratio; empty for a single round
 */
public record Ratio(double median, String range) {
  static Ratio of(double... ofRounds) {
    double[] sorted = Arrays.stream(ofRounds).sorted().toArray();
    String range =
        sorted.length < 2
            ? ""
            : Report.two(sorted[0]) + "–" + Report.two(sorted[sorted.length - 1]);
    return new Ratio(Results.median(sorted), range);
  }
}
