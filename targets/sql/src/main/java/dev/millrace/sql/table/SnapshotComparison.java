package dev.millrace.sql.table;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.UnchangedRows;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets a repeated snapshot skip the rows that one table already stores unchanged. */
final class SnapshotComparison {
  private final Connection connection;
  private final String table;
  private final Namespace collection;
  private final UnchangedRows notes;

  /**
   * Whether a repeated snapshot is running; null until that is read. A rollback closes the table,
   * so it is read again.
   */
  private @Nullable Boolean isActive;

  /**
   * @param table the quoted name
   */
  SnapshotComparison(
      Connection connection, String table, Namespace collection, UnchangedRows notes) {
    this.connection = connection;
    this.table = table;
    this.collection = collection;
    this.notes = notes;
  }

  void snapshotBeganOrEnded() {
    isActive = null;
  }

  /**
   * Returns the rows that must be written, and records the others as unchanged, so that they are
   * not deleted as outdated at the end of the snapshot.
   */
  Map<String, Row> withoutUnchanged(Map<String, Row> rows, RowWriter writer) throws SQLException {
    if (Boolean.FALSE.equals(isActive)) {
      return rows;
    }
    List<String> read =
        rows.entrySet().stream()
            .filter(it -> RowVersion.isOfSnapshot(it.getValue().version()))
            .map(Map.Entry::getKey)
            .toList();
    Map<String, Row.Put> expected =
        read.isEmpty() || !isActive() ? Map.of() : withStoredVersions(rows, read);
    if (expected.isEmpty()) {
      return rows;
    }
    Set<String> unchanged = writer.unchanged(expected);
    Map<String, Row> changed = new LinkedHashMap<>();
    Map<String, List<String>> unchangedByVersion = new HashMap<>();
    rows.forEach((id, row) -> {
      if (row instanceof Row.Put put && unchanged.contains(id)) {
        unchangedByVersion.computeIfAbsent(put.version(), any -> new ArrayList<>()).add(id);
        // Convert the skipped row anyway, to count its values that do not fit their columns.
        writer.values().of(put.fields().cells());
      } else {
        changed.put(id, row);
      }
    });
    for (Map.Entry<String, List<String>> each : unchangedByVersion.entrySet()) {
      notes.add(collection, each.getKey(), each.getValue());
    }
    return changed;
  }

  private boolean isActive() throws SQLException {
    if (isActive == null) {
      isActive = notes.isSweepDue(collection);
    }
    return isActive;
  }

  /**
   * Returns the rows with their stored versions, so that an unchanged row equals the stored one.
   */
  private Map<String, Row.Put> withStoredVersions(Map<String, Row> rows, List<String> ids)
      throws SQLException {
    Map<String, Row.Put> expected = new LinkedHashMap<>();
    StatementQueue.RowReader reader =
        stored -> {
          String id = stored.getString(1);
          String version = stored.getString(2);
          if (rows.get(id) instanceof Row.Put put
              && RowVersion.time(version) != ClusterTime.NONE
              && version.length() == put.version().length()) {
            expected.put(id, new Row.Put(version, put.json(), put.fields()));
          }
        };
    ManyIds.select(
        connection, "SELECT id, version FROM " + table + " WHERE id IN", ids, "", reader);
    return expected;
  }
}
