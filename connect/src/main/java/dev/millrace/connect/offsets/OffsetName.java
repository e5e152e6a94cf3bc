package dev.millrace.connect.offsets;

/**
 * The name under which a replaced connector keeps its offset. Users change it to start from
 * scratch.
 *
 * @param isDerived whether the user has set no name, so that it comes from MongoDB's address
 */
public record OffsetName(String text, boolean isDerived) {
  /** All derived names count as one, because a new host in the address must not lose changes. */
  public boolean continues(OffsetName earlier) {
    return text.equals(earlier.text) || (isDerived && earlier.isDerived);
  }
}
