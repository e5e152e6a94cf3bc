package dev.millrace.source.internal.views;

import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a running pipeline keeps one view current, for display.
 *
 * @param method {@code by row}, {@code by group}, {@code by differences} or {@code whole}
 * @param description begins with the method, and explains what MongoDB computes for a change
 * @param missingIndexes a message with the remedy for each
 * @param cost empty if the view is scanned
 */
public record ViewState(
    Namespace name,
    String method,
    String description,
    List<String> missingIndexes,
    Optional<Cost> cost) {
  /**
   * MongoDB's work for the changes of a view. Snapshots and comparisons do not count.
   *
   * @param share of the last minute, from 0 to 1
   * @param lastUpdate empty before the first
   */
  public record Cost(double share, Optional<Duration> lastUpdate) {}

  public ViewState with(Optional<Cost> measured) {
    return new ViewState(name, method, description, missingIndexes, measured);
  }

  /**
   * @param reason continues "…, because"
   */
  public ViewState readWhole(String reason) {
    String text =
        "whole, because %s. Millrace returns to reading it %s when it can"
            .formatted(reason, method);
    return new ViewState(name, "whole", text, missingIndexes, cost);
  }

  /** As {@link #readWhole}, for a view that does not return to its method. */
  public ViewState readWholeForGood(String reason) {
    String text = "whole, because %s. Millrace no longer reads it %s".formatted(reason, method);
    return new ViewState(name, "whole", text, missingIndexes, cost);
  }
}
