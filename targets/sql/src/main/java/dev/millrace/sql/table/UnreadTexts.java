package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the texts that a stored row lists in {@code _mismatches}, although its columns {@linkplain
 * TextValues read} them. Versions before 2.0 wrote such rows. In SQLite, a text can also have
 * needed a wider column. Not thread-safe.
 */
public final class UnreadTexts {
  private final Namespace namespace;
  private final DocumentCells documents;
  private final List<FieldColumn> columns;
  private final Map<String, FieldColumn> byField = new HashMap<>();
  private final FieldValues values;

  /**
   * @param columns all columns for fields that the table has
   */
  public UnreadTexts(
      Namespace namespace,
      DocumentCells documents,
      ColumnStorage storage,
      List<FieldColumn> columns) {
    this.namespace = namespace;
    this.documents = documents;
    this.columns = columns;
    this.values = new FieldValues(storage, columns);
    columns.forEach(it -> byField.put(it.field(), it));
  }

  /** Whether a row that lists these fields can have such a text. */
  public boolean mayBeAmong(List<String> listed) {
    return listed.stream().map(byField::get).anyMatch(it -> it != null && TextValues.areReadBy(it));
  }

  /**
   * Returns the values that the row lacks, as their columns store them.
   *
   * @param cells the values in the row's stored document
   */
  public Map<FieldColumn, Object> in(List<Cell> cells, List<String> listed) {
    Map<FieldColumn, Object> found = new LinkedHashMap<>();
    if (!mayBeAmong(listed)) {
      return found;
    }
    // Convert the whole row, because a value can also be missing for lack of room.
    List<Cell> typed = new ArrayList<>();
    Set<String> texts = new HashSet<>();

    for (Cell cell : cells) {
      FieldColumn column = byField.get(cell.field());
      if (column == null) {
        continue;
      }
      if (TextValues.areReadBy(column) && listed.contains(cell.field()) && documents.isText(cell)) {
        texts.add(cell.field());
        typed.add(cell);
      } else {
        typed.add(documents.typed(namespace, cell, column.type()));
      }
    }
    @Nullable Object[] stored = values.of(typed).stored();
    for (int i = 0; i < stored.length; i++) {
      FieldColumn column = columns.get(i);
      Object value = stored[i];
      if (value != null && texts.contains(column.field())) {
        found.put(column, value);
      }
    }
    return found;
  }

  /**
   * Returns a row as it would be with these values.
   *
   * @param unread receives their fields
   */
  public FieldValues.Fitted completed(
      FieldValues.Fitted row, List<Cell> cells, List<String> unread) {
    List<String> listed = new ArrayList<>(FieldValues.fieldNamesIfValid(row.mismatches()));
    @Nullable Object[] stored = row.stored().clone();
    int before = listed.size();
    in(cells, listed)
        .forEach((column, value) -> {
          int index = columns.indexOf(column);
          // A value that another program has written there must count as a difference.
          if (stored[index] == null) {
            stored[index] = value;
            listed.remove(column.field());
            unread.add(column.field());
          }
        });
    return listed.size() == before
        ? row
        : new FieldValues.Fitted(stored, listed.isEmpty() ? null : FieldValues.array(listed));
  }
}
