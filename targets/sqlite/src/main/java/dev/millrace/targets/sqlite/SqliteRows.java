package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.RowTimes;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.RestWriter;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows with a prepared upsert and a prepared delete, one row at a time. Without a network,
 * that is the fastest way.
 */
final class SqliteRows implements RowWriter {
  /** Always with six digits, because pandas needs one format for a whole column. */
  private static final DateTimeFormatter MICROSECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** The driver keeps an array for the largest batch of a statement, which adds up over tables. */
  private static final int MOST_ROWS_OF_KEPT_STATEMENT = 2_000;

  private final ChangeClock clock;
  private final OptionalColumns columns;
  private final String name;
  private final String table;
  private final boolean softDeletes;

  /** Empty if the table stores only whole documents. */
  private final Optional<List<FieldColumn>> fields;

  private final FieldValues values;
  private final RestWriter rest;
  private final String upsertSql;
  private PreparedStatement upsert;
  private final PreparedStatement delete;
  private long lastMicros = -1;
  private String lastChangeTime = "";

  /** The values of the fields in the rows that were bound since the last {@link #widen}. */
  private final List<@Nullable Object[]> bound = new ArrayList<>();

  SqliteRows(Connection connection, TableShape shape, ChangeClock clock) throws SQLException {
    this.clock = clock;
    this.columns = shape.columns();
    this.name = shape.name();
    this.table = SqliteDialect.quote(shape.name());
    this.softDeletes = shape.softDeletes();
    this.fields = shape.fields();
    this.values = shape.newValues(new SqliteTableValues(connection, name));
    this.rest = new RestWriter(SqliteValues.INSTANCE, shape);
    this.upsertSql = upsertSql(shape);
    this.upsert = connection.prepareStatement(upsertSql);
    PreparedStatement second;
    try {
      second = connection.prepareStatement(deleteSql());
    } catch (SQLException e) {
      upsert.close();
      throw e;
    }
    this.delete = second;
  }

  /**
   * Returns the placeholders in order: id and document; then, if the table has them, version,
   * deleted_at, the fields, changed_at and _mismatches.
   */
  private Map<String, String> parametersByColumn() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("id", "?");
    // The cast turns UTF-8 bytes into text, so no String is needed.
    all.put("document", "CAST(? AS TEXT)");
    if (columns.versioned()) {
      all.put("version", "?");
    }
    if (columns.hasDeletedAt()) {
      all.put("deleted_at", "?");
    }
    if (fields.isPresent()) {
      for (FieldColumn field : fields.get()) {
        all.put(SqliteDialect.quote(field.name()), SqliteValues.INSTANCE.parameter(field));
      }
      all.put(TableShape.CHANGED_AT, "?");
      all.put(TableShape.MISMATCHES, "?");
    }
    return all;
  }

  private String upsertSql(TableShape shape) {
    Map<String, String> all = parametersByColumn();
    return "INSERT INTO %s AS held (%s) VALUES (%s) ON CONFLICT (id) DO UPDATE SET %s%s"
        .formatted(
            table,
            String.join(", ", all.keySet()),
            String.join(", ", all.values()),
            RowTimes.upsertAssignments(SqliteDialect.INSTANCE.dml(), shape, all.keySet()),
            columns.versioned() ? " WHERE excluded.version >= coalesce(held.version, '')" : "");
  }

  /**
   * Returns SQL that deletes a row or marks it as deleted. Its parameters are the id, {@code
   * deleted_at}, {@code changed_at} and the version; it ends with the last one that it needs.
   */
  private String deleteSql() {
    String row = "id = ?1" + (columns.versioned() ? " AND coalesce(version, '') <= ?4" : "");
    return softDeletes
        ? "UPDATE %s AS held SET %s%s WHERE %s"
            .formatted(
                table,
                RowTimes.softDeleteAssignments(fields.isPresent(), "?2", "?3"),
                columns.versioned() ? ", version = ?4" : "",
                row)
        : "DELETE FROM %s WHERE %s".formatted(table, row);
  }

  @Override
  public void write(Map<String, Row> rows) throws SQLException {
    boolean puts = false;
    boolean deletes = false;
    for (Map.Entry<String, Row> entry : rows.entrySet()) {
      switch (entry.getValue()) {
        case Row.Put put -> {
          addUpsert(entry.getKey(), put.json(), put.fields(), put.version(), false);
          puts = true;
        }
        case Row.Marked marked -> {
          addUpsert(entry.getKey(), marked.json(), marked.fields(), marked.version(), true);
          puts = true;
        }
        case Row.Gone gone -> {
          addDelete(entry.getKey(), gone.version());
          deletes = true;
        }
        case Row.Misfit misfit ->
            throw new IllegalArgumentException("a rejected document cannot be written as a row");
      }
    }
    try {
      if (puts) {
        widen();
        upsert.executeBatch();
      }
      if (deletes) {
        delete.executeBatch();
      }
    } finally {
      // After an error, the statements still hold the rows that were not run.
      upsert.clearBatch();
      delete.clearBatch();
    }
    if (rows.size() > MOST_ROWS_OF_KEPT_STATEMENT) {
      try (PreparedStatement large = upsert) {
        upsert = large.getConnection().prepareStatement(upsertSql);
      }
    }
  }

  private void addUpsert(String id, byte[] json, RowFields row, String version, boolean deleted)
      throws SQLException {
    FieldValues.Fitted fitted = values.of(row.cells());
    bind(upsert, id, rest.document(id, json, row, fitted), fitted, version, deleted);
    upsert.addBatch();
  }

  private void bind(
      PreparedStatement statement,
      String id,
      byte[] json,
      FieldValues.Fitted row,
      String version,
      boolean deleted)
      throws SQLException {
    statement.setString(1, id);
    statement.setBytes(2, json);
    int next = 3;
    if (columns.versioned()) {
      statement.setString(next++, version);
    }
    if (columns.hasDeletedAt()) {
      statement.setString(next++, deleted ? instant(version) : null);
    }
    if (fields.isPresent()) {
      bound.add(row.stored());
      for (int i = 0; i < row.stored().length; i++) {
        SqliteValues.INSTANCE.set(statement, next++, fields.get().get(i).type(), row.stored()[i]);
      }
      statement.setString(next++, changedAt(version));
      statement.setString(next, row.mismatches());
    }
  }

  @Override
  public Set<String> unchanged(Map<String, Row.Put> rows) throws SQLException {
    Map<String, String> all = parametersByColumn();
    all.replaceAll(RowTimes::compared);
    String same =
        SqliteDialect.INSTANCE
            .dml()
            .areSame(RowTimes.compared("", all.keySet()), List.copyOf(all.values()));
    FieldValues uncounted = values.uncounted();
    Set<String> unchanged = new HashSet<>();
    try (PreparedStatement select =
        upsert
            .getConnection()
            .prepareStatement("SELECT %s FROM %s WHERE id = ?1".formatted(same, table))) {
      for (Map.Entry<String, Row.Put> entry : rows.entrySet()) {
        Row.Put row = entry.getValue();
        FieldValues.Fitted fitted = uncounted.of(row.fields().cells());
        byte[] document = rest.document(entry.getKey(), row.json(), row.fields(), fitted);
        bind(select, entry.getKey(), document, fitted, row.version(), false);
        if (isTrueOnce(select)) {
          unchanged.add(entry.getKey());
        }
      }
    }
    // An unchanged 25 can be a double, which `tables upgrade` could not tell from an integer.
    widen();
    return unchanged;
  }

  private void widen() throws SQLException {
    try {
      new SqliteDdl().widenForValues(upsert.getConnection(), name, fields.orElse(List.of()), bound);
    } finally {
      bound.clear();
    }
  }

  /** Whether the query returns exactly one row, with the value true. */
  static boolean isTrueOnce(PreparedStatement select) throws SQLException {
    try (ResultSet row = select.executeQuery()) {
      return row.next() && row.getBoolean(1) && !row.next();
    }
  }

  private void addDelete(String id, String version) throws SQLException {
    delete.setString(1, id);
    if (softDeletes) {
      delete.setString(2, instant(version));
      if (fields.isPresent()) {
        delete.setString(3, changedAt(version));
      }
    }
    if (columns.versioned()) {
      delete.setString(4, version);
    }
    delete.addBatch();
  }

  /**
   * Returns the version's time: in SQLite's own format if the table has columns for fields,
   * otherwise in ISO 8601.
   */
  private String instant(String version) {
    String iso = RowVersion.instant(version);
    return fields.isPresent() ? iso.substring(0, iso.length() - 1).replace('T', ' ') : iso;
  }

  private String changedAt(String version) {
    long micros = clock.of(version);
    // Most rows of a batch have the same time.
    if (micros != lastMicros) {
      lastChangeTime = changeTime(micros);
      lastMicros = micros;
    }
    return lastChangeTime;
  }

  static String changeTime(long micros) {
    return MICROSECONDS.format(ChangeClock.instant(micros));
  }

  @Override
  public FieldValues values() {
    return values;
  }

  @Override
  public void close() throws SQLException {
    upsert.close();
    delete.close();
  }
}
