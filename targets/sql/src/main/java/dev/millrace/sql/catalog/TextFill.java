package dev.millrace.sql.catalog;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.PrivateColumns;
import dev.millrace.sql.table.UnreadTexts;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TextValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link UnreadTexts} of some rows into their columns, and removes their fields from
 * {@code _mismatches}. Versions, {@code changed_at} and documents stay. Works inside the open
 * transaction.
 */
final class TextFill implements FillSource.Updates {
  private final Dialect dialect;
  private final Connection connection;
  private final String table;
  private final FillSource source;
  private final UnreadTexts texts;
  private final List<FieldColumn> wanted;
  private final Set<FieldColumn> filled = new LinkedHashSet<>();

  /** The parameters of the updates that are not sent yet, by their statement. */
  private final Map<String, List<@Nullable Object[]>> updates = new HashMap<>();

  TextFill(CatalogParts parts, TableOwner owner, DocumentCells documents) throws SQLException {
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.table = owner.table();
    this.source = new FillSource(parts, owner, documents);
    ColumnCatalog catalog = new ColumnCatalog(dialect, connection);
    List<FieldColumn> columns = catalog.presentWithMaps(table);
    this.texts =
        new UnreadTexts(
            owner.namespace(),
            documents,
            dialect.columnValues().storageOf(connection, table),
            columns);
    this.wanted = new ArrayList<>(columns.stream().filter(TextValues::areReadBy).toList());
    // The documents of older rows can have the clear value of a field that is private now.
    PrivateColumns hidden =
        new PrivateColumns(
            dialect,
            connection,
            parts.config().columns().declared().privatePaths(owner.namespace()));
    wanted.removeIf(it -> hidden.isPrivate(owner.prefix(), it));
    if (owner.isHistory()) {
      // A history copies what a user's type has made of a text, and that can be nothing.
      for (FieldColumn original : catalog.present(owner.parent())) {
        wanted.removeIf(it -> original.userType() != null && it.field().equals(original.field()));
      }
    }
  }

  boolean hasColumns() {
    return !wanted.isEmpty();
  }

  /** Whether a row that lists these fields can get a value. */
  boolean mayFill(List<String> listed) {
    return wanted.stream().anyMatch(it -> listed.contains(it.field()));
  }

  /** Fills as many of the first ids as fit the size limit, at least one, and returns them. */
  List<String> fill(List<String> ids) throws SQLException {
    return source.read(ids, this);
  }

  /** The columns that have got values. */
  Set<FieldColumn> filled() {
    return filled;
  }

  @Override
  public void add(FillSource.StoredRow row) {
    Map<FieldColumn, Object> values = texts.in(row.cells(), row.mismatches());
    values.keySet().retainAll(wanted);
    if (values.isEmpty()) {
      return;
    }
    filled.addAll(values.keySet());
    List<String> left = new ArrayList<>(row.mismatches());
    StringBuilder assignments = new StringBuilder();
    for (FieldColumn column : values.keySet()) {
      left.remove(column.field());
      assignments.append(
          "%s = %s, "
              .formatted(
                  dialect.quotedColumn(column.name()), dialect.columnValues().parameter(column)));
    }
    List<@Nullable Object> parameters = new ArrayList<>(values.values());
    if (!left.isEmpty()) {
      parameters.add(FieldValues.array(left));
    }
    parameters.addAll(row.key());
    String sql =
        "UPDATE %s SET %s_mismatches = %s WHERE %s"
            .formatted(
                dialect.quoted(table),
                assignments,
                left.isEmpty() ? "NULL" : dialect.columnValues().mismatchesParameter(),
                row.condition());
    updates.computeIfAbsent(sql, any -> new ArrayList<>()).add(parameters.toArray());
  }

  /** A row whose update a trigger skips still lists its missing values, so that is no error. */
  @Override
  public void send() throws SQLException {
    for (Map.Entry<String, List<@Nullable Object[]>> each : updates.entrySet()) {
      try (PreparedStatement update = connection.prepareStatement(each.getKey())) {
        for (@Nullable Object[] parameters : each.getValue()) {
          Queries.bind(update, 1, parameters);
          update.addBatch();
        }
        update.executeBatch();
      }
    }
    updates.clear();
  }
}
