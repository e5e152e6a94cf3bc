package dev.millrace.targets.sqlite;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.CellValues;
import dev.millrace.writer.columns.internal.types.Conversion;
import dev.millrace.writer.columns.internal.types.IsoTimes;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts values for a column that a user has declared. SQLite gives the column an affinity by the
 * name of its type (section 3.1 of its page on datatypes), and does not enforce a length.
 */
enum SqliteConversion implements Conversion {
  INTEGER(ColumnType.NUMBER),
  REAL(ColumnType.NUMBER),
  NUMERIC(ColumnType.NUMBER),
  TEXT(ColumnType.TEXT),
  BOOLEAN(ColumnType.BOOLEAN),
  DATETIME(ColumnType.TIMESTAMP),
  DATE(ColumnType.TIMESTAMP),
  BLOB(ColumnType.BINARY),
  /** A column without a type stores each value as it is. */
  ANY(ColumnType.TEXT),
  JSON(ColumnType.TEXT),
  /**
   * Any other name, such as UUID. The column would turn a text that looks like a number into one.
   */
  OTHER(ColumnType.TEXT);

  private final ColumnType valueType;

  SqliteConversion(ColumnType valueType) {
    this.valueType = valueType;
  }

  static SqliteConversion of(String declared) {
    String name = declared.toUpperCase(Locale.ROOT);
    if (name.contains("INT")) {
      return INTEGER;
    } else if (Stream.of("CHAR", "CLOB", "TEXT").anyMatch(name::contains)) {
      return TEXT;
    } else if (name.contains("BLOB")) {
      return BLOB;
    } else if (Stream.of("REAL", "FLOA", "DOUB").anyMatch(name::contains)) {
      return REAL;
    }
    return switch (name.split("[ (]", 2)[0]) {
      case "", "ANY" -> ANY;
      case "NUMERIC", "DECIMAL", "NUMBER" -> NUMERIC;
      case "BOOL", "BOOLEAN" -> BOOLEAN;
      case "DATETIME", "TIMESTAMP", "TIMESTAMPTZ" -> DATETIME;
      case "DATE" -> DATE;
      case "JSON", "JSONB" -> JSON;
      default -> OTHER;
    };
  }

  @Override
  public ColumnType valueType() {
    return valueType;
  }

  @Override
  public @Nullable Object stored(Cell cell) {
    return switch (this) {
      case INTEGER -> cell.type() == ColumnType.BOOLEAN ? truth(cell) : whole(cell);
      case REAL -> number(cell) instanceof Number number ? number.doubleValue() : null;
      case NUMERIC -> number(cell);
      case TEXT -> CellValues.text(cell);
      case BOOLEAN -> truth(cell);
      case DATETIME -> time(cell);
      case DATE -> time(cell) instanceof String time ? time.substring(0, time.indexOf(' ')) : null;
      case BLOB -> ColumnType.BINARY.fitted(cell);
      case ANY -> asItIs(cell);
      case JSON -> cell.type() == ColumnType.NUMBER ? number(cell) : json(cell);
      case OTHER -> cell.type() == ColumnType.TEXT && looksLikeNumber(cell) ? null : asItIs(cell);
    };
  }

  private static @Nullable Object whole(Cell cell) {
    BigDecimal number = CellValues.number(cell);
    return number == null ? null : CellValues.whole(number);
  }

  private static @Nullable Object number(Cell cell) {
    BigDecimal number = CellValues.number(cell);
    if (number == null || !Double.isFinite(number.doubleValue())) {
      return null;
    }
    return Objects.requireNonNullElse(whole(cell), (Object) number.doubleValue());
  }

  private static @Nullable Object truth(Cell cell) {
    return CellValues.truth(cell).map(it -> it ? 1L : 0L).orElse(null);
  }

  private static @Nullable Object time(Cell cell) {
    LocalDateTime time = CellValues.time(cell);
    return time == null
        ? null
        : SqliteValues.INSTANCE.stored(
            ColumnType.TIMESTAMP, IsoTimes.format(time.truncatedTo(ChronoUnit.MILLIS)));
  }

  private static @Nullable Object json(Cell cell) {
    return CellValues.text(new Cell(cell.field(), ColumnType.JSON, ColumnType.JSON.fitted(cell)));
  }

  private static boolean looksLikeNumber(Cell cell) {
    return CellValues.number(
            new Cell(cell.field(), ColumnType.TEXT, String.valueOf(cell.value()).strip()))
        != null;
  }

  private static @Nullable Object asItIs(Cell cell) {
    return switch (cell.type()) {
      case NUMBER -> number(cell);
      case BOOLEAN -> truth(cell);
      case TIMESTAMP -> time(cell);
      case BINARY -> cell.value();
      case TEXT, OBJECT_ID, UUID, JSON -> CellValues.text(cell);
    };
  }

  @Override
  public Object comparable(Object value) {
    return SqliteValues.INSTANCE.comparable(
        value instanceof Integer small ? Long.valueOf(small) : value);
  }
}
