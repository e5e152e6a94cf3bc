package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Utf8Text;
import dev.millrace.targets.postgres.types.PostgresConversion;
import dev.millrace.targets.postgres.types.PostgresJson;
import dev.millrace.targets.postgres.types.TypeCatalog;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of fields for PostgreSQL: to text that the server parses, or to bytes.
 *
 * @param encoding the database's encoding
 */
public record PostgresValues(ServerEncoding encoding) implements ColumnValues {
  /** The system columns of each table (PostgreSQL's documentation, section 5.6). */
  private static final Set<String> SYSTEM =
      Set.of("tableoid", "xmin", "cmin", "xmax", "cmax", "ctid");

  @Override
  public String definition(ColumnType type) {
    return switch (type) {
      case NUMBER -> "NUMERIC";
      case TEXT -> "TEXT";
      // The same collation as id, so that a join of the two can use their indexes.
      case OBJECT_ID -> "TEXT COLLATE \"C\"";
      case BOOLEAN -> "BOOLEAN";
      case TIMESTAMP -> "TIMESTAMPTZ";
      case UUID -> "UUID";
      case BINARY -> "BYTEA";
      case JSON -> "JSONB";
    };
  }

  @Override
  public Optional<Conversion> conversion(FieldColumn column, ColumnDefinition definition) {
    return TypeCatalog.conversion(column, definition);
  }

  @Override
  public boolean acceptsText(ColumnDefinition column) {
    return column.conversion().valueType() == ColumnType.TEXT;
  }

  @Override
  public boolean mayRound(FieldColumn column) {
    return PostgresConversion.of(column).map(PostgresConversion::mayRound).orElse(true);
  }

  @Override
  public String asValueType(FieldColumn column, String value) {
    return PostgresConversion.of(column).map(it -> it.asValueType(value)).orElse(value);
  }

  @Override
  public String constant(String sqlType, String expression) {
    return "CAST(CAST(%s AS %s) AS TEXT)".formatted(expression, sqlType);
  }

  @Override
  public String constant(UserType type, String expression) {
    return ((PostgresConversion) type.conversion())
        .asText("CAST(%s AS %s)".formatted(expression, type.sql()));
  }

  @Override
  public boolean isReserved(String name) {
    return name.isEmpty() || SYSTEM.contains(name);
  }

  @Override
  public @Nullable Object stored(ColumnType type, Object value) {
    return switch (value) {
      case byte[] json when type == ColumnType.JSON -> PostgresJson.escapeNul(json);
      case byte[] bytes -> bytes;
      default -> {
        String text = value.toString();
        yield encoding.canStore(text) ? text : null;
      }
    };
  }

  @Override
  public int columnsWithRoom(List<FieldColumn> columns, @Nullable Object[] stored) {
    return RowWidth.columnsWithRoom(columns, stored);
  }

  @Override
  public String parameter(FieldColumn column) {
    return PostgresConversion.of(column)
        .map(it -> it.cast("?"))
        .orElseGet(() -> "CAST(? AS %s)".formatted(typeName(column.type())));
  }

  @Override
  public String selected(FieldColumn column) {
    String name = Identifiers.quote(column.name());
    return switch (travelsAs(column)) {
      // Select the same text that Millrace writes for a time, also for years after 9999 and BC.
      // Only a time that was text can need six digits after the point.
      case TIMESTAMP ->
          "replace(to_char(%1$s AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"'), '000Z', 'Z') || CASE WHEN %1$s < '0001-01-01 00:00:00+00' THEN ' BC' ELSE '' END"
              // A user may have altered the column to text.
              .formatted("CAST(%s AS TIMESTAMPTZ)".formatted(name));
      case BINARY -> name;
      default ->
          PostgresConversion.of(column)
              .map(it -> it.asText(name))
              .orElseGet(() -> "CAST(%s AS TEXT)".formatted(name));
    };
  }

  @Override
  public @Nullable Object read(ResultSet row, int at, FieldColumn column) throws SQLException {
    if (column.userType() != null) {
      return row.getString(at);
    }
    ColumnType type = column.type();
    if (type == ColumnType.TEXT) {
      // The server sends UTF-8 whatever the database's encoding is.
      byte[] text = row.getBytes(at);
      return text == null ? null : Utf8Text.of(text);
    }
    return type.isBytes() ? row.getBytes(at) : row.getString(at);
  }

  @Override
  public Object original(ColumnType type, Object stored) {
    return stored instanceof Utf8Text ? stored.toString() : stored;
  }

  @Override
  public String mismatchesType() {
    return "TEXT[]";
  }

  @Override
  public String mismatchesParameter() {
    return "ARRAY(SELECT jsonb_array_elements_text(CAST(? AS JSONB)))";
  }

  @Override
  public String selectedMismatches() {
    return "CAST(to_jsonb(%s) AS TEXT)".formatted(TableShape.MISMATCHES);
  }

  @Override
  public String time() {
    return "CAST(? AS TIMESTAMPTZ)";
  }

  /** Returns the type whose form the column's stored values have. Converted values are text. */
  static ColumnType travelsAs(FieldColumn column) {
    return column.userType() == null ? column.type() : ColumnType.TEXT;
  }

  /**
   * Returns the expression that casts a {@code text} or {@code bytea} value to the column's type.
   */
  static String cast(FieldColumn column, String parameter) {
    return PostgresConversion.of(column)
        .map(it -> it.cast(parameter))
        .orElseGet(() -> cast(column.type(), parameter));
  }

  private static String cast(ColumnType type, String parameter) {
    return switch (type) {
      case NUMBER -> parameter + "::numeric";
      case TEXT, OBJECT_ID, BINARY -> parameter;
      case BOOLEAN -> parameter + "::boolean";
      case TIMESTAMP -> parameter + "::timestamptz";
      case UUID -> parameter + "::uuid";
      case JSON -> "convert_from(%s, 'UTF8')::jsonb".formatted(parameter);
    };
  }
}
