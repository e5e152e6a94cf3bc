package dev.millrace.views.plan;

import java.util.List;
import java.util.Optional;

/**
 * The strategy by which Millrace updates the target table of a MongoDB view after a change.
 *
 * <p>The <em>rows</em> are the documents that the view returns.
 */
public sealed interface Way {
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
   * For a total or a top list: MongoDB runs the stages on the changed documents alone, and Millrace
   * applies the {@code Differences} to what it remembers.
   *
   * @param topGroups the top list with which the stages after a grouping begin
   * @param key empty if no query finds the documents of one group
   * @param inputs those of {@link DividedStages#before}. Only later stages read the others.
   * @param otherwise the way without differences
   */
  record ByDifferences(
      DividedStages stages,
      Optional<DividedStages.TopList> topGroups,
      Optional<GroupKey> key,
      List<Input> inputs,
      Way otherwise)
      implements Way {
    /** Whether a later stage, such as a second {@code $group}, gets every group in each round. */
    public boolean needsAllGroups() {
      return stages instanceof DividedStages.Grouping it
          && topGroups.isEmpty()
          && DividedStages.firstOfSeveral(it.after()) < it.after().size();
    }
  }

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
      case ByDifferences any -> "by differences";
      case Whole any -> "whole";
    };
  }

  /**
   * It decides which row gets which {@code NumberedId}. That must not depend on whether a start
   * uses differences.
   */
  default Way withoutDifferences() {
    return this instanceof ByDifferences it ? it.otherwise() : this;
  }
}
