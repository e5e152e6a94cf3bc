package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.RowTimes;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.RestWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a batch's rows with one upsert and one delete, whose parameters are arrays. Documents are
 * sent as bytes, so they reach the server's JSON parser, the main cost, without conversion or
 * escaping. {@link SnapshotWriter} chooses how to write the rows of a snapshot.
 */
public final class PostgresRows implements RowWriter {
  private final Connection connection;
  private final Dialect dialect;
  private final ChangeClock clock;
  private final TableShape shape;
  private final String table;
  private final OptionalColumns columns;
  private final boolean softDeletes;

  /** Empty if the table stores only whole documents. */
  private final Optional<List<FieldColumn>> fields;

  private final FieldValues values;
  private final RestWriter rest;
  private final NestedValues nested;
  private final SnapshotWriter snapshots;

  /** The rows of the open and the next batch that {@link #prepare} has converted. */
  private final List<Prepared> prepared = new CopyOnWriteArrayList<>();

  private final String upsert;
  private final String delete;

  public PostgresRows(Connection connection, Dialect dialect, TableShape shape, ChangeClock clock) {
    this.clock = clock;
    this.connection = connection;
    this.shape = shape;
    this.columns = shape.columns();
    this.softDeletes = shape.softDeletes();
    this.fields = shape.fields();
    this.values = shape.newValues(dialect.columnValues());
    this.rest = new RestWriter(dialect.columnValues(), shape);
    this.nested = new NestedValues(shape);
    this.dialect = dialect;
    this.table = dialect.quoted(shape.name());
    this.snapshots = new SnapshotWriter(connection, dialect, shape, clock, this::upsert);
    this.upsert = upsertSql(LargeValues.NONE);
    this.delete = deleteSql();
  }

  /**
   * Returns the query for the rows to write, with its columns in the order of {@link #parameters}.
   */
  private ArrayRows givenRows() {
    ArrayRows rows = new ArrayRows();
    rows.add("id", "text");
    rows.add("document", "bytea", it -> "convert_from(%s, 'UTF8')%s".formatted(it, cast()));
    if (columns.versioned()) {
      rows.add("version", "text");
    }
    if (columns.hasDeletedAt()) {
      rows.add("deleted_at", "timestamptz");
    }
    if (fields.isPresent()) {
      nested.addColumnsTo(rows);
      rows.addMismatches();
      rows.add(TableShape.CHANGED_AT, "timestamptz");
    }
    return rows;
  }

  private String upsertSql(LargeValues large) {
    ArrayRows given = givenRows();
    String names = String.join(", ", given.names());
    String sets = RowTimes.upsertAssignments(dialect.dml(), shape, given.names(), large::newValue);
    String guard = columns.versioned() ? "excluded.version >= coalesce(held.version, '')" : "";
    String rows = given.query();
    return columns.hasUniqueId()
        ? "INSERT INTO %s AS held (%s) %s ON CONFLICT (id) DO UPDATE SET %s%s"
            .formatted(table, names, rows, sets, guard.isEmpty() ? "" : " WHERE " + guard)
        : PartitionedTables.upsert(table, names, rows, sets, guard);
  }

  /**
   * Returns the cast to the type of the column {@code document} if that is a JSON type; otherwise
   * an empty string. A cast to a text type of limited length would truncate silently.
   */
  private String cast() {
    return switch (columns.documentType()) {
      case "json", "jsonb" -> "::" + columns.documentType();
      default -> "";
    };
  }

  private String deleteSql() {
    String guard = columns.versioned() ? " AND coalesce(held.version, '') <= u.version" : "";
    String rows =
        "unnest(?::text[], ?::text[], ?::text[], ?::text[]) AS u(id, version, deleted_at, changed_at)";
    if (!softDeletes) {
      return "DELETE FROM %s AS held USING %s WHERE held.id = u.id%s".formatted(table, rows, guard);
    }
    return "UPDATE %s AS held SET %s%s FROM %s WHERE held.id = u.id%s"
        .formatted(
            table,
            RowTimes.softDeleteAssignments(
                fields.isPresent(), "u.deleted_at::timestamptz", "u.changed_at::timestamptz"),
            columns.versioned() ? ", version = u.version" : "",
            rows,
            guard);
  }

  @Override
  public Preparation prepare(Map<String, Row> rows) {
    // The conversion to a user's type can need the connection.
    if (Stream.concat(fields.orElse(List.of()).stream(), shape.waiting().stream())
        .anyMatch(it -> it.userType() != null)) {
      return Preparation.NONE;
    }
    FieldValues counts = values.uncounted();
    RowColumns puts = converted(rows, counts, new RestWriter(dialect.columnValues(), shape));
    // The rows of a snapshot go by COPY, which encodes them while it sends them.
    if (puts.versions.stream().noneMatch(RowVersion::isOfSnapshot)) {
      puts.encoded = withoutTimes(puts);
    }
    List<Row> sources = rows.values().stream().filter(PostgresRows::hasDocument).toList();
    Prepared result = new Prepared(sources, puts, counts);
    prepared.add(result);
    return result;
  }

  private final class Prepared implements Preparation {
    private final List<Row> sources;
    private final RowColumns puts;
    private final FieldValues counts;

    Prepared(List<Row> sources, RowColumns puts, FieldValues counts) {
      this.sources = sources;
      this.puts = puts;
      this.counts = counts;
    }

    @SuppressWarnings("ReferenceEquality") // Equal rows can belong to different ids.
    boolean isOf(Map<String, Row> rows) {
      Iterator<Row> expected = sources.iterator();
      for (Row row : rows.values()) {
        if (hasDocument(row) && !(expected.hasNext() && expected.next() == row)) {
          return false;
        }
      }
      return !expected.hasNext();
    }

    @Override
    public void close() {
      prepared.remove(this);
    }
  }

  private static boolean hasDocument(Row row) {
    return row instanceof Row.Put || row instanceof Row.Marked;
  }

  @Override
  public void write(Map<String, Row> rows) throws SQLException {
    RowColumns gone = new RowColumns(false, clock::of);
    rows.forEach((id, row) -> {
      if (row instanceof Row.Gone) {
        gone.add(id, row.version());
      } else if (row instanceof Row.Misfit) {
        throw new IllegalArgumentException("a rejected document cannot be written as a row");
      }
    });
    if (gone.ids.size() < rows.size()) {
      snapshots.write(preparedOrConverted(rows));
    }
    if (!gone.ids.isEmpty()) {
      ArrayParameters parameters = new ArrayParameters();
      parameters.addTexts(gone.ids);
      parameters.addTexts(gone.versions);
      parameters.addTexts(gone.deletedAt);
      parameters.addTexts(gone.instants());
      Queries.enqueue(connection, delete, parameters.on(connection));
    }
  }

  private RowColumns preparedOrConverted(Map<String, Row> rows) {
    for (Prepared each : prepared) {
      if (each.isOf(rows)) {
        values.include(each.counts);
        return each.puts;
      }
    }
    return converted(rows, values, rest);
  }

  /** Converts the rows that have documents. */
  private RowColumns converted(
      Map<String, ? extends Row> rows, FieldValues converter, RestWriter documents) {
    RowColumns puts = new RowColumns(columns.documentType().equals("jsonb"), clock::of);
    rows.forEach((id, row) -> {
      switch (row) {
        case Row.Put put -> add(puts, id, put, null, converter, documents);
        case Row.Marked(String version, byte[] json, RowFields cells) -> {
          Row.Put last = new Row.Put(version, json, cells);
          add(puts, id, last, RowVersion.instant(version), converter, documents);
        }
        case Row.Gone _, Row.Misfit _ -> {}
      }
    });
    return puts;
  }

  @SuppressWarnings("ReferenceEquality") // Only the same array proves where the cells are from.
  private void add(
      RowColumns rows,
      String id,
      Row.Put row,
      @Nullable String deletedAt,
      FieldValues converter,
      RestWriter documents) {
    FieldValues.Fitted fitted = converter.of(row.fields().cells());
    byte[] document = documents.document(id, row.json(), row.fields(), fitted);
    int bytesInColumns =
        Math.max(0, RestWriter.wholeBytes(row.json(), row.fields()) - document.length);
    rows.add(id, document, bytesInColumns, row.version(), deletedAt);
    rows.fields.add(fitted);
    rows.isCutFromDocument.add(document == row.fields().cutFrom());
  }

  @Override
  public Set<String> unchanged(Map<String, Row.Put> rows) throws SQLException {
    RowColumns puts = converted(rows, values.uncounted(), rest);
    return givenRows().findUnchanged(connection, dialect.dml(), table, 1, parameters(puts)).stream()
        .map(List::getFirst)
        .collect(Collectors.toSet());
  }

  /**
   * Upserts the rows on the given connection. The additional connections that write a snapshot in
   * parallel call this too, each on its own thread.
   */
  private void upsert(Connection on, RowColumns rows) throws SQLException {
    String sql = rows.mayHaveLargeValues() ? upsertSql(largeValues(on)) : upsert;
    Queries.enqueue(on, sql, parameters(rows).on(on));
  }

  private LargeValues largeValues(Connection on) throws SQLException {
    List<FieldColumn> all = fields.orElse(List.of());
    if (columns.hasUniqueId()) {
      return LargeValues.among(all).withDocument();
    }
    if (PipelinedStatements.isRecording(on)) {
      // While a query waits, another table's statements could end up in the recording.
      return LargeValues.NONE;
    }
    Map<String, String> declared = dialect.metadata().columnTypes(on, shape.name());
    LargeValues ofFields = LargeValues.among(all, dialect, declared);
    String given = cast().isEmpty() ? "text" : columns.documentType();
    return given.equals(declared.get("document")) ? ofFields.withDocument() : ofFields;
  }

  private ArrayParameters parameters(RowColumns rows) {
    ArrayParameters parameters = rows.encoded == null ? withoutTimes(rows) : rows.encoded.copy();
    if (fields.isPresent()) {
      parameters.addTexts(rows.instants());
    }
    return parameters;
  }

  /** Encodes all but {@code changed_at}, which depends on the previous commit. */
  private ArrayParameters withoutTimes(RowColumns rows) {
    ArrayParameters parameters = new ArrayParameters();
    parameters.addTexts(rows.ids);
    parameters.addBytes(rows.documents);
    if (columns.versioned()) {
      parameters.addTexts(rows.versions);
    }
    if (columns.hasDeletedAt()) {
      parameters.addTexts(rows.deletedAt);
    }
    if (fields.isPresent()) {
      List<FieldValues.Fitted> sent = new ArrayList<>(rows.fields);
      for (int row = 0; row < sent.size(); row++) {
        if (rows.isCutFromDocument.get(row)) {
          sent.set(row, nested.leftOut(sent.get(row)));
        }
      }
      parameters.addFields(fields.get(), sent);
      parameters.addMismatches(rows.fields);
    }
    return parameters;
  }

  @Override
  public FieldValues values() {
    return values;
  }

  @Override
  public void close() {
    // Nothing to close: the driver caches the prepared statements.
  }
}
