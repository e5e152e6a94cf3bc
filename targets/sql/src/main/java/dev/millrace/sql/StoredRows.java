package dev.millrace.sql;

import dev.millrace.json.JsonBuffer;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.DocumentParts;
import dev.millrace.sql.table.RowSizes;
import dev.millrace.sql.table.StoredCells;
import dev.millrace.table.RowBatches;
import dev.millrace.table.TableView.Shown;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the rows of given keys, and converts each to the JSON that {@code verify} compares. Not
 * thread-safe.
 */
final class StoredRows {
  /** The number of keys in one query, within every database's limit for parameters. */
  private static final int KEYS_AT_ONCE = 500;

  /** {@link #KEYS_AT_ONCE} rows of this size are one batch of {@link RowBatches}. */
  private static final long SMALL_ROW_BYTES = 8 << 10;

  private static final String DOCUMENT = "CAST(document AS TEXT)";

  /** The index of the first field column in a result, after id, document and version. */
  private static final int FIRST_FIELD = 4;

  private final Dialect dialect;
  private final JsonBuffer rowJson = new JsonBuffer();

  /**
   * The tables in which most of the last measured rows were large. A query for small rows would be
   * wasted there.
   */
  private final Set<String> withLargeRows = new HashSet<>();

  StoredRows(Dialect dialect) {
    this.dialect = dialect;
  }

  void show(Connection connection, ViewedTable table, List<String> keys, Shown shown)
      throws SQLException {
    table.texts().clear();
    for (int at = 0; at < keys.size(); at += KEYS_AT_ONCE) {
      showSome(
          connection, table, keys.subList(at, Math.min(keys.size(), at + KEYS_AT_ONCE)), shown);
    }
  }

  /**
   * One query returns the small rows. The others are measured, and then read in batches that fit
   * into memory.
   */
  private void showSome(Connection connection, ViewedTable table, List<String> keys, Shown shown)
      throws SQLException {
    Set<String> unread = new LinkedHashSet<>(keys);
    if (table.children().isEmpty()
        && table.columns().hasUniqueId()
        && !withLargeRows.contains(table.name())) {
      Map<String, Long> limits = new LinkedHashMap<>();
      keys.forEach(it -> limits.put(it, SMALL_ROW_BYTES));
      RowBatches.read(
          table.name(),
          limits,
          batch -> unread.removeAll(rows(connection, table, batch, /* onlySmall= */ true, shown)));
    }
    if (unread.isEmpty()) {
      return;
    }
    Map<String, Long> sizes = sizes(connection, table, List.copyOf(unread));
    if (sizes.values().stream().filter(it -> it > SMALL_ROW_BYTES).count() > keys.size() / 2) {
      withLargeRows.add(table.name());
    } else {
      withLargeRows.remove(table.name());
    }
    RowBatches.read(
        table.name(),
        sizes,
        batch -> rows(connection, table, batch, /* onlySmall= */ false, shown));
  }

  private Map<String, Long> sizes(Connection connection, ViewedTable table, List<String> keys)
      throws SQLException {
    RowSizes sizes = new RowSizes(connection, dialect, keys);
    sizes.add(table.name(), "id", DOCUMENT, table.fields().orElse(List.of()));
    for (ChildTableView child : table.children()) {
      sizes.add(child.table(), ChildTables.PARENT, ChildTables.PARENT, child.columns());
    }
    return sizes.bytes();
  }

  /** Returns the keys of the rows that it has shown. */
  private Set<String> rows(
      Connection connection, ViewedTable table, List<String> keys, boolean onlySmall, Shown shown)
      throws SQLException {
    Optional<List<FieldColumn>> read = columnsToRead(connection, table);
    DocumentParts parts = new DocumentParts(dialect, read.orElse(List.of()));
    // Read the document as bytes: a String can be twice as large, and would only be parsed.
    List<String> own =
        List.of("id", DOCUMENT, table.columns().versioned() ? "version" : "CAST(NULL AS TEXT)");
    String from =
        "%s WHERE %s AND id IN (%s)"
            .formatted(
                dialect.quoted(table.name()),
                table.notDeletedCondition(),
                String.join(", ", Collections.nCopies(keys.size(), "?")));
    String sql =
        onlySmall
            ? RowSizes.selectSmall(dialect, own, read, from, keys.size(), SMALL_ROW_BYTES)
            : "SELECT %s%s FROM %s"
                .formatted(String.join(", ", own), StoredCells.selected(dialect, read), from);
    List<Map<String, List<ChildTableView.Element>>> items = new ArrayList<>();
    for (ChildTableView child : table.children()) {
      items.add(child.read(connection, keys));
    }
    Set<String> seen = new HashSet<>();
    Set<String> orphans = new HashSet<>();
    items.forEach(byParent -> orphans.addAll(byParent.keySet()));
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      for (int i = 0; i < keys.size(); i++) {
        select.setString(i + 1, keys.get(i));
      }
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          String id = row.getString(1);
          orphans.remove(id);
          // A second row with the same id must count as a difference.
          byte[] document = seen.add(id) ? row.getBytes(2) : null;
          if (document != null && read.isPresent()) {
            FieldValues.Fitted values = StoredCells.row(dialect, read.get(), row, FIRST_FIELD);
            byte[] whole =
                table.layout().hasRest() ? parts.whole(id, document, values.stored()) : document;
            StoredCells.ignoreDefaults(read.get(), whole, values.stored());
            document = withColumns(whole, table, id, values, items);
          }
          shown.row(id, document, row.getString(3));
        }
      }
    }
    orphans.forEach(shown::orphans);
    return seen;
  }

  /**
   * Returns the compared columns. With {@code document: rest}, those that the table has gained
   * since follow them, because they have parts of the documents.
   */
  private Optional<List<FieldColumn>> columnsToRead(Connection connection, ViewedTable table)
      throws SQLException {
    if (!table.layout().hasRest()) {
      return table.fields();
    }
    List<FieldColumn> present =
        new ColumnCatalog(dialect, connection).presentWithMaps(table.name());
    return table
        .fields()
        .map(it -> Stream.concat(it.stream(), present.stream()).distinct().toList());
  }

  private byte[] withColumns(
      byte[] document,
      ViewedTable table,
      String id,
      FieldValues.Fitted values,
      List<Map<String, List<ChildTableView.Element>>> items) {
    String mismatches = StoredCells.mismatchesOf(table.fields().orElseThrow(), values.mismatches());
    try {
      JsonBuffer json = rowJson.raw(document);
      FieldValues.Fitted row = new FieldValues.Fitted(values.stored(), mismatches);
      table.values().show(table.texts().row(id, document, row), json);
      for (int i = 0; i < items.size(); i++) {
        ChildTableView child = table.children().get(i);
        List<ChildTableView.Element> elements = items.get(i).getOrDefault(id, List.of());
        child.show(table.texts().elements(id, document, child, elements), json);
      }
      return json.toByteArray();
    } finally {
      rowJson.clear();
    }
  }
}
