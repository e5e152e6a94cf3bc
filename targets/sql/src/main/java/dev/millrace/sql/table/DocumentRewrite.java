package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.table.RowBatches;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the column {@code document} of a collection's table between its two forms: the
 * <em>whole</em> document, and the {@linkplain DocumentParts rest} (the setting {@code document:
 * rest}).
 *
 * <p>The columns {@code version} and {@code changed_at} are not updated, because the row still
 * represents the same document. Every method works inside the open transaction.
 */
public final class DocumentRewrite {
  private static final int ROWS_AT_ONCE = 500;
  private static final String DOCUMENT = "CAST(document AS TEXT)";

  /** The index of the first field column in a result, after id and document. */
  private static final int FIRST_FIELD = 3;

  private final Dialect dialect;
  private final Connection connection;
  private final String table;
  private final boolean toRest;
  private final List<FieldColumn> columns;
  private final DocumentParts parts;
  private final String documentType;

  private DocumentRewrite(Dialect dialect, Connection connection, String table, boolean toRest)
      throws SQLException {
    this.dialect = dialect;
    this.connection = connection;
    this.table = table;
    this.toRest = toRest;
    Map<String, String> types = dialect.metadata().columnTypes(connection, table);
    this.columns =
        new ColumnCatalog(dialect, connection)
            .of(table).stream()
                .filter(it -> dialect.columnValues().isDeclaredAs(it.type(), types.get(it.name())))
                .toList();
    this.parts = new DocumentParts(dialect, columns);
    this.documentType =
        dialect
            .metadata()
            .optionalColumns(connection, table)
            .map(OptionalColumns::documentType)
            .filter(it -> it.equals("json") || it.equals("jsonb"))
            .orElse("TEXT");
  }

  public static DocumentRewrite toWhole(Dialect dialect, Connection connection, String table)
      throws SQLException {
    return new DocumentRewrite(dialect, connection, table, false);
  }

  public static DocumentRewrite toRest(Dialect dialect, Connection connection, String table)
      throws SQLException {
    return new DocumentRewrite(dialect, connection, table, true);
  }

  /** Rewrites all rows for which the SQL condition holds. */
  public void all(String condition) throws SQLException {
    List<String> ids = page(condition, null);
    while (!ids.isEmpty()) {
      ids = page(condition, ids.getLast());
    }
  }

  /** Rewrites the next rows after this id, and returns their ids in order; none at the end. */
  public List<String> page(String condition, @Nullable String after) throws SQLException {
    List<String> ids =
        Queries.texts(
            connection,
            "SELECT id FROM %s WHERE %s%s ORDER BY id LIMIT %s"
                .formatted(
                    dialect.quoted(table),
                    new KeyRanges(connection, dialect, table)
                        .forPage(condition, after, ROWS_AT_ONCE),
                    after == null ? "" : " AND id > " + dialect.dml().literal(after),
                    ROWS_AT_ONCE));
    rows(ids);
    return ids;
  }

  /**
   * Rewrites the rows with these ids. It reads them in groups of a limited total size, so that
   * large documents do not exhaust the memory.
   */
  public void rows(List<String> ids) throws SQLException {
    RowSizes sizes = new RowSizes(connection, dialect, ids);
    sizes.add(table, "id", DOCUMENT, columns);
    for (List<String> group : RowBatches.of(table, sizes.bytes())) {
      Map<String, String> documents = changedDocuments(group);
      update(documents);
      // Check that no user's trigger has skipped an update. The caller may clear columns next,
      // which would lose the values that are not yet in the document.
      if (!toRest && !changedDocuments(documents.keySet()).isEmpty()) {
        throw dialect.errors().skipped(table, SkippedWrites.Write.UPDATE);
      }
    }
  }

  /**
   * Reads these rows and returns their converted documents by id. Omits the rows that already have
   * the wanted form.
   */
  private Map<String, String> changedDocuments(Collection<String> ids) throws SQLException {
    Map<String, String> documents = new LinkedHashMap<>();
    // A row without changed_at belongs to another program.
    String sql =
        "SELECT id, %s%s FROM %s WHERE document IS NOT NULL AND changed_at IS NOT NULL AND id IN"
            .formatted(
                DOCUMENT,
                StoredCells.selected(dialect, Optional.of(columns)),
                dialect.quoted(table));
    ManyIds.select(
        connection,
        sql,
        ids,
        "",
        row -> {
          String id = row.getString(1);
          String before = row.getString(2);
          @Nullable Object[] stored = StoredCells.row(dialect, columns, row, FIRST_FIELD).stored();
          String after = toRest ? parts.rest(id, before, stored) : parts.whole(id, before, stored);
          if (!after.equals(before)) {
            documents.put(id, after);
          }
        });
    return documents;
  }

  private void update(Map<String, String> documents) throws SQLException {
    String sql =
        "UPDATE %s SET document = CAST(? AS %s) WHERE id = ?"
            .formatted(dialect.quoted(table), documentType);
    // alone() runs these statements at once, with no other statements between them.
    StatementQueue.of(connection)
        .alone(() -> {
          try (PreparedStatement update = connection.prepareStatement(sql)) {
            for (Map.Entry<String, String> each : documents.entrySet()) {
              update.setString(1, each.getValue());
              update.setString(2, each.getKey());
              update.addBatch();
            }
            update.executeBatch();
          }
        });
  }
}
