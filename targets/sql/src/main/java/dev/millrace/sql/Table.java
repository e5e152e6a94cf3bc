package dev.millrace.sql;

import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One collection's table: its rows, and what is done to all of them. */
final class Table implements AutoCloseable {
  private final Connection connection;
  private final Dialect dialect;
  private final TableShape shape;
  private final RowWriter rows;
  private final Optional<Typed> typed;
  private final List<RelatedRows> related;

  /** What a table with columns for fields has in addition. */
  record Typed(TableColumns columns, ColumnReview review) {}

  /**
   * @param related follows what is done here
   */
  Table(
      Connection connection,
      Dialect dialect,
      TableShape shape,
      Optional<Typed> typed,
      List<RelatedRows> related)
      throws SQLException {
    this.related = related;
    this.connection = connection;
    this.dialect = dialect;
    this.shape = shape;
    this.rows = dialect.dml().rowWriter(connection, shape);
    this.typed = typed;
  }

  /** As it was when it was looked at. */
  TableShape shape() {
    return shape;
  }

  /** Only of a table with columns for fields. */
  TableColumns columns() {
    return typed.orElseThrow().columns();
  }

  boolean isVersioned() {
    return shape.columns().versioned();
  }

  /** Lets related tables know what comes. */
  void prepare(Collection<Row> written) throws SQLException {
    for (RelatedRows each : related) {
      each.prepare(written);
    }
  }

  void write(Map<String, Row> written) throws SQLException {
    for (RelatedRows each : related) {
      each.writing(written);
    }
    // Discards the counts of a write that failed.
    rows.values().takeMissing();
    rows.write(written);
    if (typed.isPresent()) {
      typed.get().review().written(columns(), rows.values());
      typed.get().review().idsWritten(columns(), written.keySet());
    }
    for (RelatedRows each : related) {
      each.written(written);
    }
  }

  /** Lets related tables know that rows were deleted otherwise than through this. */
  void removed(String version) throws SQLException {
    for (RelatedRows each : related) {
      each.removed(version);
    }
  }

  /** Lets related tables know that all rows may have been replaced. */
  void replaced(String version) throws SQLException {
    for (RelatedRows each : related) {
      each.replaced(version);
    }
  }

  /**
   * Makes these rows older than any other state of them. They stay: a row that is deleted may take
   * rows of a person's tables along.
   */
  void outdate(Collection<String> ids) throws SQLException {
    if (isVersioned()) {
      forEach(ids, "UPDATE %s SET version = '' WHERE id IN");
    }
  }

  /** Removes these rows, of any version. */
  void remove(Collection<String> ids) throws SQLException {
    forEach(ids, "DELETE FROM %s WHERE id IN");
  }

  private void forEach(Collection<String> ids, String sql) throws SQLException {
    if (!ids.isEmpty()) {
      ManyIds.update(connection, sql.formatted(dialect.quoted(shape.name())), ids);
    }
  }

  /** Whether a row that is deleted takes rows of other tables along. */
  boolean deletesElsewhere() throws SQLException {
    return dialect.metadata().hasCascadingDeletes(connection, shape.name());
  }

  /**
   * Removes or marks what a complete copy and the stream beside it left alone: rows of an earlier
   * version. That of the version itself stays: the copy read it at the very time it began. Without
   * versions nothing can be told apart, and nothing is done: {@link #removeAll} came before the
   * copy.
   */
  void sweep(String version) throws SQLException {
    if (isVersioned()) {
      remove("coalesce(version, '') < ?", version);
    }
  }

  /** Removes or marks all rows but those of a later version. */
  void removeAll(String version) throws SQLException {
    remove(isVersioned() ? "coalesce(version, '') <= ?" : "? IS NOT NULL", version);
  }

  /** A row that is marked keeps the time it was first known to be gone. */
  private void remove(String condition, String version) throws SQLException {
    for (RelatedRows each : related) {
      each.removing(condition, version);
    }
    String table = dialect.quoted(shape.name());
    boolean isTyped = shape.fields().isPresent();
    String instant = isTyped ? dialect.columnValues().time() : dialect.dml().timestampParameter();
    String sql =
        shape.softDeletes()
            ? "UPDATE %s SET deleted_at = %s%s%s WHERE deleted_at IS NULL AND %s"
                .formatted(
                    table,
                    instant,
                    isTyped ? ", changed_at = " + instant : "",
                    isVersioned() ? ", version = ?" : "",
                    condition)
            : "DELETE FROM %s WHERE %s".formatted(table, condition);
    List<String> parameters = new ArrayList<>();
    if (shape.softDeletes()) {
      parameters.add(RowVersion.instant(version));
      if (isTyped) {
        parameters.add(RowVersion.instant(version));
      }
      if (isVersioned()) {
        parameters.add(version);
      }
    }
    parameters.add(version);
    Queries.enqueue(connection, sql, parameters.toArray());
    removed(version);
  }

  @Override
  public void close() throws SQLException {
    for (RelatedRows each : related) {
      each.close();
    }
    rows.close();
  }
}
