package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.SkippedWrites.Write;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableError;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.TableStep;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Deletes or copies all rows of a table: by {@link KeyRanges}, or one by one if a user's constraint
 * or trigger rejects some of them.
 */
public final class TableRows {
  private static final int IDS_AT_ONCE = 5_000;

  /** Small, because a document can have 16 MB. */
  private static final int ROWS_AT_ONCE = 100;

  private static final String NO_DOCUMENT = "NULL";

  /**
   * The index of the first field column in a result, after id, document, version and deleted_at.
   */
  private static final int FIRST_FIELD = 5;

  /** A SQL condition that matches all rows. */
  public static final String ALL = "id IS NOT NULL";

  private final Connection connection;
  private final Dialect dialect;
  private final String name;
  private final OptionalColumns columns;
  private final SkippedWrites skipped;
  private final boolean hasRest;

  /** Empty if the table stores only whole documents, or the caller does not need its columns. */
  private final Optional<List<FieldColumn>> fields;

  public TableRows(
      Connection connection,
      Dialect dialect,
      String name,
      OptionalColumns columns,
      SkippedWrites skipped) {
    this(connection, dialect, new TableShape(name, columns, false, Optional.empty()), skipped);
  }

  public TableRows(
      Connection connection, Dialect dialect, TableShape shape, SkippedWrites skipped) {
    this.skipped = skipped;
    this.connection = connection;
    this.dialect = dialect;
    this.name = shape.name();
    this.columns = shape.columns();
    this.fields = shape.fields();
    this.hasRest = shape.storesRest();
  }

  /** Converts a stored row to the change to write, or to null to skip it. */
  @FunctionalInterface
  private interface RowConverter {
    @Nullable Row of(
        String id, String version, byte @Nullable [] document, boolean marked, RowFields fields);
  }

  @FunctionalInterface
  public interface InRanges {
    void run(KeyRanges ranges) throws SQLException;
  }

  public KeyRanges ranges() {
    return new KeyRanges(connection, dialect, name);
  }

  /** Deletes all rows, regardless of their versions. */
  public void delete(Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    remove(KeyRanges::deleteAll, ALL, namespace, version, oneByOne);
  }

  /**
   * Deletes some rows, or marks them as deleted.
   *
   * @param all removes the rows in bulk
   * @param condition selects the same rows, to remove them one by one if {@code all} is rejected
   */
  public void remove(
      InRanges all, String condition, Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    String left = "FROM %s WHERE %s".formatted(dialect.quoted(name), condition);
    InRanges checked =
        ranges -> {
          all.run(ranges);
          skipped.requireNone(name, Write.DELETE, left, ranges);
        };
    if (!isAccepted(checked)) {
      ranges()
          .forEachWith(
              condition,
              range ->
                  forEachPage(
                      NO_DOCUMENT,
                      range + " AND " + condition,
                      rows(namespace, oneByOne),
                      (id, stored, document, marked, fields) ->
                          new Row.Gone(stored.compareTo(version) > 0 ? stored : version)));
    }
  }

  /** Passes on the id of each row that matches; the empty text for a row without an id. */
  public void readIds(String condition, Consumer<String> ids) throws SQLException {
    ranges()
        .forEach(range ->
            Queries.select(
                connection,
                "SELECT coalesce(id, '') FROM %s WHERE %s AND %s"
                    .formatted(dialect.quoted(name), range, condition),
                row -> ids.accept(row.getString(1))));
  }

  public boolean hasRowWhere(String condition) throws SQLException {
    return hasRowWhere(connection, dialect.quoted(name), condition);
  }

  /**
   * Whether any row matches the condition, found with one query. If no index supports the
   * condition, use {@link KeyRanges#hasRowWhere}, which searches the table in ranges.
   *
   * @param table the quoted name of the table
   */
  public static boolean hasRowWhere(Connection connection, String table, String condition)
      throws SQLException {
    return Queries.any(connection, "SELECT 1 FROM %s WHERE %s LIMIT 1".formatted(table, condition));
  }

  /**
   * Copies all rows to the table {@code to}, replacing its rows with the same id regardless of
   * their versions. A row without a version gets the empty one, which counts as the oldest.
   * Soft-deleted rows are left out if {@code to} has no {@code deleted_at}.
   *
   * @param originals empty if the tables have no columns for fields
   */
  public void copy(
      Namespace namespace, TableShape to, Optional<OriginalValues> originals, RowsOneByOne oneByOne)
      throws SQLException {
    Map<String, FieldColumn> stored = byField();
    Map<String, String> copies = new HashMap<>();
    for (FieldColumn column : to.fields().orElse(List.of())) {
      Optional.ofNullable(stored.get(column.field()))
          .filter(any -> !column.isDeclared())
          .ifPresent(it -> copies.put(it.name(), column.name()));
    }
    dialect.ddl().widenForCopy(connection, name, to.name(), copies);
    boolean mayDuplicate =
        !to.columns().hasUniqueId() && hasRowWhere(connection, dialect.quoted(to.name()), ALL);
    if (mayDuplicate
        || !hasSameTypes(to)
        || originals.filter(OriginalValues::areNeeded).isPresent()
        || needsWholeDocuments(to)
        || !isAccepted(ranges -> copyAll(to, ranges))) {
      boolean marks = to.columns().hasDeletedAt();
      forEachPage(
          "CAST(document AS TEXT)",
          ALL,
          // Flag all rows as refreshed, so that they replace even stored rows with newer versions,
          // such as those that the collection's rename has just marked as deleted in the
          // destination.
          rows ->
              oneByOne.write(
                  new TableStep.Rows(
                      Map.of(namespace, rows), Map.of(namespace, rows.keySet()), false)),
          (id, version, document, marked, cells) -> {
            if (document == null || (marked && !marks)) {
              return null;
            }
            RowFields all = originals.map(it -> it.complete(id, document, cells)).orElse(cells);
            return marked
                ? new Row.Marked(version, document, all)
                : new Row.Put(version, document, all);
          });
    }
  }

  /** Whether a copy of the columns and the rest would lose values. */
  private boolean needsWholeDocuments(TableShape to) {
    Set<String> kept =
        to.fields().orElse(List.of()).stream().map(FieldColumn::field).collect(Collectors.toSet());
    return hasRest && !(to.storesRest() && kept.containsAll(byField().keySet()));
  }

  private void copyAll(TableShape to, KeyRanges ranges) throws SQLException {
    ranges.forEach(range -> Queries.enqueue(connection, copySql(to, range)));
    String hasArrived =
        columns.versioned() && to.columns().versioned()
            ? "millrace_copy.version = coalesce(millrace_source.version, '')"
            : "CAST(millrace_copy.document AS TEXT) = CAST(millrace_source.document AS TEXT)";
    skipped.requireNone(
        to.name(),
        Write.INSERT,
        "FROM %s AS millrace_source WHERE %s AND NOT EXISTS (SELECT 1 FROM %s AS millrace_copy WHERE millrace_copy.id = millrace_source.id AND %s %s)"
            .formatted(
                dialect.quoted(name),
                copied(to),
                dialect.quoted(to.name()),
                hasArrived,
                KeyRanges.ROW_BY_ROW),
        ranges);
  }

  /** Returns the SQL condition for the rows that a copy to this table includes. */
  private String copied(TableShape to) {
    return columns.hasDeletedAt() && !to.columns().hasDeletedAt() ? "deleted_at IS NULL" : ALL;
  }

  /** Whether each field that has a column in both tables has the same type in both. */
  private boolean hasSameTypes(TableShape to) {
    Map<String, FieldColumn> stored = byField();
    return to.fields().orElse(List.of()).stream()
        .allMatch(column -> {
          FieldColumn from = stored.get(column.field());
          return from == null || from.type() == column.type();
        });
  }

  private Map<String, FieldColumn> byField() {
    Map<String, FieldColumn> stored = new HashMap<>();
    fields.orElse(List.of()).forEach(column -> stored.put(column.field(), column));
    return stored;
  }

  private String copySql(TableShape to, String range) {
    StringBuilder names = new StringBuilder("id, document");
    StringBuilder values = new StringBuilder("id, ").append(document(to));
    StringBuilder sets = new StringBuilder("document = excluded.document");
    if (to.columns().versioned()) {
      names.append(", version");
      sets.append(", version = excluded.version");
      values.append(columns.versioned() ? ", coalesce(version, '')" : ", ''");
    }
    if (to.columns().hasDeletedAt()) {
      names.append(", deleted_at");
      sets.append(", deleted_at = excluded.deleted_at");
      values.append(columns.hasDeletedAt() ? ", deleted_at" : ", NULL");
    }
    if (to.fields().isPresent()) {
      Map<String, FieldColumn> stored = byField();
      for (FieldColumn column : to.fields().get()) {
        FieldColumn from = stored.get(column.field());
        copy(column.name(), from == null ? null : from.name(), names, values, sets);
      }
      for (String own : List.of(TableShape.CHANGED_AT, TableShape.MISMATCHES)) {
        copy(own, fields.isPresent() ? own : null, names, values, sets);
      }
    }
    // SQLite accepts ON CONFLICT after a SELECT only if the SELECT has a WHERE clause.
    return "INSERT INTO %s (%s) SELECT %s FROM %s WHERE %s AND %s%s"
        .formatted(
            dialect.quoted(to.name()),
            names,
            values,
            dialect.quoted(name),
            range,
            copied(to),
            to.columns().hasUniqueId() ? " ON CONFLICT (id) DO UPDATE SET " + sets : "");
  }

  private void copy(
      String to,
      @Nullable String from,
      StringBuilder names,
      StringBuilder values,
      StringBuilder sets) {
    String column = dialect.quotedColumn(to);
    names.append(", ").append(column);
    values.append(", ").append(from == null ? "NULL" : dialect.quotedColumn(from));
    sets.append(", ").append(column).append(" = excluded.").append(column);
  }

  /** Selects {@code document}, with a cast if a user has changed its type in one of the tables. */
  private String document(TableShape to) {
    String type = to.columns().documentType();
    return type.equals(columns.documentType())
        ? "document"
        : "CAST(CAST(document AS TEXT) AS %s)".formatted(type);
  }

  /**
   * Runs the work in ranges of ids, and returns whether it succeeded. After a failure on a database
   * that supports statement timeouts, it tries once more in a single statement: rows that refer to
   * each other by a foreign key may be accepted only together.
   */
  private boolean isAccepted(InRanges work) throws SQLException {
    return succeeds(() -> work.run(ranges()))
        || (dialect.dml().canLimitStatementTime()
            && succeeds(() -> work.run(ranges().undivided())));
  }

  /**
   * Runs the statements. Undoes them and returns false after a rejected row or a timeout.
   * Statements that are queued to share a round trip fail only when they are sent, and the sink
   * then repeats them without queueing.
   */
  private boolean succeeds(StatementQueue.Task statements) throws SQLException {
    if (StatementQueue.of(connection).isHolding()) {
      statements.run();
      return true;
    }
    Queries.execute(connection, "SAVEPOINT millrace_table");
    boolean accepted = true;
    try {
      statements.run();
    } catch (SQLException e) {
      TableError errorKind = dialect.errors().classify(e);
      if (!errorKind.isCausedByDocument() && errorKind != TableError.TIME_LIMIT) {
        throw e;
      }
      accepted = false;
      undo(e);
    }
    Queries.execute(connection, "RELEASE SAVEPOINT millrace_table");
    return accepted;
  }

  /** Throws the cause if a trigger has rolled back the whole transaction with it. */
  private void undo(SQLException cause) throws SQLException {
    try {
      Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_table");
    } catch (SQLException e) {
      throw dialect.errors().isSavepointMissing(e) ? cause : e;
    }
  }

  @FunctionalInterface
  private interface Rows {
    void write(Map<String, Row> rows) throws SQLException;
  }

  private Rows rows(Namespace namespace, RowsOneByOne oneByOne) {
    return rows -> oneByOne.write(new TableStep.Rows(Map.of(namespace, rows), Map.of(), false));
  }

  private void forEachPage(String document, String condition, Rows written, RowConverter converter)
      throws SQLException {
    String last = null;
    do {
      Map<String, Row> rows = new LinkedHashMap<>();
      last = page(document, condition, last, rows, converter);
      if (!rows.isEmpty()) {
        written.write(rows);
      }
    } while (last != null);
  }

  /**
   * Reads the page that follows the id {@code after}, and puts its converted rows into {@code
   * rows}.
   *
   * @param document the SQL expression that selects the document, or {@code NO_DOCUMENT}
   * @return the last id that was read; null if the page is empty
   */
  private @Nullable String page(
      String document,
      String condition,
      @Nullable String after,
      Map<String, Row> rows,
      RowConverter converter)
      throws SQLException {
    String last = null;
    boolean cells = !document.equals(NO_DOCUMENT);
    List<FieldColumn> withOnlyCopies = hasRest ? fields.orElseThrow() : List.of();
    DocumentParts parts = new DocumentParts(dialect, withOnlyCopies);
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT id, %s, %s, %s%s FROM %s WHERE %s%s ORDER BY id LIMIT %s"
                .formatted(
                    document,
                    columns.versioned() ? "coalesce(version, '')" : "''",
                    columns.hasDeletedAt() ? "deleted_at" : "NULL",
                    cells ? StoredCells.selected(dialect, fields) : "",
                    dialect.quoted(name),
                    condition,
                    after == null ? "" : " AND id > ?",
                    document.equals(NO_DOCUMENT) ? IDS_AT_ONCE : ROWS_AT_ONCE))) {
      if (after != null) {
        select.setString(1, after);
      }
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          last = row.getString(1);
          byte[] json = row.getBytes(2);
          if (hasRest && json != null) {
            json =
                parts.whole(
                    last,
                    json,
                    StoredCells.row(dialect, withOnlyCopies, row, FIRST_FIELD).stored());
          }
          Row next =
              converter.of(
                  last,
                  row.getString(3),
                  json,
                  row.getString(4) != null,
                  cells
                      ? new RowFields(
                          StoredCells.cells(dialect, fields, row, FIRST_FIELD), List.of())
                      : RowFields.NONE);
          if (next != null) {
            rows.put(last, next);
          }
        }
      }
    }
    return last;
  }
}
