package dev.millrace.verify;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.bson.BsonValue;

/**
 * The rows that differed in the first pass, with their {@code _id}s. Limited in size, to fit a
 * small heap. Thread-safe.
 */
final class SuspectedDifferences {
  private static final int MOST = 100_000;
  private static final long MAX_CHARACTERS = 32L << 20;

  private final Map<RowId, BsonValue> found = new LinkedHashMap<>();
  private long characters;

  synchronized void add(RowId row, BsonValue id) {
    if (!isFull() && found.put(row, id) == null) {
      characters += row.key().length();
    }
  }

  /** Whether further rows are ignored. */
  synchronized boolean isFull() {
    return found.size() >= MOST || characters >= MAX_CHARACTERS;
  }

  /** Returns a copy, ordered by collection. */
  synchronized Map<RowId, BsonValue> found() {
    Map<RowId, BsonValue> ordered = new LinkedHashMap<>();
    found.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(RowId::namespace)))
        .forEach(it -> ordered.put(it.getKey(), it.getValue()));
    return ordered;
  }
}
