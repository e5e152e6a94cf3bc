package dev.millrace.verify;

/** What has become of a single document. The JSON of {@code verify --id} has these names. */
public enum DocumentState {
  EQUAL,
  /** As {@link Difference#MISSING}. */
  MISSING,
  /** As {@link Difference#DIFFERENT}. */
  DIFFERENT,
  /** As {@link Difference#EXTRA}. */
  EXTRA,
  /** There is a row and no document, and the settings keep such rows. */
  KEPT,
  /** The row differs because the target has rejected the document. */
  DEAD_LETTER,
  /** The document has changed after the resume position. */
  UNDELIVERED,
  /** The row differs, but its whole table is suspended or awaits its snapshot. */
  BEHIND,
  /** A filter or a view leaves the document out, and there is no row. */
  EXCLUDED,
  /** There is neither a document nor a row. */
  ABSENT,
  /** The document could not be compared. */
  UNSETTLED;

  public boolean isDifference() {
    return this == MISSING || this == DIFFERENT || this == EXTRA;
  }

  /** Whether a repair sends the document again. */
  public boolean needsRepair() {
    return isDifference() || this == DEAD_LETTER;
  }

  /** Whether the target is as the settings demand. */
  public boolean isCorrect() {
    return this == EQUAL || this == KEPT || this == EXCLUDED || this == ABSENT;
  }
}
