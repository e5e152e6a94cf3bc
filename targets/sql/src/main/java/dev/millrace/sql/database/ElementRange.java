package dev.millrace.sql.database;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The rows of one document in a child table, from one position up to and including another. */
public record ElementRange(String parent, int first, int last) {
  /** Returns the ranges of all other positions, also of negative ones that a user has written. */
  public static List<ElementRange> except(String parent, BitSet positions) {
    List<ElementRange> ranges = new ArrayList<>();
    int first = Integer.MIN_VALUE;
    for (int kept = positions.nextSetBit(0); kept >= 0; kept = positions.nextSetBit(first)) {
      ranges.add(new ElementRange(parent, first, kept - 1));
      first = positions.nextClearBit(kept);
    }
    ranges.add(new ElementRange(parent, first, Integer.MAX_VALUE));
    return ranges;
  }
}
