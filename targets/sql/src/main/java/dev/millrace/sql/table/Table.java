package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.sql.state.UnchangedRows;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and removes the rows of one collection's table, and updates its related tables.
 *
 * <p>The related tables are child tables, which have a row for each element of an array, and the
 * history, which keeps the earlier states of documents.
 *
 * <p>If the table has the column {@code version}, a write never replaces a row with a newer
 * version.
 */
public final class Table implements AutoCloseable {
  private final Connection connection;
  private final Dialect dialect;
  private final TableShape shape;

  /** Supplies the values of the column {@code changed_at}. */
  private final ChangeClock clock;

  private final RowWriter rowWriter;

  /** The columns that are not written for a document without their field. */
  private final List<FieldColumn> defaulted;

  /** Knows whether a user's trigger can silently skip writes to this table. */
  private final SkippedWrites skippedWrites;

  private final Optional<Typed> typed;
  private final List<RelatedRows> related;
  private Optional<SnapshotComparison> comparison = Optional.empty();

  /**
   * The additional state of a table that stores document fields in typed columns.
   *
   * @param review reports the columns whose values can differ from the documents
   */
  public record Typed(TableColumns columns, ColumnReview review) {}

  /**
   * @param related the child tables and the history, which are notified of each change
   */
  public Table(
      Connection connection,
      Dialect dialect,
      TableShape shape,
      ChangeClock clock,
      Optional<Typed> typed,
      List<RelatedRows> related,
      SkippedWrites skippedWrites)
      throws SQLException {
    this.skippedWrites = skippedWrites;
    this.related = related;
    this.connection = connection;
    this.dialect = dialect;
    this.shape = shape;
    this.clock = clock;
    this.defaulted =
        typed.isPresent() ? typed.get().review().leftToDefaults(typed.get().columns()) : List.of();
    this.rowWriter =
        ComputedDefaults.writer(
            shape, defaulted, it -> dialect.dml().rowWriter(connection, it, clock));
    this.typed = typed;
  }

  /** Returns the name, columns and settings that the table had when it was opened. */
  public TableShape shape() {
    return shape;
  }

  /** Returns the columns for fields. Throws if the table stores only whole documents. */
  public TableColumns columns() {
    return typed.orElseThrow().columns();
  }

  public boolean isVersioned() {
    return shape.columns().versioned();
  }

  /**
   * Makes snapshots compare each document with its stored row. An equal row is not written again,
   * but listed in {@code unchanged}, so that the end of the snapshot does not delete it as
   * outdated. Does nothing for a table without the column {@code version}.
   */
  public void compareSnapshots(Namespace collection, UnchangedRows unchanged) {
    if (isVersioned()) {
      comparison =
          Optional.of(
              new SnapshotComparison(
                  connection, dialect.quoted(shape.name()), collection, unchanged));
    }
  }

  /**
   * Makes the table check again whether a repeated snapshot is running. The comparison of {@code
   * compareSnapshots} applies only during such a snapshot.
   */
  public void snapshotBeganOrEnded() {
    comparison.ifPresent(SnapshotComparison::snapshotBeganOrEnded);
  }

  /** Lets the related tables add the columns that these rows need. */
  public void prepare(Collection<Row> rows) throws SQLException {
    for (RelatedRows each : related) {
      each.prepare(rows);
    }
  }

  /** See {@link RowWriter#prepare}. Unlike the other methods, it is thread-safe. */
  public RowWriter.Preparation convertAhead(Map<String, Row> rows) {
    return rowWriter.prepare(rows);
  }

  public boolean hasRelatedRows() {
    return !related.isEmpty();
  }

  /**
   * Writes the rows without updating child tables or the history. This is for a dry run, which only
   * collects statements for the server to try and undo. Updating the related tables can need query
   * results, which a dry run cannot supply.
   */
  public void writeWithoutRelatedRows(Map<String, Row> rows) throws SQLException {
    rowWriter.write(rows);
  }

  public void write(Map<String, Row> rows) throws SQLException {
    write(rows, Task::run);
  }

  /**
   * Writes the rows, which are keyed by id, and updates the related tables.
   *
   * @param runner runs the write of this table's own rows. It may combine that write with other
   *     writes in one statement
   */
  public void write(Map<String, Row> rows, StatementQueue.TaskFor<Task> runner)
      throws SQLException {
    for (RelatedRows each : related) {
      each.writing(rows);
    }
    // The writer counts the values that do not fit their columns. Discard any counts that are left
    // from an earlier, failed write.
    rowWriter.values().takeMissing();
    Map<String, Row> changed =
        comparison.isPresent() ? comparison.get().withoutUnchanged(rows, rowWriter) : rows;
    if (skippedWrites.mustCheck(shape.name())) {
      WrittenRows check = new WrittenRows(connection, dialect, shape, rowWriter);
      Map<String, WrittenRows.Stored> before = check.before(changed);
      runner.run(() -> rowWriter.write(changed));
      check.requireApplied(changed, before);
    } else {
      runner.run(() -> rowWriter.write(changed));
    }
    if (typed.isPresent()) {
      // Report the values that did not fit, and the rows that a join on id would miss. Then record
      // the rows that have values for "late" columns, which could not be added yet.
      typed.get().review().written(columns(), rowWriter.values(), rows);
      typed.get().review().idsWritten(columns(), rows.keySet());
      typed.get().review().late().written(columns(), rows);
    }
    for (RelatedRows each : related) {
      each.written(rows);
    }
  }

  /**
   * Returns an error if the type of a column rejects a value of these rows, here or in a child
   * table. Writes nothing.
   */
  public Optional<SQLException> rejectedValue(Collection<Row> rows) throws SQLException {
    List<TableColumns> tables = new ArrayList<>();
    typed.ifPresent(it -> tables.add(it.columns()));
    related.forEach(it -> tables.addAll(it.columns()));
    for (TableColumns table : tables) {
      List<FieldColumn> columns =
          table.present().stream().filter(it -> it.userType() != null).toList();
      FieldValues values = new FieldValues(dialect.columnValues(), columns);
      List<@Nullable Object[]> stored = new ArrayList<>();
      rows.stream()
          .flatMap(Table::fields)
          .flatMap(table::rowsOf)
          .forEach(cells -> stored.add(values.of(cells).stored()));
      Optional<SQLException> error =
          dialect.constraints().rejectedValue(connection, columns, stored);
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private static Stream<RowFields> fields(Row row) {
    return switch (row) {
      case Row.Put put -> Stream.of(put.fields());
      case Row.Marked marked -> Stream.of(marked.fields());
      case Row.Gone _, Row.Misfit _ -> Stream.empty();
    };
  }

  /** Lets related tables know that all rows may have been replaced. */
  public void replaced(String version) throws SQLException {
    for (RelatedRows each : related) {
      each.replaced(version);
    }
  }

  /**
   * Clears the versions of these rows, so that any write replaces them. Deleting them instead could
   * cascade to a user's tables.
   */
  public void outdate(Collection<String> ids) throws SQLException {
    if (isVersioned()) {
      executeForIds(ids, "UPDATE %s SET version = '' WHERE id IN");
    }
  }

  /**
   * Deletes these rows regardless of their versions, even with soft deletes. Does not update child
   * tables or the history.
   */
  public void remove(Collection<String> ids) throws SQLException {
    executeForIds(ids, "DELETE FROM %s WHERE id IN");
  }

  /** Reads what these rows would lose if they were removed before they are written. */
  public UserValues userValues(Map<String, Row> next) throws SQLException {
    UserValues values = new UserValues(dialect, connection, shape.name());
    if (typed.isPresent()) {
      values.readOwnColumns(next.keySet());
    }
    for (FieldColumn column : defaulted) {
      values.readDefault(column, next);
    }
    return values;
  }

  private void executeForIds(Collection<String> ids, String sql) throws SQLException {
    if (!ids.isEmpty()) {
      ManyIds.update(connection, sql.formatted(dialect.quoted(shape.name())), ids);
    }
  }

  /**
   * Deletes the matching rows, or with soft deletes marks them as deleted. A row that is already
   * marked keeps its time of deletion.
   *
   * @param version the version of the change that removes them
   */
  public void removeAll(KeyRanges ranges, String condition, String version) throws SQLException {
    for (RelatedRows each : related) {
      each.removing(condition);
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
                    isTyped ? ", changed_at = " + dialect.dml().changeTime(clock.of(version)) : "",
                    isVersioned() ? ", version = ?" : "",
                    condition)
            : "DELETE FROM %s WHERE %s".formatted(table, condition);
    List<String> parameters = new ArrayList<>();
    if (shape.softDeletes()) {
      parameters.add(RowVersion.instant(version));
      if (isVersioned()) {
        parameters.add(version);
      }
    }
    ranges.execute(sql, parameters.toArray());
    for (RelatedRows each : related) {
      each.removed(version);
    }
  }

  @Override
  public void close() throws SQLException {
    for (RelatedRows each : related) {
      each.close();
    }
    rowWriter.close();
  }
}
