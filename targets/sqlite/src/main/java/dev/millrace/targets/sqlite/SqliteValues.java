package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.ColumnValues;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.ExactValue;
import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.types.CellValues;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.IsoTimes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of fields to SQLite's types: 64-bit integers, doubles, text and bytes. Times
 * are text in the format of SQLite's date functions, so queries can compare them with the results
 * of these.
 */
enum SqliteValues implements ColumnValues {
  INSTANCE;

  /** DuckDB and SQLAlchemy read text in a column of this type as times. */
  static final String DATETIME = "DATETIME";

  /** The length of {@code 2026-11-21T12:00:00.000Z}. Times after 9999 or BC are longer. */
  private static final int TIME_LENGTH = 24;

  private static final Pattern DIGITS = Pattern.compile("-?\\d+");

  @Override
  public String definition(ColumnType type) {
    return switch (type) {
      case NUMBER -> NumberDeclaration.INTEGER.sql();
      case BOOLEAN -> "BOOLEAN";
      case BINARY -> "BLOB";
      case TIMESTAMP -> DATETIME;
      case TEXT, OBJECT_ID, UUID, JSON -> "TEXT";
    };
  }

  /** To widen the column afterwards, SQLite would read the definitions of all tables again. */
  @Override
  public String numberDefinition(Object number) {
    return NumberDeclaration.of(stored(ColumnType.NUMBER, number)).sql();
  }

  /** Older versions declared times as TEXT. */
  @Override
  public boolean isDeclaredAs(ColumnType type, @Nullable String sqlType) {
    return definition(type).equalsIgnoreCase(sqlType)
        || (type == ColumnType.NUMBER && NumberDeclaration.named(sqlType).isPresent())
        || (type == ColumnType.TIMESTAMP && "TEXT".equalsIgnoreCase(sqlType));
  }

  /** SQLite cannot alter a type, so only a declared column has a user's. */
  @Override
  public Optional<Conversion> conversion(FieldColumn column, ColumnDefinition definition) {
    return column.isDeclared() ? Optional.of(definition.conversion()) : Optional.empty();
  }

  /**
   * A cast differs from a column's affinity for a time, for example, which it would cut to its
   * year.
   */
  @Override
  public String constant(String sqlType, String expression) {
    return switch (SqliteConversion.of(sqlType)) {
      case TEXT -> "CAST(%s AS TEXT)".formatted(expression);
      case INTEGER, REAL, NUMERIC, BOOLEAN ->
          "CASE WHEN CAST(%1$s AS NUMERIC) = %1$s THEN CAST(%1$s AS NUMERIC) ELSE %1$s END"
              .formatted(expression);
      default -> expression;
    };
  }

  @Override
  public boolean isReserved(String name) {
    return name.isEmpty();
  }

  @Override
  public @Nullable Object stored(ColumnType type, Object value) {
    return switch (type) {
      case NUMBER -> value instanceof Long number ? number : number(value.toString());
      case BOOLEAN -> value.equals("true") ? 1 : 0;
      case TIMESTAMP -> {
        String time = value.toString();
        yield time.length() == TIME_LENGTH
            ? time.substring(0, 10) + " " + time.substring(11, TIME_LENGTH - 1)
            : null;
      }
      case JSON -> Utf8Text.of((byte[]) value);
      case TEXT, OBJECT_ID -> value instanceof Utf8Text ? value : value.toString();
      case UUID, BINARY -> value;
    };
  }

  /** Accepts what the widest declaration holds. A text is not rounded, as a decimal would be. */
  @Override
  public @Nullable Object storedFromText(FieldColumn column, Object value) {
    return switch (value instanceof ExactValue exact ? exact.value() : value) {
      case BigDecimal number -> exactly(number);
      case Instant time ->
          stored(
              ColumnType.TIMESTAMP,
              IsoTimes.format(
                  LocalDateTime.ofInstant(time, ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS)));
      default -> value;
    };
  }

  private static @Nullable Object exactly(BigDecimal number) {
    Long whole = CellValues.whole(number);
    if (whole != null) {
      return whole;
    }
    double nearest = number.doubleValue();
    return Double.isFinite(nearest) && BigDecimal.valueOf(nearest).compareTo(number) == 0
        ? nearest
        : null;
  }

  @Override
  public ColumnStorage storageOf(Connection connection, String table) {
    return new SqliteTableValues(connection, table);
  }

  /**
   * Converts a double or a decimal to a double, or to a long if it is whole and a double would
   * round it. Returns null for NaN, infinities, and decimals beyond the range of a double.
   */
  private static @Nullable Object number(String text) {
    if (!Character.isDigit(text.charAt(text.length() - 1))) {
      return null;
    }
    double number = Double.parseDouble(text);
    if (Math.abs(number) >= NumberDeclaration.EXACT_IN_DOUBLE && DIGITS.matcher(text).matches()) {
      BigInteger whole = new BigInteger(text);
      if (whole.bitLength() < Long.SIZE) {
        return whole.longValue();
      }
    }
    return Double.isFinite(number) ? number : null;
  }

  /** A column returns 25 or 25.0 for either value, depending on its declaration. */
  @Override
  public Object comparable(Object stored) {
    return stored instanceof Double it && it == Math.rint(it) && Math.abs(it) < 0x1p63
        ? it.longValue()
        : stored;
  }

  @Override
  public String parameter(FieldColumn column) {
    if (column.userType() != null) {
      return "?";
    }
    return switch (column.type()) {
      // The cast turns UTF-8 bytes into text, so no String is needed.
      case TEXT, OBJECT_ID, JSON -> "CAST(? AS TEXT)";
      case NUMBER, BOOLEAN, TIMESTAMP, UUID, BINARY -> "?";
    };
  }

  /** Sets a parameter to a value as {@link #stored} returns it. */
  void set(PreparedStatement statement, int at, ColumnType type, @Nullable Object stored)
      throws SQLException {
    if (stored instanceof Utf8Text text) {
      statement.setBytes(at, text.bytes());
    } else {
      statement.setObject(at, stored);
    }
  }

  @Override
  public String selected(FieldColumn column) {
    return SqliteDialect.quote(column.name());
  }

  @Override
  public @Nullable Object read(ResultSet row, int at, FieldColumn column) throws SQLException {
    return row.getObject(at);
  }

  @Override
  public Object original(ColumnType type, Object stored) {
    if (stored instanceof byte[]) {
      return stored;
    }
    String text = stored.toString();
    return switch (type) {
      case BOOLEAN -> text.equals("1") ? "true" : "false";
      case TIMESTAMP -> text.replace(' ', 'T') + "Z";
      case JSON, BINARY -> text.getBytes(StandardCharsets.UTF_8);
      case NUMBER ->
          stored instanceof Long || stored instanceof Integer
              ? Long.valueOf(text)
              : text.replaceFirst("\\.0$", "");
      case TEXT, OBJECT_ID, UUID -> text;
    };
  }

  @Override
  public String mismatchesType() {
    return "TEXT";
  }

  @Override
  public String mismatchesParameter() {
    return "?";
  }

  @Override
  public String selectedMismatches() {
    return TableShape.MISMATCHES;
  }

  @Override
  public String time() {
    return "datetime(?)";
  }
}
