package dev.millrace.source.mongo.internal.views;

import java.util.List;

/**
 * The strategy by which Millrace updates the target table of a MongoDB view after a change.
 *
 * <p>The <em>rows</em> are the documents that the view returns.
 */
sealed interface Way {
  /**
   * Millrace computes the rows of each root document that a change affects.
   *
   * @param hasOrder whether MongoDB returns the rows of one root document in a fixed order
   */
  record ByRow(boolean hasOrder) implements Way {}

  /**
   * For a view with a {@code $group}: Millrace computes the groups to which a changed root document
   * belonged before and after the change. If a document changes that is joined before the {@code
   * $group}, Millrace reads the whole view.
   */
  record ByGroup(GroupKey key) implements Way {}

  /**
   * For a total or a top list: Millrace keeps a partial result for each range of root ids. MongoDB
   * computes the changed ranges, and merges all partial results.
   *
   * @param inputs those on which the partial results depend. Only later stages read the others.
   * @param otherwise the way without ranges
   */
  record ByRanges(RangeStages stages, List<Input> inputs, Way otherwise) implements Way {}

  /**
   * Millrace reads the whole view after changes.
   *
   * @param reason why no cheaper way is possible, as a clause that follows "because" in a message
   * @param isTimed whether Millrace also reads the view periodically, because its rows can change
   *     without a change event
   */
  record Whole(String reason, boolean isTimed) implements Way {}

  /** The name that users see. */
  default String title() {
    return switch (this) {
      case ByRow any -> "by row";
      case ByGroup any -> "by group";
      case ByRanges any -> "by ranges";
      case Whole any -> "whole";
    };
  }

  /** It decides the numbers of rows, which must not depend on whether a start has chosen ranges. */
  default Way withoutRanges() {
    return this instanceof ByRanges it ? it.otherwise() : this;
  }
}
