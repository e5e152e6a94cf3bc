package dev.millrace.source.mongo.internal.views;

/**
 * The strategy by which Millrace updates the target table of a MongoDB view after a change.
 *
 * <p>A <em>root document</em> is a document of the collection on which the view is defined. The
 * <em>rows</em> are the documents that the view returns.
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
   * belonged before and after the change. If a joined document changes, Millrace reads the whole
   * view.
   */
  record ByGroup(GroupKey key) implements Way {}

  /**
   * Millrace reads the whole view after changes.
   *
   * @param reason why no cheaper way is possible, as a clause that follows "because" in a message
   * @param isTimed whether Millrace also reads the view periodically, because its rows can change
   *     without a change event
   */
  record Whole(String reason, boolean isTimed) implements Way {}
}
