package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.RowFields;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.StoredDocuments;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.internal.types.UserType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/** Finds the fields whose values a column has, by comparing some rows with their documents. */
final class ColumnEvidence {
  /** How many rows with a value are compared. */
  private static final int ROWS = 100;

  private final Dialect dialect;
  private final Connection connection;

  /** One for each format of {@code document}, because the record of that can be lost too. */
  private final List<DocumentCells> readers;

  /**
   * What the rows with a value in the column show.
   *
   * @param fields the fields of their documents, each with the type of a value
   * @param equal each field, with each type, that gives the column's value in all of them
   */
  record Found(boolean hasValues, Map<String, ColumnType> fields, Set<FieldColumn> equal) {}

  ColumnEvidence(Dialect dialect, Connection connection, TableOptions config) {
    this.dialect = dialect;
    this.connection = connection;
    this.readers =
        List.of(
            new DocumentCells(config, Layout.TYPED), new DocumentCells(config, Layout.UPGRADED));
  }

  /**
   * @param table a collection's table, a child table or a history
   * @param types the types that the column can have, all with its SQL type. If there are none, no
   *     field is equal
   */
  Found of(TableColumns table, String column, List<ColumnType> types) throws SQLException {
    FieldColumn read =
        new FieldColumn("", column, types.isEmpty() ? ColumnType.TEXT : types.getFirst());
    String held = dialect.quoted(table.name());
    String key = table.isChildTable() ? ChildTables.PARENT : "id";
    String hasValue = dialect.quotedColumn(column) + " IS NOT NULL";
    String page =
        new KeyRanges(connection, dialect, table.name(), key).forPage(hasValue, null, ROWS);
    String document = "document, 0";
    if (table.isChildTable()) {
      String parent =
          new RelatedTables(dialect, connection).named(table.name()).orElseThrow().table();
      document =
          "(SELECT p.document FROM %s AS p WHERE p.id = millrace_row.%s), %s"
              .formatted(dialect.quoted(parent), key, ChildTables.POSITION);
    }
    Tally tally = new Tally(table, read, types);
    Queries.select(
        connection,
        "SELECT %s, %s, %s FROM %s AS millrace_row WHERE %s AND %s LIMIT %s"
            .formatted(
                key, document, dialect.columnValues().selected(read), held, hasValue, page, ROWS),
        tally::add);
    Set<FieldColumn> equal = new LinkedHashSet<>(tally.equalRows.keySet());
    equal.removeIf(it -> !Objects.equals(tally.equalRows.get(it), tally.rows));
    return new Found(tally.rows > 0, tally.fields, equal);
  }

  /**
   * Whether a declared column of a collection's table has only its field's values. It reads all
   * rows with a value, because a single one that differs can be a user's correction.
   *
   * @param hasValue the condition for the rows to compare
   */
  boolean hasValuesOf(TableColumns table, FieldColumn column, String hasValue) throws SQLException {
    KeyRanges ranges = new KeyRanges(connection, dialect, table.name());
    Set<Boolean> areEqual = new HashSet<>();
    List<String> ids = new ArrayList<>();
    do {
      String after = ids.isEmpty() ? null : ids.getLast();
      ids.clear();
      Queries.select(
          connection,
          "SELECT id, document, %s FROM %s WHERE %s%s ORDER BY id LIMIT %s"
              .formatted(
                  dialect.columnValues().selected(column),
                  dialect.quoted(table.name()),
                  ranges.forPage(hasValue, after, ROWS),
                  after == null ? "" : " AND id > " + dialect.dml().literal(after),
                  ROWS),
          row -> {
            ids.add(row.getString(1));
            compare(table, column, row).ifPresent(areEqual::add);
          });
    } while (ids.size() == ROWS && !areEqual.contains(false));
    return areEqual.equals(Set.of(true));
  }

  /** Empty if the row shows nothing, because the database has computed its value. */
  private Optional<Boolean> compare(TableColumns table, FieldColumn column, ResultSet row)
      throws SQLException {
    String json = Objects.requireNonNullElse(row.getString(2), "{}");
    Object stored = dialect.columnValues().read(row, 3, column);
    List<Cell> cells = readings(table.namespace(), row.getString(1), json, column).toList();
    UserType type = column.userType();
    if (cells.isEmpty() && column.hasComputedDefault()) {
      return Optional.empty();
    }
    return Optional.of(
        (type == null || type.conversion().isComparable())
            && cells.stream().anyMatch(cell -> gives(column, cell, stored)));
  }

  /**
   * Returns what a field's value in a stored document can have been. Binary data looks like text.
   */
  private Stream<Cell> readings(Namespace namespace, String id, String json, FieldColumn column) {
    return readers.stream()
        .flatMap(reader ->
            reader.read(namespace, id, json).cells().stream()
                .filter(cell -> cell.field().equals(column.field()))
                .flatMap(
                    cell -> Stream.of(cell, reader.typed(namespace, cell, ColumnType.BINARY))));
  }

  private boolean gives(FieldColumn column, Cell cell, @Nullable Object stored) {
    FieldValues values = new FieldValues(dialect.columnValues(), List.of(column.asMap()));
    Object wanted = values.of(List.of(cell)).stored()[0];
    return wanted != null
        && stored != null
        && isSame(
            column.valueType(),
            values.comparable(column, wanted),
            values.comparable(column, stored));
  }

  /** Counts, for each field and type, the rows in which it gives the column's value. */
  private final class Tally {
    private final TableColumns table;
    private final FieldColumn read;
    private final List<ColumnType> types;
    private final Map<String, ColumnType> fields = new LinkedHashMap<>();
    private final Map<FieldColumn, Integer> equalRows = new LinkedHashMap<>();
    private int rows;

    Tally(TableColumns table, FieldColumn read, List<ColumnType> types) {
      this.table = table;
      this.read = read;
      this.types = types;
    }

    void add(ResultSet row) throws SQLException {
      String json = row.getString(2);
      if (json == null) {
        // A child row without its parent, which the snapshot removes.
        return;
      }
      rows++;
      Object stored = dialect.columnValues().read(row, 4, read);
      Set<FieldColumn> equal = new LinkedHashSet<>();
      for (DocumentCells reader : readers) {
        RowFields document = reader.read(table.namespace(), row.getString(1), json);
        for (Cell cell : table.rowsOf(document).skip(row.getInt(3)).findFirst().orElse(List.of())) {
          fields.putIfAbsent(cell.field(), cell.type());
          for (ColumnType type : types) {
            FieldColumn column = new FieldColumn(cell.field(), read.name(), type);
            if (gives(column, reader.typed(table.namespace(), cell, type), stored)) {
              equal.add(column);
            }
          }
        }
      }
      equal.forEach(it -> equalRows.merge(it, 1, Integer::sum));
    }
  }

  private static boolean isSame(ColumnType type, Object one, Object other) {
    if (Objects.deepEquals(one, other)) {
      return true;
    }
    try {
      return switch (type) {
        case BINARY -> false;
        case NUMBER -> new BigDecimal(text(one)).compareTo(new BigDecimal(text(other))) == 0;
        case JSON -> parsed(one).equals(parsed(other));
        default -> text(one).equals(text(other));
      };
    } catch (NumberFormatException | JsonParseException e) {
      return false;
    }
  }

  private static BsonDocument parsed(Object json) {
    return StoredDocuments.plain("{\"value\": " + text(json) + "}");
  }

  private static String text(Object value) {
    return value instanceof byte[] utf8
        ? new String(utf8, StandardCharsets.UTF_8)
        : value.toString();
  }
}
