package dev.millrace.targets.iceberg.table;

import dev.millrace.json.JsonMode;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;

/**
 * Finds the texts that a row lists in {@code _mismatches}, although its columns {@linkplain
 * TextValues read} them. Versions before 2.0 wrote such rows. Not thread-safe.
 */
public final class UnreadTexts {
  private final RowFormat format;
  private final StoredDocument document;
  private final Map<String, FieldColumn> columns = new HashMap<>();

  public UnreadTexts(RowFormat format, JsonMode json) {
    this.format = format;
    this.document = new StoredDocument(json);
    format.columns().stream()
        .filter(format::exists)
        .map(format::describe)
        .filter(TextValues::areReadBy)
        .forEach(it -> columns.put(it.field(), it));
  }

  /** Returns the values that the row lacks, as their columns store them. */
  private Map<FieldColumn, Object> in(Record row) {
    List<String> fields = Mismatches.of(row).stream().filter(columns::containsKey).toList();
    Map<FieldColumn, Object> values = new LinkedHashMap<>();
    if (!fields.isEmpty()) {
      document.read(row, fields);
    }
    for (String field : fields) {
      FieldColumn column = Objects.requireNonNull(columns.get(field));
      // Unlike TIMESTAMP, this leaves a text that looks like a date as it is.
      document
          .cell(field, ColumnType.NUMBER)
          .map(it -> TextValues.read(it, column.type()))
          .map(it -> IcebergValues.stored(format.schema().findType(column.name()), it))
          .ifPresent(it -> values.put(column, it));
    }
    return values;
  }

  /** Puts these values into a row that was read, and returns their fields. */
  public List<String> complete(Record row) {
    List<String> unread = new ArrayList<>();
    in(row)
        .forEach((column, value) -> {
          // A value that another program has written there must count as a difference.
          if (row.getField(column.name()) == null) {
            row.setField(column.name(), value);
            unread.add(column.field());
          }
        });
    if (!unread.isEmpty()) {
      List<String> left = Mismatches.of(row).stream().filter(it -> !unread.contains(it)).toList();
      row.setField(TableShape.MISMATCHES, left.isEmpty() ? null : FieldValues.array(left));
    }
    return unread;
  }

  /**
   * Returns those of these fields that have such a text in a row of the table.
   *
   * @param listed the fields that rows list
   */
  Set<String> fieldsIn(Table table, Set<String> listed) {
    Set<String> open = new HashSet<>(listed);
    open.retainAll(columns.keySet());
    Set<String> found = new HashSet<>();
    for (FileScanTask task : Snapshots.files(table).values()) {
      if (found.containsAll(open)) {
        break;
      }
      ParquetFiles.readLive(
          table,
          task,
          table.schema().select(RowFormat.DOCUMENT, TableShape.MISMATCHES),
          row -> in(row).keySet().forEach(it -> found.add(it.field())));
    }
    found.retainAll(open);
    return found;
  }
}
