package dev.millrace.connect.offsets;

import java.util.Map;

/**
 * The name under which a replaced connector keeps its offset. Users change it to start from
 * scratch.
 *
 * @param isDerived whether the user has set no name, so that it comes from MongoDB's address
 */
public record OffsetName(String text, boolean isDerived) {
  public static final String USED = "name_in_use";

  /**
   * Returns the source partition of a mark. Millrace stores that mark when the replaced connector
   * would store its first offset under this name.
   */
  public Map<String, String> usedPartition() {
    return Map.of(USED, text);
  }

  /** All derived names count as one, because a new host in the address must not lose changes. */
  public boolean continues(OffsetName earlier) {
    return text.equals(earlier.text) || (isDerived && earlier.isDerived);
  }
}
