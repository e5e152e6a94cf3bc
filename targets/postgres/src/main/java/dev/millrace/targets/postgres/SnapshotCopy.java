package dev.millrace.targets.postgres;

import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.FieldValues;
import dev.millrace.sql.Queries;
import dev.millrace.sql.StatementQueue;
import dev.millrace.sql.TableShape;
import dev.millrace.table.ColumnType;
import dev.millrace.table.RowVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of a snapshot with {@code COPY}, for which the server fills whole pages and logs
 * them together. {@code COPY} cannot replace a row. So it is an attempt: after its first failure,
 * of whatever kind, the table gets upserts, and these report what is wrong.
 */
final class SnapshotCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopy.class);

  /** For fewer rows, the additional round trips cost more than is saved. */
  private static final int FEWEST_ROWS = 500;

  /** The same if the upserts could travel with those of other tables, which COPY cannot. */
  private static final int FEWEST_ROWS_AMONG_TABLES = 2_000;

  private final Connection connection;
  private final String table;
  private final TableShape shape;
  private final List<FieldColumn> fields;

  /** The types that the columns are expected to have, by their names. */
  private final Map<String, String> types = new LinkedHashMap<>();

  private boolean isPossible;

  SnapshotCopy(Connection connection, PostgresDialect dialect, TableShape shape) {
    this.connection = connection;
    this.table = dialect.quoted(shape.name());
    this.shape = shape;
    this.fields = shape.fields().orElse(List.of());
    this.isPossible = shape.columns().versioned();
    types.put("id", "text");
    types.put("document", "jsonb");
    types.put("version", "text");
    if (shape.columns().marking()) {
      types.put("deleted_at", "timestamptz");
    }
    for (FieldColumn field : fields) {
      types.put(field.name(), typeName(dialect, field.type()));
    }
    if (shape.fields().isPresent()) {
      types.put("changed_at", "timestamptz");
      types.put("_mismatches", "_text");
    }
  }

  /** As {@code pg_type} has it. */
  private static String typeName(PostgresDialect dialect, ColumnType type) {
    return type == ColumnType.BOOLEAN
        ? "bool"
        : dialect.columnValues().definition(type).split(" ")[0].toLowerCase(Locale.ROOT);
  }

  /** Returns false if nothing was written. */
  boolean wrote(RowColumns rows) throws SQLException {
    if (!isPossible
        || rows.ids.size()
            < (StatementQueue.of(connection).isShared() ? FEWEST_ROWS_AMONG_TABLES : FEWEST_ROWS)
        || !rows.versions.stream().allMatch(RowVersion::isOfSnapshot)) {
      return false;
    }
    isPossible = isPlainTable() && attempt(rows);
    return isPossible;
  }

  /**
   * Not with triggers, which would run twice after a failure, and whose notices nobody reads while
   * rows are sent. Not if a person changed the type of a column: an upsert casts the values, which
   * can give other ones. Not if the URL gives the session another name, by which the next leader
   * would not find it.
   */
  private boolean isPlainTable() throws SQLException {
    List<String> columns =
        Queries.texts(
            connection,
            """
            SELECT a.attname || ' ' || t.typname
            FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
            WHERE c.oid = ?::regclass AND c.relkind = 'r' AND NOT c.relhastriggers AND NOT c.relrowsecurity
              AND current_setting('application_name') LIKE 'millrace %'
            """,
            table);
    return types.entrySet().stream()
        .allMatch(it -> columns.contains(it.getKey() + " " + it.getValue()));
  }

  private boolean attempt(RowColumns rows) throws SQLException {
    Queries.execute(connection, "SAVEPOINT millrace_copy");
    try {
      copy(rows);
    } catch (SQLException e) {
      LOG.debug(
          "table {} gets upserts, because COPY failed with SQLSTATE {}", table, e.getSQLState());
      try {
        Queries.execute(connection, "ROLLBACK TO millrace_copy; RELEASE millrace_copy");
      } catch (SQLException ended) {
        // The error of COPY, such as a duplicate key, must not be taken for a rejected row.
        throw ended;
      }
      return false;
    }
    Queries.enqueue(connection, "RELEASE millrace_copy");
    return true;
  }

  private void copy(RowColumns rows) throws SQLException {
    List<String> instants = rows.instants();
    String names =
        types.keySet().stream().map(PostgresDialect::quote).collect(Collectors.joining(", "));
    String sql = "COPY %s (%s) FROM STDIN (FORMAT binary)".formatted(table, names);
    try (CopyRows out =
        new CopyRows(
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql), types.size())) {
      for (int row = 0; row < rows.ids.size(); row++) {
        out.beginRow();
        out.value(BinaryValues.text(rows.ids.get(row)));
        out.jsonb(rows.documents.get(row));
        out.value(BinaryValues.text(rows.versions.get(row)));
        if (shape.columns().marking()) {
          add(ColumnType.TIMESTAMP, rows.marks.get(row), out);
        }
        if (shape.fields().isPresent()) {
          addFields(rows.fields.get(row), instants.get(row), out);
        }
      }
      out.end();
    }
  }

  private void addFields(FieldValues.Fitted row, String instant, CopyRows out) {
    for (int column = 0; column < fields.size(); column++) {
      add(fields.get(column).type(), row.stored()[column], out);
    }
    out.value(BinaryValues.time(instant));
    String mismatches = row.mismatches();
    out.value(mismatches == null ? null : BinaryValues.texts(names(mismatches)));
  }

  private static void add(ColumnType type, @Nullable Object stored, CopyRows out) {
    if (stored == null) {
      out.value(null);
    } else if (type == ColumnType.JSON) {
      out.jsonb((byte[]) stored);
    } else {
      out.value(BinaryValues.of(type, stored));
    }
  }

  private static List<String> names(String jsonArray) {
    return BsonArray.parse(jsonArray).stream().map(name -> name.asString().getValue()).toList();
  }
}
