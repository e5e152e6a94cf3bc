package dev.millrace.targets.iceberg.table;

import dev.millrace.table.ColumnType;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.ExactValue;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/** Maps the types and values of cells to Iceberg's. A value that would change is not stored. */
public final class IcebergValues {
  // Many readers fail a whole query for a time outside these years.
  private static final Instant FIRST_TIME = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59.999999Z");

  private IcebergValues() {}

  /**
   * Returns the type for a new column.
   *
   * @param numbers some values of the field, if it holds numbers
   */
  static Type type(ColumnType type, NumberSurvey numbers) {
    return switch (type) {
      case NUMBER -> numbers.best();
      case BOOLEAN -> Types.BooleanType.get();
      case TIMESTAMP -> Types.TimestampType.withZone();
      case BINARY -> Types.BinaryType.get();
      case TEXT, OBJECT_ID, UUID, JSON -> Types.StringType.get();
    };
  }

  /** Returns a test for the types that hold a number exactly. */
  static Predicate<Type> holders(Object number) {
    BigDecimal digits = decimal(number).map(BigDecimal::stripTrailingZeros).orElse(null);
    return type ->
        type instanceof Types.DecimalType it
            ? digits != null && fits(digits, it)
            : stored(type, number) != null;
  }

  /** Returns a cell's value as a column of this type stores it; null if it cannot. */
  public static @Nullable Object stored(Type type, Object cell) {
    Object value = unwrapped(cell);
    return switch (type.typeId()) {
      case STRING ->
          switch (cell) {
            case Utf8Text text -> new Utf8(text.bytes());
            case byte[] json -> new Utf8(json);
            default -> cell.toString();
          };
      case BOOLEAN -> value.equals("true");
      case BINARY -> value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : null;
      case TIMESTAMP ->
          value instanceof Instant time && !time.isBefore(FIRST_TIME) && !time.isAfter(LAST_TIME)
              ? Long.valueOf(time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000)
              : null;
      case LONG -> value instanceof Long ? value : asLong(value);
      case DOUBLE -> value instanceof Double ? value : asDouble(value);
      case DECIMAL ->
          decimal(value).flatMap(it -> fitted(it, (Types.DecimalType) type)).orElse(null);
      default -> null;
    };
  }

  private static @Nullable Long asLong(Object number) {
    return decimal(number)
        .filter(it -> it.compareTo(BigDecimal.valueOf(it.longValue())) == 0)
        .map(BigDecimal::longValue)
        .orElse(null);
  }

  private static @Nullable Double asDouble(Object number) {
    if (number instanceof Decimal128 it && (it.isNaN() || it.isInfinite())) {
      return it.doubleValue();
    }
    return decimal(number)
        .filter(exact ->
            decimal(exact.doubleValue()).filter(it -> it.compareTo(exact) == 0).isPresent())
        .map(BigDecimal::doubleValue)
        .orElse(null);
  }

  private static Optional<BigDecimal> fitted(BigDecimal number, Types.DecimalType type) {
    return Optional.of(number.stripTrailingZeros())
        .filter(it -> fits(it, type))
        .map(it -> it.setScale(type.scale()));
  }

  private static boolean fits(BigDecimal stripped, Types.DecimalType type) {
    return stripped.signum() == 0
        || (stripped.scale() <= type.scale()
            && stripped.precision() - stripped.scale() <= type.precision() - type.scale());
  }

  /** A double with a fraction counts as the decimal that people see, so 0.1 is a tenth. */
  private static Optional<BigDecimal> decimal(Object number) {
    return switch (number) {
      case BigDecimal it -> Optional.of(it);
      case Long whole -> Optional.of(BigDecimal.valueOf(whole));
      case Double it when Double.isFinite(it) ->
          Optional.of(it == Math.rint(it) ? new BigDecimal(it) : BigDecimal.valueOf(it));
      case Decimal128 it when it.isFinite() && !it.isNaN() ->
          Optional.of(new BigDecimal(it.toString()));
      default -> Optional.empty();
    };
  }

  static Object unwrapped(Object cell) {
    return cell instanceof ExactValue exact ? exact.value() : cell;
  }
}
