package dev.millrace.sql;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.table.UnreadTexts;
import dev.millrace.table.Cell;
import dev.millrace.table.Item;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Shows {@code verify} the rows of one collection as if their columns had their {@link
 * UnreadTexts}. A row says itself that it lacks these values, so they count as missing values, and
 * not as differences. Not thread-safe.
 */
final class UnreadTextView {
  private final Dialect dialect;
  private final Namespace namespace;
  private final DocumentCells documents;
  private final UnreadTexts ofTable;
  private final Map<String, UnreadTexts> ofChildren = new HashMap<>();

  /** The values that the shown rows lack, by their keys. */
  private final Map<String, List<MissingField>> missing = new HashMap<>();

  UnreadTextView(
      Dialect dialect, Namespace namespace, DocumentCells documents, List<FieldColumn> columns) {
    this.dialect = dialect;
    this.namespace = namespace;
    this.documents = documents;
    this.ofTable = new UnreadTexts(namespace, documents, dialect.columnValues(), columns);
  }

  /** Returns a document's row with its unread texts. */
  FieldValues.Fitted row(String key, byte[] document, FieldValues.Fitted row) {
    return mayLack(ofTable, row)
        ? completed(key, "", ofTable, row, read(key, document).cells())
        : row;
  }

  /** Returns a document's rows in a child table with their unread texts. */
  List<ChildTableView.Element> elements(
      String key, byte[] document, ChildTableView child, List<ChildTableView.Element> rows) {
    UnreadTexts texts =
        ofChildren.computeIfAbsent(
            child.path(),
            any -> new UnreadTexts(namespace, documents, dialect.columnValues(), child.columns()));
    if (rows.stream().noneMatch(it -> mayLack(texts, it.cells()))) {
      return rows;
    }
    Map<String, List<Cell>> cells = new HashMap<>();
    for (Item item : read(key, document).items()) {
      if (item.array().equals(child.path())) {
        cells.put(String.valueOf(item.position()), item.cells());
      }
    }
    return rows.stream()
        .map(it ->
            new ChildTableView.Element(
                it.position(),
                completed(
                    key,
                    child.path() + ".",
                    texts,
                    it.cells(),
                    cells.getOrDefault(it.position(), List.of()))))
        .toList();
  }

  private static boolean mayLack(UnreadTexts texts, FieldValues.Fitted row) {
    return row.mismatches() != null
        && texts.mayBeAmong(FieldValues.fieldNamesIfValid(row.mismatches()));
  }

  private RowFields read(String key, byte[] document) {
    return documents.read(namespace, key, new String(document, StandardCharsets.UTF_8));
  }

  private FieldValues.Fitted completed(
      String key, String prefix, UnreadTexts texts, FieldValues.Fitted row, List<Cell> cells) {
    List<String> unread = new ArrayList<>();
    FieldValues.Fitted completed = texts.completed(row, cells, unread);
    for (String field : unread) {
      missing.computeIfAbsent(key, any -> new ArrayList<>()).add(MissingField.of(prefix + field));
    }
    return completed;
  }

  boolean hasMissingValues() {
    return !missing.isEmpty();
  }

  /** Returns the values that the rows of this document lacked when they were shown. */
  List<MissingField> missingValues(String key) {
    return missing.getOrDefault(key, List.of());
  }

  /** Forgets the rows that were shown. */
  void clear() {
    missing.clear();
  }
}
