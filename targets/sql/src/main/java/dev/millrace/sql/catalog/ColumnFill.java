package dev.millrace.sql.catalog;

import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.PrivateColumns;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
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
final class ColumnFill implements FillSource.Updates {
  private final Dialect dialect;
  private final Connection connection;
  private final TableOwner owner;
  private final DocumentCells documents;
  private final List<FieldColumn> columns;
  private final Map<String, ColumnType> types = new HashMap<>();
  private final FieldValues values;
  private final Set<String> newlyPrivate;
  private final FillSource source;

  /** The parameters of the updates that are not sent yet, grouped by their WHERE clause. */
  private final Map<String, List<@Nullable Object[]>> updates = new HashMap<>();

  ColumnFill(
      CatalogParts parts, TableOwner owner, List<FieldColumn> columns, DocumentCells documents)
      throws SQLException {
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.owner = owner;
    this.source = new FillSource(parts, owner, documents);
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
    List<String> first = source.read(ids, this);
    if (fillsOnlyCopies() && dialect.metadata().hasColumn(connection, owner.table(), "version")) {
      DocumentRewrite.toRest(dialect, connection, owner.table()).rows(first);
    }
    return first;
  }

  private boolean fillsOnlyCopies() {
    return source.hasRest() && !owner.isChildTable();
  }

  @Override
  public void add(FillSource.StoredRow row) {
    List<Cell> cells = fitting(row.cells(), row.mismatches());
    if (row.hasEnded() && !owner.isHistory()) {
      // Leave out the fields that have become private. No snapshot replaces a soft-deleted row, so
      // its document can still have their clear values.
      cells.removeIf(it -> newlyPrivate.contains(it.field()));
    }
    if (!(row.hasEnded() && owner.isHistory() && cells.isEmpty())) {
      set(cells, row.condition(), row.key());
    }
  }

  private List<Cell> fitting(List<Cell> cells, List<String> listed) {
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
      parameters.add(ColumnValues.bound(columns.get(i), stored[i]));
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

  @Override
  public void send() throws SQLException {
    String assignments = columns.stream().map(this::assignment).collect(Collectors.joining(", "));
    for (Map.Entry<String, List<@Nullable Object[]>> each : updates.entrySet()) {
      // Ask first, because the update's error would not show that one of its values is the cause.
      Optional<SQLException> rejection =
          dialect.constraints().rejectedValue(connection, columns, each.getValue());
      if (rejection.isPresent()) {
        throw rejection.get();
      }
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
