package dev.millrace.verify;

import java.util.Map;
import java.util.Set;

/**
 * The outcome for suspected rows. A row in none of these sets equals its document.
 *
 * @param differing no pending change explains their difference
 * @param unsettled they kept changing, or could not be checked
 * @param undelivered they changed after the position of a pipeline that is not running
 * @param deadLetters the target rejected their documents
 * @param outdated they count as equal, because they have a recent version of their document
 * @param awaited the unsettled rows for which the pipeline still has a change or a snapshot
 */
public record RecheckResult(
    Map<RowId, Differing> differing,
    Set<RowId> unsettled,
    Set<RowId> undelivered,
    Set<RowId> deadLetters,
    Set<RowId> outdated,
    Set<RowId> awaited) {
  /** Whether the row was found to have its document's newest version, if it was checked. */
  public boolean isCurrent(RowId row) {
    return isEqual(row) && !outdated.contains(row);
  }

  /** Whether the row was found to equal its document, if it was checked. */
  public boolean isEqual(RowId row) {
    return !differing.containsKey(row)
        && !unsettled.contains(row)
        && !undelivered.contains(row)
        && !deadLetters.contains(row);
  }
}
