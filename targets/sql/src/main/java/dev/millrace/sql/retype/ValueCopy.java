package dev.millrace.sql.retype;

import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a field's values into a column of its new type, in the open transaction. Versions and
 * {@code changed_at} stay, because the rows still have the same documents.
 */
final class ValueCopy {
  /** Rows in one statement, within every database's limit for parameters. */
  private static final int ROWS_AT_ONCE = 512;

  private final StoredColumn stored;
  private final Dialect dialect;
  private final Connection connection;
  private final FieldColumn to;
  private final FieldValues converter;

  ValueCopy(StoredColumn stored, FieldColumn to) {
    this.stored = stored;
    this.dialect = stored.dialect();
    this.connection = stored.connection();
    this.to = to;
    this.converter = stored.converterTo(to);
  }

  /** Whether the old column has this value, and the new one would not. */
  boolean loses(StoredValue value) {
    return value.isHeld() && !fits(value);
  }

  boolean gains(StoredValue value) {
    return !value.isHeld() && fits(value);
  }

  private boolean fits(StoredValue value) {
    return value.in(converter, to.valueType()).stored()[0] != null;
  }

  /** Leaves the column NULL in all other rows of the page's documents. */
  void write(StoredValues.Page page) throws SQLException {
    Set<List<Object>> outdated = stored.keysWhere(stored.hasValueSql(to.name()), page.ids());
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (StoredValue value : page.values()) {
      FieldValues.Fitted fitted = value.in(converter, to.valueType());
      if (fitted.stored()[0] != null) {
        outdated.remove(value.key());
        rows.add(row(ColumnValues.bound(to, fitted.stored()[0]), value.key()));
      } else if (fitted.mismatches() != null && !value.mismatches().contains(to.field())) {
        list(value);
      }
    }
    outdated.forEach(key -> rows.add(row(null, key)));
    // Ask first, because the update's error could quote a value.
    Optional<SQLException> rejection =
        dialect.constraints().rejectedValue(connection, List.of(to), rows);
    if (rejection.isPresent()) {
      throw rejection.get();
    }
    dialect.ddl().widenForValues(connection, stored.table(), List.of(to), rows);
    for (int at = 0; at < rows.size(); at += ROWS_AT_ONCE) {
      update(rows.subList(at, Math.min(rows.size(), at + ROWS_AT_ONCE)));
    }
  }

  private static @Nullable Object[] row(@Nullable Object value, List<Object> key) {
    List<@Nullable Object> row = new ArrayList<>(key);
    row.addFirst(value);
    return row.toArray();
  }

  /** Lists the field before its value is lost, so that no row ever lacks a value in silence. */
  private void list(StoredValue value) throws SQLException {
    List<String> fields = new ArrayList<>(value.mismatches());
    fields.add(to.field());
    Queries.enqueue(
        connection,
        "UPDATE %s SET _mismatches = %s WHERE %s = ?"
            .formatted(
                dialect.quoted(stored.table()),
                dialect.columnValues().mismatchesParameter(),
                String.join(" = ? AND ", stored.keyColumns())),
        row(FieldValues.array(fields), value.key()));
  }

  private void update(List<@Nullable Object[]> rows) throws SQLException {
    List<String> keys = stored.keyColumns();
    String values =
        "(%s, CAST(? AS TEXT)%s)"
            .formatted(
                dialect.columnValues().parameter(to),
                keys.size() > 1 ? ", CAST(? AS INTEGER)" : "");
    String sql =
        "WITH millrace_new (value, %s) AS (VALUES %s) UPDATE %s AS held SET %s = millrace_new.value FROM millrace_new WHERE %s"
            .formatted(
                String.join(", ", keys),
                String.join(", ", Collections.nCopies(rows.size(), values)),
                dialect.quoted(stored.table()),
                dialect.quotedColumn(to.name()),
                keys.stream()
                    .map("held.%1$s = millrace_new.%1$s"::formatted)
                    .collect(Collectors.joining(" AND ")));
    if (Queries.update(connection, sql, rows.stream().flatMap(Arrays::stream).toArray())
        < rows.size()) {
      throw dialect.errors().skipped(stored.table(), SkippedWrites.Write.UPDATE);
    }
  }
}
