package dev.millrace.cli.cutover;

import dev.millrace.progress.Wording;
import dev.millrace.targets.Cutover.Estimate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Estimates how long applications must be stopped for the cut-over, step by step.
 *
 * @param quiet how long the source must be without writes
 * @param review how long one comparison of the definitions took
 * @param documents the dry run's last comparison
 * @param steps the target's estimates
 */
record StopForecast(
    Duration quiet, Duration review, DocumentCheck.Round documents, List<Estimate> steps) {
  /** The time to start the JVM, to connect, and to check the change stream. */
  private static final Duration START = Duration.ofSeconds(2);

  /** About how many times a cut-over reads all definitions. */
  private static final int REVIEWS = 5;

  /**
   * How many changed documents a small server compares per second, including the time to read their
   * events from source and target.
   */
  private static final long CHANGED_PER_SECOND = 5_000;

  private static final int MAX_LINES = 10;

  List<String> lines() {
    List<Estimate> parts = new ArrayList<>(steps);
    parts.add(new Estimate("watching for writes (--quiet-for)", quiet));
    parts.add(
        new Estimate(
            "starting, and checking definitions", START.plus(review.multipliedBy(REVIEWS))));
    parts.add(
        new Estimate(
            documents.hasReadUnchanged()
                ? "comparing whole collections, for the reasons above"
                : "comparing changed documents",
            documents.time()));
    parts.sort(Comparator.comparing(Estimate::time).reversed().thenComparing(Estimate::what));
    if (parts.size() > MAX_LINES) {
      List<Estimate> rest = parts.subList(MAX_LINES - 1, parts.size());
      Estimate together = new Estimate("%,d shorter steps".formatted(rest.size()), sum(rest));
      rest.clear();
      parts.add(together);
    }
    List<String> lines = new ArrayList<>();
    lines.add("Applications would be stopped for about %s:".formatted(text(sum(parts))));
    parts.forEach(it -> lines.add("%12s  %s".formatted(text(it.time()), it.what())));
    if (documents.result().findings().leftOut() > 0) {
      lines.add("This leaves out the collections that could not be compared yet.");
    }
    if (documents.result().stored()) {
      lines.add(describeGrowthPerHour() + " Repeat the dry run just before the stop.");
    }
    return lines;
  }

  private String describeGrowthPerHour() {
    long perHour =
        documents.result().changed()
            * Duration.ofHours(1).toSeconds()
            / Math.max(1, documents.result().age().toSeconds());
    return perHour < CHANGED_PER_SECOND
        ? "Documents that change until then add to this."
        : "At the present rate of writes, each hour until then adds about %s."
            .formatted(Wording.time(perHour / CHANGED_PER_SECOND));
  }

  private static Duration sum(List<Estimate> parts) {
    return parts.stream().map(Estimate::time).reduce(Duration.ZERO, Duration::plus);
  }

  private static String text(Duration time) {
    return time.toSeconds() == 0 ? "< 1 s" : Wording.time(time.plusMillis(500).toSeconds());
  }
}
