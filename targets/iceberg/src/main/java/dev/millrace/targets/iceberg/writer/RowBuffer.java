package dev.millrace.targets.iceberg.writer;

import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last state of each changed document of one table, until it is written to a file or committed.
 */
final class RowBuffer {
  private final boolean softDeletes;
  private Map<String, Row.Put> rows = new LinkedHashMap<>();

  /** The version of each delete that no later row has undone, by id. */
  private Map<String, String> deletes = new HashMap<>();

  /** Older than the rows in memory. */
  private SpilledRows spilled = new SpilledRows();

  private long rowBytes;
  private long spilledBytes;

  RowBuffer(boolean softDeletes) {
    this.softDeletes = softDeletes;
  }

  void put(String id, Row.Put row) {
    rowBytes += bytes(row) - bytes(rows.put(id, row));
    deletes.remove(id);
  }

  void delete(String id, String version) {
    if (!softDeletes) {
      rowBytes -= bytes(rows.remove(id));
    }
    deletes.put(id, version);
  }

  private static long bytes(Row.@Nullable Put row) {
    return row == null ? 0 : TableStep.ROW_BYTES + row.json().length + row.fields().bytes();
  }

  /** About how much memory the rows take. */
  long rowBytes() {
    return rowBytes;
  }

  /** About how much memory {@link #takeRows} needs. */
  long totalBytes() {
    return rowBytes + spilledBytes;
  }

  /** Moves the rows from memory to the file. Returns false if that cannot take them. */
  boolean spillTo(SpillFile file) {
    boolean moved = spilled.add(file, rows);
    if (moved) {
      spilledBytes += rowBytes;
      rows = new LinkedHashMap<>();
      rowBytes = 0;
    }
    return moved;
  }

  /** Whether {@link #spillTo} is cheap even for a single row. */
  boolean isSpilling() {
    return spilled.hasWriteBuffer();
  }

  Map<String, Row.Put> takeRows() {
    Map<String, Row.Put> taken = spilled.isEmpty() ? rows : withSpilledRows();
    discardRows();
    return taken;
  }

  private Map<String, Row.Put> withSpilledRows() {
    Map<String, Row.Put> all = new LinkedHashMap<>();
    spilled.forEach(all::put);
    if (!softDeletes) {
      all.keySet().removeIf(deletes::containsKey);
    }
    all.putAll(rows);
    return all;
  }

  void discardRows() {
    rows = new LinkedHashMap<>();
    spilled = new SpilledRows();
    rowBytes = 0;
    spilledBytes = 0;
  }

  Map<String, String> takeDeletes() {
    Map<String, String> taken = deletes;
    deletes = new HashMap<>();
    return taken;
  }
}
