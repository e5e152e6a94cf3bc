package dev.millrace.targets.postgres;

import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.FieldValues;
import dev.millrace.sql.OptionalColumns;
import dev.millrace.sql.Queries;
import dev.millrace.sql.RowWriter;
import dev.millrace.sql.TableShape;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All rows in two statements, as arrays: documents as the bytes they are, so that neither text nor
 * escaping stands between our JSON and the server's parser, which is where the time goes. The new
 * rows of a snapshot go by {@link SnapshotCopy}.
 */
final class PostgresRows implements RowWriter {
  static final String MISMATCHES =
      "CASE WHEN u.mismatches IS NOT NULL"
          + " THEN ARRAY(SELECT jsonb_array_elements_text(u.mismatches::jsonb)) END";

  private final Connection connection;
  private final OptionalColumns columns;
  private final boolean softDeletes;

  /** Empty if the table has documents alone. */
  private final Optional<List<FieldColumn>> fields;

  private final FieldValues values;
  private final SnapshotCopy copy;
  private final String upsert;
  private final String delete;

  PostgresRows(Connection connection, PostgresDialect dialect, TableShape shape) {
    this.connection = connection;
    this.columns = shape.columns();
    this.softDeletes = shape.softDeletes();
    this.fields = shape.fields();
    this.values = new FieldValues(dialect.columnValues(), fields.orElse(List.of()));
    String table = dialect.quoted(shape.name());
    this.copy = new SnapshotCopy(connection, dialect, shape);
    this.upsert = upsertSql(table);
    this.delete = deleteSql(table);
  }

  private String upsertSql(String table) {
    String names = "id, document";
    String values = "u.id, convert_from(u.document, 'UTF8')" + cast();
    String arrays = "?::text[], ?::bytea[]";
    String sets = "document = excluded.document";
    String guard = "";
    if (columns.versioned()) {
      names += ", version";
      values += ", u.version";
      arrays += ", ?::text[]";
      sets += ", version = excluded.version";
      guard = "excluded.version >= coalesce(held.version, '')";
    }
    String given = names;
    if (columns.marking()) {
      names += ", deleted_at";
      given += ", deleted_at";
      values += ", u.deleted_at::timestamptz";
      arrays += ", ?::text[]";
      sets += ", deleted_at = excluded.deleted_at";
    }
    if (fields.isPresent()) {
      StringBuilder more = new StringBuilder();
      StringBuilder moreValues = new StringBuilder();
      StringBuilder moreArrays = new StringBuilder();
      StringBuilder moreGiven = new StringBuilder();
      StringBuilder moreSets = new StringBuilder();
      int next = 0;
      for (FieldColumn field : fields.get()) {
        String parameter = "f" + next++;
        String name = PostgresDialect.quote(field.name());
        more.append(", ").append(name);
        moreValues.append(", ").append(PostgresValues.cast(field.type(), "u." + parameter));
        moreArrays.append(field.type().isBytes() ? ", ?::bytea[]" : ", ?::text[]");
        moreGiven.append(", ").append(parameter);
        moreSets.append(", ").append(name).append(" = excluded.").append(name);
      }
      names += more + ", changed_at, _mismatches";
      given += moreGiven + ", changed_at, mismatches";
      values += moreValues + ", u.changed_at::timestamptz, " + MISMATCHES;
      arrays += moreArrays + ", ?::text[], ?::text[]";
      sets += moreSets + ", changed_at = excluded.changed_at, _mismatches = excluded._mismatches";
    }
    String rows = "SELECT %s FROM unnest(%s) AS u(%s)".formatted(values, arrays, given);
    return columns.hasUniqueId()
        ? "INSERT INTO %s AS held (%s) %s ON CONFLICT (id) DO UPDATE SET %s%s"
            .formatted(table, names, rows, sets, guard.isEmpty() ? "" : " WHERE " + guard)
        : PartitionedTables.upsert(table, names, rows, sets, guard);
  }

  /** A text column may be narrow, and a cast to its type would cut the text without a word. */
  private String cast() {
    return switch (columns.documentType()) {
      case "json", "jsonb" -> "::" + columns.documentType();
      default -> "";
    };
  }

  private String deleteSql(String table) {
    String guard = columns.versioned() ? " AND coalesce(held.version, '') <= u.version" : "";
    String rows = "unnest(?::text[], ?::text[], ?::text[]) AS u(id, version, deleted_at)";
    if (!softDeletes) {
      return "DELETE FROM %s AS held USING %s WHERE held.id = u.id%s".formatted(table, rows, guard);
    }
    return "UPDATE %s AS held SET deleted_at = u.deleted_at::timestamptz%s%s FROM %s WHERE held.id = u.id%s"
        .formatted(
            table,
            fields.isPresent() ? ", changed_at = u.deleted_at::timestamptz" : "",
            columns.versioned() ? ", version = u.version" : "",
            rows,
            guard);
  }

  @Override
  public void write(Map<String, Row> rows) throws SQLException {
    RowColumns puts = new RowColumns(columns.documentType().equals("jsonb"));
    RowColumns gone = new RowColumns(false);
    rows.forEach((id, row) -> {
      switch (row) {
        case Row.Put put -> {
          puts.add(id, put.json(), put.version(), null);
          puts.fields.add(values.of(put.fields().cells()));
        }
        case Row.Marked marked -> {
          puts.add(id, marked.json(), marked.version(), RowVersion.instant(marked.version()));
          puts.fields.add(values.of(marked.fields().cells()));
        }
        case Row.Gone it -> gone.add(id, it.version());
        case Row.Misfit misfit ->
            throw new IllegalArgumentException("a rejected document cannot be written as a row");
      }
    });
    if (!puts.ids.isEmpty() && !copy.wrote(puts)) {
      upsert(puts);
    }
    if (!gone.ids.isEmpty()) {
      ArrayParameters parameters = new ArrayParameters(connection);
      parameters.addTexts(gone.ids);
      parameters.addTexts(gone.versions);
      parameters.addTexts(gone.marks);
      Queries.enqueue(connection, delete, parameters.all());
    }
  }

  private void upsert(RowColumns rows) throws SQLException {
    ArrayParameters parameters = new ArrayParameters(connection);
    parameters.addTexts(rows.ids);
    parameters.addBytes(rows.documents);
    if (columns.versioned()) {
      parameters.addTexts(rows.versions);
    }
    if (columns.marking()) {
      parameters.addTexts(rows.marks);
    }
    if (fields.isPresent()) {
      parameters.addFields(fields.get(), rows.fields);
      parameters.addTexts(rows.instants());
      parameters.addMismatches(rows.fields);
    }
    Queries.enqueue(connection, upsert, parameters.all());
  }

  @Override
  public FieldValues values() {
    return values;
  }

  @Override
  public void close() {
    // The driver caches the statements.
  }
}
