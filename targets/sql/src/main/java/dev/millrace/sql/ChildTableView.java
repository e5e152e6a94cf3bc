package dev.millrace.sql;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.MissingField;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.StoredCells;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.ValuesAsText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Presents the rows of a child table as a field of their documents, so that {@code verify} compares
 * both together.
 *
 * @param path the array that the child table stores
 */
record ChildTableView(
    String path, String table, List<FieldColumn> columns, FieldValues values, Dialect dialect) {
  /** The index of the first field column in a result, after the parent's id and the position. */
  private static final int FIRST_FIELD = 3;

  /**
   * One child row.
   *
   * @param position the array index; text, because SQLite lets a user store any value
   */
  record Element(String position, FieldValues.Fitted cells) {}

  /** Returns a reader for each existing child table that the pipeline updates. */
  static List<ChildTableView> of(
      Connection connection, Dialect dialect, FieldRules rules, String table) throws SQLException {
    List<ChildTableView> all = new ArrayList<>();
    for (String path : rules.childTables()) {
      Optional<RelatedTables.Related> child =
          new RelatedTables(dialect, connection).of(table, path);
      if (child.isPresent()
          && child.get().isCurrent()
          && dialect.metadata().exists(connection, child.get().name())) {
        String name = child.get().name();
        List<FieldColumn> columns = new ColumnCatalog(dialect, connection).presentWithMaps(name);
        all.add(
            new ChildTableView(
                path, name, columns, new FieldValues(dialect.columnValues(), columns), dialect));
      }
    }
    return all;
  }

  /** Whether the other is the same child table, perhaps with more columns. */
  boolean isPartOf(ChildTableView other) {
    return path.equals(other.path)
        && table.equals(other.table)
        && other.columns.containsAll(columns);
  }

  /** The rows of these documents, by their ids, in the array's order. */
  Map<String, List<Element>> read(Connection connection, Collection<String> ids)
      throws SQLException {
    Map<String, List<Element>> rows = new HashMap<>();
    ManyIds.select(
        connection,
        "SELECT %s, %s%s FROM %s WHERE %s IN"
            .formatted(
                ChildTables.PARENT,
                ChildTables.POSITION,
                StoredCells.selected(dialect, Optional.of(columns)),
                dialect.quoted(table),
                ChildTables.PARENT),
        ids,
        "ORDER BY " + ChildTables.POSITION,
        row ->
            rows.computeIfAbsent(row.getString(1), any -> new ArrayList<>())
                .add(
                    new Element(
                        String.valueOf(row.getString(2)),
                        StoredCells.row(dialect, columns, row, FIRST_FIELD))));
    return rows;
  }

  /** Returns the child rows that a document with these elements should have. */
  List<Element> wanted(List<Item> items) {
    return items.stream()
        .filter(item -> item.array().equals(path))
        .map(item -> new Element(String.valueOf(item.position()), values.of(item.cells())))
        .toList();
  }

  /**
   * Appends child rows to a document as one more field. Its value is an array that alternates
   * between a row's position and an object with that row's columns.
   *
   * @param json a buffer that ends with the document
   */
  void show(List<Element> rows, JsonBuffer json) {
    FieldValues.reopen(json, "$rows of " + path).ascii('[');
    String separator = "";
    for (Element row : rows) {
      json.ascii(separator).quoted(row.position()).ascii(", ");
      values.object(row.cells(), json);
      separator = ", ";
    }
    json.ascii("]}");
  }

  /** See {@link ValuesAsText}. */
  List<String> valuesAsText(List<Item> items, FieldRules rules) {
    return items.stream()
        .filter(item -> item.array().equals(path()))
        .flatMap(item -> ValuesAsText.paths(values, item.cells(), rules, path() + ".").stream())
        .toList();
  }

  /**
   * @param rows the result of {@link #wanted} for these items
   */
  List<MissingField> roundedNumbers(List<Item> items, List<Element> rows) {
    List<Item> own = items.stream().filter(item -> item.array().equals(path)).toList();
    List<MissingField> rounded = new ArrayList<>();
    for (int i = 0; i < own.size(); i++) {
      rounded.addAll(
          RoundedNumbers.in(columns, rows.get(i).cells(), own.get(i).cells(), path + "."));
    }
    return rounded;
  }
}
