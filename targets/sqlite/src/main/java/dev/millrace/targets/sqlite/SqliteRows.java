package dev.millrace.targets.sqlite;

import dev.millrace.sql.columns.FieldColumn;
import dev.millrace.sql.columns.FieldValues;
import dev.millrace.sql.columns.OptionalColumns;
import dev.millrace.sql.columns.TableShape;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.table.Cell;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes rows with a prepared upsert and a prepared delete, one row at a time. Without a network,
 * that is the fastest way.
 */
final class SqliteRows implements RowWriter {
  private final OptionalColumns columns;
  private final String table;
  private final boolean softDeletes;

  /** Empty if the table stores only whole documents. */
  private final Optional<List<FieldColumn>> fields;

  private final FieldValues values;
  private final PreparedStatement upsert;
  private final PreparedStatement delete;
  private String lastVersion = "";
  private String lastInstant = "";

  SqliteRows(Connection connection, TableShape shape) throws SQLException {
    this.columns = shape.columns();
    this.table = SqliteDialect.quote(shape.name());
    this.softDeletes = shape.softDeletes();
    this.fields = shape.fields();
    this.values = shape.newValues(SqliteValues.INSTANCE);
    this.upsert = connection.prepareStatement(upsertSql());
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
    if (columns.marking()) {
      all.put("deleted_at", "?");
    }
    if (fields.isPresent()) {
      for (FieldColumn field : fields.get()) {
        all.put(SqliteDialect.quote(field.name()), SqliteValues.INSTANCE.parameter(field.type()));
      }
      all.put(TableShape.CHANGED_AT, "?");
      all.put(TableShape.MISMATCHES, "?");
    }
    return all;
  }

  private String upsertSql() {
    Map<String, String> all = parametersByColumn();
    return "INSERT INTO %s AS held (%s) VALUES (%s) ON CONFLICT (id) DO UPDATE SET %s%s"
        .formatted(
            table,
            String.join(", ", all.keySet()),
            String.join(", ", all.values()),
            all.keySet().stream()
                .skip(1)
                .map(it -> it + " = excluded." + it)
                .collect(Collectors.joining(", ")),
            columns.versioned() ? " WHERE excluded.version >= coalesce(held.version, '')" : "");
  }

  /**
   * Returns SQL that deletes a row or marks it as deleted. Its parameters are the id, the time of
   * deletion (only with soft deletes), and the version (only if the table has that column).
   */
  private String deleteSql() {
    if (!softDeletes) {
      return "DELETE FROM %s WHERE id = ?1%s"
          .formatted(table, columns.versioned() ? " AND coalesce(version, '') <= ?2" : "");
    }
    String marks = fields.isPresent() ? "deleted_at = ?2, changed_at = ?2" : "deleted_at = ?2";
    return columns.versioned()
        ? "UPDATE %s SET %s, version = ?3 WHERE id = ?1 AND coalesce(version, '') <= ?3"
            .formatted(table, marks)
        : "UPDATE %s SET %s WHERE id = ?1".formatted(table, marks);
  }

  @Override
  public void write(Map<String, Row> rows) throws SQLException {
    boolean puts = false;
    boolean deletes = false;
    for (Map.Entry<String, Row> entry : rows.entrySet()) {
      switch (entry.getValue()) {
        case Row.Put put -> {
          addUpsert(entry.getKey(), put.json(), put.fields().cells(), put.version(), false);
          puts = true;
        }
        case Row.Marked marked -> {
          addUpsert(entry.getKey(), marked.json(), marked.fields().cells(), marked.version(), true);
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
  }

  private void addUpsert(String id, byte[] json, List<Cell> cells, String version, boolean deleted)
      throws SQLException {
    bind(upsert, id, json, values.of(cells), version, deleted);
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
    if (columns.marking()) {
      statement.setString(next++, deleted ? instant(version) : null);
    }
    if (fields.isPresent()) {
      for (int i = 0; i < row.stored().length; i++) {
        SqliteValues.INSTANCE.set(statement, next++, fields.get().get(i).type(), row.stored()[i]);
      }
      statement.setString(next++, instant(version));
      statement.setString(next, row.mismatches());
    }
  }

  @Override
  public Set<String> unchanged(Map<String, Row.Put> rows) throws SQLException {
    Map<String, String> all = parametersByColumn();
    String same =
        SqliteDialect.INSTANCE.dml().areSame(List.copyOf(all.keySet()), List.copyOf(all.values()));
    FieldValues uncounted = values.uncounted();
    Set<String> unchanged = new HashSet<>();
    try (PreparedStatement select =
        upsert
            .getConnection()
            .prepareStatement("SELECT %s FROM %s WHERE id = ?1".formatted(same, table))) {
      for (Map.Entry<String, Row.Put> entry : rows.entrySet()) {
        Row.Put row = entry.getValue();
        bind(
            select,
            entry.getKey(),
            row.json(),
            uncounted.of(row.fields().cells()),
            row.version(),
            false);
        if (isTrueOnce(select)) {
          unchanged.add(entry.getKey());
        }
      }
    }
    return unchanged;
  }

  /** Whether the query returns exactly one row, with the value true. */
  static boolean isTrueOnce(PreparedStatement select) throws SQLException {
    try (ResultSet row = select.executeQuery()) {
      return row.next() && row.getBoolean(1) && !row.next();
    }
  }

  private void addDelete(String id, String version) throws SQLException {
    delete.setString(1, id);
    int next = 2;
    if (softDeletes) {
      delete.setString(next++, instant(version));
    }
    if (columns.versioned()) {
      delete.setString(next, version);
    }
    delete.addBatch();
  }

  /**
   * Returns the version's time: in SQLite's own format if the table has columns for fields,
   * otherwise in ISO 8601.
   */
  private String instant(String version) {
    // Many rows of a snapshot have the same version.
    if (!version.equals(lastVersion)) {
      String iso = RowVersion.instant(version);
      lastInstant = fields.isPresent() ? iso.substring(0, iso.length() - 1).replace('T', ' ') : iso;
      lastVersion = version;
    }
    return lastInstant;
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
