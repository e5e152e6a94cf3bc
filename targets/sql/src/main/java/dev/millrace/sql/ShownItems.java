package dev.millrace.sql;

import dev.millrace.json.JsonBuffer;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of a child table as a field of the documents that they belong to, so that both are
 * compared together.
 *
 * @param path of the array
 */
record ShownItems(String path, String table, List<FieldColumn> columns, Dialect dialect) {
  /** Behind the id of the document. */
  private static final int FIRST_FIELD = 2;

  /** Those of a collection's table that exist. */
  static List<ShownItems> of(Connection connection, Dialect dialect, FieldRules rules, String table)
      throws SQLException {
    List<ShownItems> all = new ArrayList<>();
    for (String path : rules.childTables()) {
      Optional<RelatedTables.Related> child =
          new RelatedTables(dialect, connection).of(table, path);
      if (child.isPresent()
          && child.get().isCurrent()
          && dialect.exists(connection, child.get().name())) {
        String name = child.get().name();
        List<FieldColumn> columns = new ColumnCatalog(dialect, connection).presentWithMaps(name);
        all.add(new ShownItems(path, name, columns, dialect));
      }
    }
    return all;
  }

  /** Whether the other is the same child table, perhaps with more columns. */
  boolean isPartOf(ShownItems other) {
    return path.equals(other.path)
        && table.equals(other.table)
        && other.columns.containsAll(columns);
  }

  /** The rows of these documents, by their ids, in the array's order. */
  Map<String, List<FieldValues.Fitted>> read(Connection connection, Collection<String> ids)
      throws SQLException {
    Map<String, List<FieldValues.Fitted>> rows = new HashMap<>();
    ManyIds.select(
        connection,
        "SELECT %s%s FROM %s WHERE %s IN"
            .formatted(
                ChildTables.PARENT,
                StoredCells.selected(dialect, Optional.of(columns)),
                dialect.quoted(table),
                ChildTables.PARENT),
        ids,
        "ORDER BY " + ChildTables.POSITION,
        row ->
            rows.computeIfAbsent(row.getString(1), any -> new ArrayList<>())
                .add(StoredCells.row(dialect, columns, row, FIRST_FIELD)));
    return rows;
  }

  /** What the rows should have. */
  List<FieldValues.Fitted> wanted(List<Item> items) {
    FieldValues values = new FieldValues(dialect.columnValues(), columns);
    return items.stream()
        .filter(item -> item.array().equals(path))
        .map(item -> values.of(item.cells()))
        .toList();
  }

  /**
   * Appends rows to a document as one more field.
   *
   * @param json ends with the document
   */
  void show(List<FieldValues.Fitted> rows, JsonBuffer json) {
    FieldValues values = new FieldValues(dialect.columnValues(), columns);
    FieldValues.reopen(json, "$rows of " + path).ascii('[');
    String separator = "";
    for (FieldValues.Fitted row : rows) {
      json.ascii(separator);
      values.object(row, json);
      separator = ", ";
    }
    json.ascii("]}");
  }
}
