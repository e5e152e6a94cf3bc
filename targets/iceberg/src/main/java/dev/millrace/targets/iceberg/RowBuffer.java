package dev.millrace.targets.iceberg;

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

  private long rowBytes;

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

  Map<String, Row.Put> takeRows() {
    Map<String, Row.Put> taken = rows;
    rows = new LinkedHashMap<>();
    rowBytes = 0;
    return taken;
  }

  Map<String, String> takeDeletes() {
    Map<String, String> taken = deletes;
    deletes = new HashMap<>();
    return taken;
  }
}
