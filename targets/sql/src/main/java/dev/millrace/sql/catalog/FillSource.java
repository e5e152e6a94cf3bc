package dev.millrace.sql.catalog;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.DocumentParts;
import dev.millrace.sql.table.RowSizes;
import dev.millrace.sql.table.StoredCells;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of stored rows from their documents, so that their columns can be filled. It
 * serves a collection's table, a child table and a history. Works inside the open transaction.
 */
public final class FillSource {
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
  private final boolean hasRest;

  /** The SQL that selects a row's document. */
  private String selected = DOCUMENT;

  /**
   * One row of the table.
   *
   * @param cells the values in its document, or in its element of an array
   * @param mismatches the fields that it lists in {@code _mismatches}
   * @param hasEnded whether it is a soft-deleted row, or a past state in a history
   * @param condition the SQL condition that selects it, with the parameters {@code key}
   */
  public record StoredRow(
      List<Cell> cells,
      List<String> mismatches,
      boolean hasEnded,
      String condition,
      List<Object> key) {}

  /** Collects the updates of rows. */
  public interface Updates {
    void add(StoredRow row);

    /** Writes and forgets the updates so far. */
    void send() throws SQLException;
  }

  FillSource(CatalogParts parts, TableOwner owner, DocumentCells documents) {
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.owner = owner;
    this.documents = documents;
    ColumnOptions options = parts.config().columns();
    this.hasRest =
        options.storesRest()
            && !owner.isHistory()
            && !options.rules().of(owner.namespace()).history();
  }

  /** Returns a source that may leave out all other fields, which is faster. Not for a history. */
  public static FillSource ofField(
      CatalogParts parts, TableOwner owner, DocumentCells documents, String path)
      throws SQLException {
    FillSource source = new FillSource(parts, owner, documents);
    Optional<OptionalColumns> columns =
        parts.dialect().metadata().optionalColumns(parts.connection(), owner.parent());
    // In the rest of a document, an added null would hide the value of the field's column.
    if (!source.hasRest && columns.isPresent()) {
      source.selected =
          parts.dialect().retyping().documentWith(FieldRules.steps(path).getFirst(), columns.get());
    }
    return source;
  }

  /** Whether the documents lack the values that the columns of their table have. */
  boolean hasRest() {
    return hasRest;
  }

  /**
   * Passes on the rows of as many of the first ids as fit the size limit, at least one, and returns
   * these ids.
   */
  public List<String> read(List<String> ids, Updates updates) throws SQLException {
    String source = owner.isChildTable() ? owner.parent() : owner.table();
    if (!dialect.metadata().exists(connection, source)) {
      return ids;
    }
    List<FieldColumn> withOnlyCopies =
        hasRest ? new ColumnCatalog(dialect, connection).present(source) : List.of();
    RowSizes measured = new RowSizes(connection, dialect, ids);
    measured.add(source, "id", selected, withOnlyCopies);
    Map<String, Long> sizes = measured.bytes();
    long bytes = sizes.getOrDefault(ids.getFirst(), 0L);
    int count = 1;
    while (count < ids.size() && bytes + sizes.getOrDefault(ids.get(count), 0L) <= MAX_BYTES) {
      bytes += sizes.getOrDefault(ids.get(count++), 0L);
    }
    List<String> first = ids.subList(0, count);
    readFrom(source, withOnlyCopies, first, bytes > MAX_BYTES, updates);
    return first;
  }

  private void readFrom(
      String source,
      List<FieldColumn> withOnlyCopies,
      List<String> ids,
      boolean isLarge,
      Updates updates)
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
                selected,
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
          if (owner.isChildTable()) {
            addElements(id, json, elementMismatches, updates);
          } else {
            updates.add(rowOf(id, json, row.getString(3), row.getString(4)));
          }
          bytes += json.length();
          if (bytes > MAX_BYTES) {
            updates.send();
            bytes = 0;
          }
        }
      }
    }
    updates.send();
  }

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

  private void addElements(
      String id, String json, Map<List<Object>, String> mismatches, Updates updates) {
    for (Item item : documents.read(owner.namespace(), id, json).items()) {
      if (owner.prefix().equals(item.array() + ".")) {
        List<Object> key = List.of(id, item.position());
        updates.add(
            new StoredRow(
                item.cells(),
                FieldValues.fieldNamesIfValid(mismatches.get(key)),
                false,
                "parent_id = ? AND position = ?",
                key));
      }
    }
  }

  /**
   * @param end when the row was deleted or, in a history, replaced
   */
  private StoredRow rowOf(
      String id, String json, @Nullable String mismatches, @Nullable String end) {
    List<Cell> cells = documents.read(owner.namespace(), id, json).cells();
    List<String> listed = FieldValues.fieldNamesIfValid(mismatches);
    if (!owner.isHistory()) {
      return new StoredRow(cells, listed, end != null, "id = ?", List.of(id));
    }
    if (end == null) {
      return new StoredRow(cells, listed, false, "id = ? AND valid_to IS NULL", List.of(id));
    }
    // Match the document too: a history has no key, and several states can end in one second.
    return new StoredRow(
        cells,
        listed,
        true,
        "id = ? AND valid_to = %s AND %s = ?"
            .formatted(dialect.dml().timestampParameter(), DOCUMENT),
        List.of(id, end, json));
  }
}
