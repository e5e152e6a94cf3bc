package dev.millrace.verify;

import java.util.LinkedHashMap;
import java.util.Map;
import org.bson.BsonValue;

/**
 * The rows that differed in the first pass, with their {@code _id}s. Limited in size, to fit a
 * small heap.
 */
final class SuspectedDifferences {
  private static final int MOST = 100_000;
  private static final long MOST_CHARACTERS = 32L << 20;

  private final Map<RowId, BsonValue> found = new LinkedHashMap<>();
  private long characters;

  void add(RowId row, BsonValue id) {
    if (!isFull() && found.put(row, id) == null) {
      characters += row.key().length();
    }
  }

  /** Whether further rows are ignored. */
  boolean isFull() {
    return found.size() >= MOST || characters >= MOST_CHARACTERS;
  }

  Map<RowId, BsonValue> found() {
    return found;
  }
}
