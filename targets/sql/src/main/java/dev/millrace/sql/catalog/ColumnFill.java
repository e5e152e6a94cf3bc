package dev.millrace.sql.catalog;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.DocumentParts;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.PrivateColumns;
import dev.millrace.sql.table.RowSizes;
import dev.millrace.sql.table.StoredCells;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Item;
import dev.millrace.table.RowFields;
import dev.millrace.table.Utf8Text;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fills columns that could be added only after their rows were written (see {@code LateColumns}).
 * The values come from the stored documents. Each statement changes one row, but not its version or
 * {@code changed_at}. Works inside the open transaction.
 */
final class ColumnFill {
  /** Limits the size of the documents that one transaction reads, and of the updates in memory. */
  private static final long MAX_BYTES = 4L << 20;

  /** The driver's fetch size if documents are large. */
  private static final int FEW_ROWS = 4;

  /** The index of the first field column in a result. */
  private static final int FIRST_FIELD = 5;

  private static final String DOCUMENT = "CAST(document AS TEXT)";

  private final Dialect dialect;
  private final Connection connection;
  private final TableOwner owner;
  private final DocumentCells documents;
  private final List<FieldColumn> columns;
  private final Map<String, ColumnType> types = new HashMap<>();
  private final FieldValues values;
  private final Set<String> newlyPrivate;
  private final boolean hasRest;

  /** The parameters of the updates that are not sent yet, grouped by their WHERE clause. */
  private final Map<String, List<@Nullable Object[]>> updates = new HashMap<>();

  ColumnFill(
      CatalogParts parts, TableOwner owner, List<FieldColumn> columns, DocumentCells documents)
      throws SQLException {
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.owner = owner;
    ColumnOptions options = parts.config().columns();
    this.hasRest =
        options.storesRest()
            && !owner.isHistory()
            && !options.rules().of(owner.namespace()).history();
    this.documents = documents;
    this.columns = columns;
    this.values =
        new FieldValues(dialect.columnValues().storageOf(connection, owner.table()), columns);
    this.newlyPrivate =
        new PrivateColumns(
                dialect,
                connection,
                parts.config().columns().declared().privatePaths(owner.namespace()))
            .newlyPrivate(owner.table());
    columns.forEach(it -> types.put(it.field(), it.type()));
  }

  /** Fills as many of the first ids as fit the size limit, at least one, and returns them. */
  List<String> fill(List<String> ids) throws SQLException {
    String source = owner.isChildTable() ? owner.parent() : owner.table();
    if (!dialect.metadata().exists(connection, source)) {
      return ids;
    }
    List<FieldColumn> withOnlyCopies =
        hasRest ? new ColumnCatalog(dialect, connection).present(source) : List.of();
    RowSizes measured = new RowSizes(connection, dialect, ids);
    measured.add(source, "id", DOCUMENT, withOnlyCopies);
    Map<String, Long> sizes = measured.bytes();
    long bytes = sizes.getOrDefault(ids.getFirst(), 0L);
    int count = 1;
    while (count < ids.size() && bytes + sizes.getOrDefault(ids.get(count), 0L) <= MAX_BYTES) {
      bytes += sizes.getOrDefault(ids.get(count++), 0L);
    }
    List<String> first = ids.subList(0, count);
    fillFrom(source, withOnlyCopies, first, bytes > MAX_BYTES);
    if (fillsOnlyCopies() && dialect.metadata().hasColumn(connection, source, "version")) {
      DocumentRewrite.toRest(dialect, connection, source).rows(first);
    }
    return first;
  }

  private boolean fillsOnlyCopies() {
    return hasRest && !owner.isChildTable();
  }

  private void fillFrom(
      String source, List<FieldColumn> withOnlyCopies, List<String> ids, boolean isLarge)
      throws SQLException {
    Map<List<Object>, String> elementMismatches = elementMismatches(ids);
    DocumentParts parts = new DocumentParts(dialect, withOnlyCopies);
    String end =
        owner.isHistory()
            ? "valid_to"
            : dialect.metadata().hasColumn(connection, source, "deleted_at")
                ? "deleted_at"
                : "NULL";
    String sql =
        "SELECT id, %s, %s, CAST(%s AS TEXT)%s FROM %s WHERE document IS NOT NULL AND id IN (%s)"
            .formatted(
                DOCUMENT,
                dialect.columnValues().selectedMismatches(),
                end,
                hasRest ? StoredCells.selected(dialect, Optional.of(withOnlyCopies)) : "",
                dialect.quoted(source),
                String.join(", ", Collections.nCopies(ids.size(), "?")));
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      select.setFetchSize(isLarge ? FEW_ROWS : 0);
      Queries.bind(select, 1, ids.toArray());
      try (ResultSet row = select.executeQuery()) {
        long bytes = 0;
        while (row.next()) {
          String id = row.getString(1);
          String json = row.getString(2);
          if (hasRest) {
            json =
                parts.whole(
                    id, json, StoredCells.row(dialect, withOnlyCopies, row, FIRST_FIELD).stored());
          }
          Source each = new Source(id, json, row.getString(3), row.getString(4));
          update(each, elementMismatches);
          bytes += each.json().length();
          if (bytes > MAX_BYTES) {
            send();
            bytes = 0;
          }
        }
      }
    }
    send();
  }

  /**
   * A stored row whose document supplies the values.
   *
   * @param end when the row was deleted or, in a history, replaced
   */
  private record Source(
      String id, String json, @Nullable String mismatches, @Nullable String end) {}

  /** Reads {@code _mismatches} of child rows, by their parent's id and their position. */
  private Map<List<Object>, String> elementMismatches(List<String> ids) throws SQLException {
    Map<List<Object>, String> found = new HashMap<>();
    if (owner.isChildTable()) {
      ManyIds.select(
          connection,
          "SELECT parent_id, position, %s FROM %s WHERE _mismatches IS NOT NULL AND parent_id IN"
              .formatted(
                  dialect.columnValues().selectedMismatches(), dialect.quoted(owner.table())),
          ids,
          "",
          row -> found.put(List.of(row.getString(1), row.getInt(2)), row.getString(3)));
    }
    return found;
  }

  private void update(Source row, Map<List<Object>, String> elementMismatches) {
    RowFields fields = documents.read(owner.namespace(), row.id(), row.json());
    if (owner.isChildTable()) {
      for (Item item : fields.items()) {
        if (owner.prefix().equals(item.array() + ".")) {
          List<Object> key = List.of(row.id(), item.position());
          set(
              fitting(item.cells(), elementMismatches.get(key)),
              "parent_id = ? AND position = ?",
              key);
        }
      }
      return;
    }
    List<Cell> cells = fitting(fields.cells(), row.mismatches());
    String end = row.end();
    if (!owner.isHistory()) {
      // Leave out the fields that have become private. No snapshot replaces a soft-deleted row, so
      // its document can still have their clear values.
      cells.removeIf(it -> end != null && newlyPrivate.contains(it.field()));
      set(cells, "id = ?", List.of(row.id()));
    } else if (end == null) {
      set(cells, "id = ? AND valid_to IS NULL", List.of(row.id()));
    } else if (!cells.isEmpty()) {
      // Match the document too: a history has no key, and several states can end in one second.
      set(
          cells,
          "id = ? AND valid_to = %s AND %s = ?"
              .formatted(dialect.dml().timestampParameter(), DOCUMENT),
          List.of(row.id(), end, row.json()));
    }
  }

  private List<Cell> fitting(List<Cell> cells, @Nullable String mismatches) {
    List<String> listed = FieldValues.fieldNamesIfValid(mismatches);
    List<Cell> fitting = new ArrayList<>();
    for (Cell cell : cells) {
      ColumnType type = types.get(cell.field());
      if (type != null && !listed.contains(cell.field())) {
        fitting.add(documents.typed(owner.namespace(), cell, type));
      }
    }
    return fitting;
  }

  private void set(List<Cell> cells, String condition, List<Object> key) {
    @Nullable Object[] stored = values.of(cells).stored();
    List<@Nullable Object> parameters = new ArrayList<>();
    for (int i = 0; i < stored.length; i++) {
      boolean isJson = columns.get(i).type() == ColumnType.JSON;
      parameters.add(
          switch (stored[i]) {
            case Utf8Text text -> text.toString();
            case byte[] json when isJson -> new String(json, StandardCharsets.UTF_8);
            case null, default -> stored[i];
          });
    }
    parameters.addAll(key);
    updates.computeIfAbsent(condition, any -> new ArrayList<>()).add(parameters.toArray());
  }

  /** Never replaces the only copy of a value, which a batch has written since the column exists. */
  private String assignment(FieldColumn column) {
    String name = dialect.quotedColumn(column.name());
    String value = dialect.columnValues().parameter(column);
    return name + " = " + (fillsOnlyCopies() ? "coalesce(%s, %s)".formatted(name, value) : value);
  }

  private void send() throws SQLException {
    String assignments = columns.stream().map(this::assignment).collect(Collectors.joining(", "));
    for (Map.Entry<String, List<@Nullable Object[]>> each : updates.entrySet()) {
      dialect.ddl().widenForValues(connection, owner.table(), columns, each.getValue());
      String sql =
          "UPDATE %s SET %s WHERE %s"
              .formatted(dialect.quoted(owner.table()), assignments, each.getKey());
      try (PreparedStatement update = connection.prepareStatement(sql)) {
        for (@Nullable Object[] parameters : each.getValue()) {
          Queries.bind(update, 1, parameters);
          update.addBatch();
        }
        int[] counts = update.executeBatch();
        for (int i = 0; i < counts.length; i++) {
          if (counts[i] == 0) {
            requireNothingToFill(each.getKey(), each.getValue().get(i));
          }
        }
      }
    }
    updates.clear();
  }

  /**
   * Checks an update that has changed no row. That is fine if no row needed filling, but it is an
   * error if a user's trigger has skipped the update.
   */
  private void requireNothingToFill(String condition, @Nullable Object[] parameters)
      throws SQLException {
    String isFilled =
        dialect
            .dml()
            .areSame(
                columns.stream().map(it -> dialect.quotedColumn(it.name())).toList(),
                columns.stream().map(it -> dialect.columnValues().parameter(it)).toList());
    String sql =
        "SELECT 1 FROM %s WHERE NOT %s AND %s"
            .formatted(dialect.quoted(owner.table()), isFilled, condition);
    if (!Queries.rows(connection, sql, row -> row, parameters).isEmpty()) {
      throw dialect.errors().skipped(owner.table(), SkippedWrites.Write.UPDATE);
    }
  }
}
