package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.TextValues;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes values from a row's document when the row is copied to another table. A copy needs this for
 * a field that is converted in one of the tables: its column can lack the value, or have rounded
 * it. A number or time column also lacks the spelling of a text that it has read.
 */
public final class OriginalValues {
  private final Namespace namespace;
  private final Set<String> fields;
  private final DocumentCells documents;
  private final Map<String, ColumnType> ownTypes = new HashMap<>();

  OriginalValues(Namespace namespace, Set<String> fields, TableShape to, DocumentCells documents) {
    this.namespace = namespace;
    this.fields = fields;
    this.documents = documents;
    columns(to)
        .filter(it -> it.userType() == null)
        .forEach(it -> ownTypes.put(it.field(), it.type()));
  }

  /** Returns the fields whose values must come from the documents. */
  static Set<String> fields(TableShape from, TableShape to) {
    Set<String> acceptingText =
        columns(to)
            .filter(it -> it.type().accepts(ColumnType.TEXT))
            .map(FieldColumn::field)
            .collect(Collectors.toSet());
    return Stream.concat(
            Stream.concat(columns(from), columns(to)).filter(FieldColumn::isUsers),
            columns(from)
                .filter(it -> TextValues.areReadBy(it) && acceptingText.contains(it.field())))
        .map(FieldColumn::field)
        .collect(Collectors.toSet());
  }

  private static Stream<FieldColumn> columns(TableShape table) {
    return Stream.concat(table.fields().orElse(List.of()).stream(), table.waiting().stream());
  }

  boolean areNeeded() {
    return !fields.isEmpty();
  }

  /**
   * @param stored the cells from the row's columns
   */
  RowFields complete(String id, byte[] document, RowFields stored) {
    if (fields.isEmpty()) {
      return stored;
    }
    List<Cell> cells = new ArrayList<>(stored.cells());
    // Binary data stays as the column has it, because plain JSON shows it as text.
    cells.removeIf(it ->
        fields.contains(it.field()) && (it.type() != ColumnType.BINARY || it.value() == null));
    Set<String> lacking = new HashSet<>(fields);
    cells.forEach(it -> lacking.remove(it.field()));
    for (Cell cell :
        documents.read(namespace, id, new String(document, StandardCharsets.UTF_8)).cells()) {
      if (lacking.contains(cell.field())) {
        ColumnType type = ownTypes.get(cell.field());
        cells.add(type == null ? cell : documents.typed(namespace, cell, type));
      }
    }
    return new RowFields(cells, stored.items());
  }
}
