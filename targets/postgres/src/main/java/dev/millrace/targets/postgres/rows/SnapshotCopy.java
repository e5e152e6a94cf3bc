package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of a snapshot with {@code COPY}. That is faster than upserts, because the server
 * fills whole pages and writes their rows to the write-ahead log together. {@code COPY} cannot
 * replace a row, so it is used only for new rows. Once a {@code COPY} has failed for any reason,
 * this class leaves all rows to the caller's upserts, which fail too if the cause persists.
 * Thread-safe.
 */
final class SnapshotCopy {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopy.class);

  private final String table;
  private final TableShape shape;

  /** The columns that each hold one field of the documents; empty if the table has none. */
  private final List<FieldColumn> fields;

  /**
   * The expected type of each column, by column name, in the order in which {@code COPY} gets the
   * values.
   */
  private final Map<String, String> types = new LinkedHashMap<>();

  private volatile boolean hasFailed;

  SnapshotCopy(Dialect dialect, TableShape shape) {
    this.table = dialect.quoted(shape.name());
    this.shape = shape;
    this.fields = shape.fields().orElse(List.of());
    types.put("id", "text");
    types.put("document", "jsonb");
    types.put("version", "text");
    if (shape.columns().hasDeletedAt()) {
      types.put("deleted_at", "timestamptz");
    }
    for (FieldColumn field : fields) {
      types.put(field.name(), typeName(dialect, field.type()));
    }
    if (shape.fields().isPresent()) {
      types.put("changed_at", "timestamptz");
      // This column lists the fields whose values do not fit their columns. "_text" is the name of
      // text[] in pg_type.
      types.put("_mismatches", "_text");
    }
  }

  /** Returns the type's name in {@code pg_type}. */
  private static String typeName(Dialect dialect, ColumnType type) {
    return type == ColumnType.BOOLEAN
        ? "bool"
        : dialect.columnValues().definition(type).split(" ")[0].toLowerCase(Locale.ROOT);
  }

  /**
   * Whether all columns have the expected types. If a user has changed one, only an upsert can cast
   * the values.
   *
   * @param columns the name in {@code pg_type} of each column's type
   */
  boolean fits(Map<String, String> columns) {
    return columns.entrySet().containsAll(types.entrySet())
        && fields.stream().allMatch(SnapshotCopy::hasUsualValues);
  }

  /**
   * Whether a column of Millrace's type gets values in the notation that {@link BinaryValues}
   * reads.
   */
  private static boolean hasUsualValues(FieldColumn column) {
    UserType type = column.userType();
    return type == null
        || (!column.type().isBytes()
            && (column.type() != ColumnType.TIMESTAMP || type.constantDefault() == null));
  }

  /**
   * Writes the rows that come from a snapshot and are not yet in the table. Returns all other rows,
   * which the caller must upsert.
   */
  RowColumns writeNew(Connection connection, RowColumns rows) throws SQLException {
    if (hasFailed) {
      return rows;
    }
    BitSet copied = new BitSet();
    for (int row = 0; row < rows.ids.size(); row++) {
      copied.set(row, RowVersion.isOfSnapshot(rows.versions.get(row)));
    }
    ArrayParameters ids = new ArrayParameters();
    ids.addTexts(rows.ids);
    StatementQueue queue = StatementQueue.of(connection);
    // hold() sends both statements in one round trip.
    queue.hold(() -> {
      // Find the rows that the table already has. Use a subquery, because for a join the planner
      // could choose to read the whole table.
      queue.addQuery(
          "SELECT u.n FROM unnest(?::text[]) WITH ORDINALITY AS u(id, n) WHERE (SELECT true FROM %s AS held WHERE held.id = u.id LIMIT 1)"
              .formatted(table),
          existing -> copied.clear(existing.getInt(1) - 1),
          ids.on(connection));
      queue.add("SAVEPOINT millrace_copy");
    });
    try {
      if (!copied.isEmpty()) {
        copy(connection, rows.where(copied::get));
      }
    } catch (SQLException e) {
      // Undo the COPY, so that the caller can upsert all rows instead. If the connection is lost,
      // this rollback throws too, and the caller gets that error.
      Queries.execute(connection, "ROLLBACK TO millrace_copy");
      LOG.debug(
          "table {} gets upserts, because COPY failed with SQLSTATE {}", table, e.getSQLState());
      hasFailed = true;
      copied.clear();
    }
    queue.add("RELEASE millrace_copy");
    return rows.where(row -> !copied.get(row));
  }

  private void copy(Connection connection, RowColumns rows) throws SQLException {
    List<String> instants = rows.instants();
    Map<String, byte[]> encodedTimes = new HashMap<>();
    String names =
        types.keySet().stream().map(Identifiers::quote).collect(Collectors.joining(", "));
    String sql = "COPY %s (%s) FROM STDIN (FORMAT binary)".formatted(table, names);
    try (CopyRows out =
        new CopyRows(
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql), types.size())) {
      for (int row = 0; row < rows.ids.size(); row++) {
        out.beginRow();
        out.value(BinaryValues.text(rows.ids.get(row)));
        out.jsonb(rows.documents.get(row));
        out.value(BinaryValues.text(rows.versions.get(row)));
        if (shape.columns().hasDeletedAt()) {
          add(ColumnType.TIMESTAMP, rows.deletedAt.get(row), out);
        }
        if (shape.fields().isPresent()) {
          addFields(
              rows.fields.get(row),
              encodedTimes.computeIfAbsent(instants.get(row), BinaryValues::time),
              out);
        }
      }
      out.end();
    }
  }

  private void addFields(FieldValues.Fitted row, byte[] changedAt, CopyRows out) {
    for (int column = 0; column < fields.size(); column++) {
      add(fields.get(column).type(), row.stored()[column], out);
    }
    out.value(changedAt);
    String mismatches = row.mismatches();
    out.value(mismatches == null ? null : BinaryValues.texts(FieldValues.fieldNames(mismatches)));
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
}
