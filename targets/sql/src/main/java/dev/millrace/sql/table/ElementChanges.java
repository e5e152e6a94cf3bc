package dev.millrace.sql.table;

import dev.millrace.sql.database.ElementRange;
import dev.millrace.sql.database.ElementRow;
import dev.millrace.sql.database.ElementWriter;
import dev.millrace.sql.database.SkippedWrites.Write;
import dev.millrace.table.Item;
import dev.millrace.writer.columns.FieldValues;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Updates a child table to match the arrays of some documents, and writes only rows that differ.
 * All deletes precede the inserts, so an element can move without violating a user's unique index.
 */
final class ElementChanges {
  private static final int ROWS_AT_ONCE = 5_000;

  private final ElementWriter writer;
  private final FieldValues values;
  private final RowCounts counts;

  /** Throws if a trigger has skipped a write, so that documents have too many or too few rows. */
  @FunctionalInterface
  interface RowCounts {
    void require(Write write, Set<String> ids, ToIntFunction<String> expected) throws SQLException;
  }

  @FunctionalInterface
  private interface Chunks {
    void take(List<ElementRow> rows) throws SQLException;
  }

  /**
   * @param values counts the values that do not fit, also those of unchanged rows
   */
  ElementChanges(ElementWriter writer, FieldValues values, RowCounts counts) {
    this.counts = counts;
    this.writer = writer;
    this.values = values;
  }

  /**
   * @param arrays the elements of each document, by its id
   * @param withRows the documents that have rows in the table
   */
  void write(Map<String, List<Item>> arrays, Set<String> withRows) throws SQLException {
    Map<String, List<Item>> stored = new LinkedHashMap<>(arrays);
    stored.keySet().retainAll(withRows);
    Map<String, BitSet> kept = keepOrUpdate(stored);
    BitSet none = new BitSet();
    List<ElementRange> outdated =
        stored.keySet().stream()
            .flatMap(id -> ElementRange.except(id, kept.getOrDefault(id, none)).stream())
            .toList();
    if (!outdated.isEmpty()) {
      writer.delete(outdated);
      counts.require(
          Write.DELETE, stored.keySet(), id -> kept.getOrDefault(id, none).cardinality());
    }
    inChunks(
        arrays,
        values,
        rows -> {
          rows.removeIf(it -> kept.getOrDefault(it.parent(), none).get(it.position()));
          if (!rows.isEmpty()) {
            writer.insert(rows);
          }
        });
    counts.require(Write.INSERT, arrays.keySet(), id -> arrays.getOrDefault(id, List.of()).size());
  }

  /** Returns the positions whose rows stay, because they are unchanged or were updated here. */
  private Map<String, BitSet> keepOrUpdate(Map<String, List<Item>> arrays) throws SQLException {
    Map<String, BitSet> positions = new HashMap<>();
    Function<ElementRow, BitSet> siblings =
        row -> positions.computeIfAbsent(row.parent(), any -> new BitSet());
    inChunks(
        arrays,
        values.uncounted(),
        rows -> {
          writer.unchanged(rows).forEach(it -> siblings.apply(it).set(it.position()));
          rows.removeIf(it -> siblings.apply(it).get(it.position()));
          writer.updateInPlace(rows).forEach(it -> siblings.apply(it).set(it.position()));
        });
    return positions;
  }

  /**
   * Converts the elements in chunks. Each row has a slot for every column, so all rows together can
   * need far more memory than their documents.
   */
  private static void inChunks(Map<String, List<Item>> arrays, FieldValues values, Chunks chunks)
      throws SQLException {
    List<ElementRow> some = new ArrayList<>();
    for (Map.Entry<String, List<Item>> array : arrays.entrySet()) {
      for (Item item : array.getValue()) {
        some.add(new ElementRow(array.getKey(), item.position(), values.of(item.cells())));
        if (some.size() == ROWS_AT_ONCE) {
          chunks.take(some);
          some = new ArrayList<>();
        }
      }
    }
    if (!some.isEmpty()) {
      chunks.take(some);
    }
  }
}
