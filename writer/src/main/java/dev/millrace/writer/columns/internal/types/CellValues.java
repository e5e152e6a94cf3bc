package dev.millrace.writer.columns.internal.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a cell as the kind of value that a user's column needs. Text counts only in a spelling that
 * has one meaning everywhere. Each method returns null for any other value.
 */
public final class CellValues {
  /** The limits keep the arithmetic quick. A Decimal128 needs 34 digits and an exponent of four. */
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d{1,500}(\\.\\d{0,500})?|\\.\\d{1,500})([eE][+-]?\\d{1,4})?");

  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private static final Pattern UUID =
      Pattern.compile(
          "(\\p{XDigit}{8})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})-?(\\p{XDigit}{12})");

  private CellValues() {}

  /**
   * Returns the text of any value except binary data. A number has no exponent, and an object or
   * array is JSON.
   */
  public static @Nullable String text(Cell cell) {
    Object value = cell.value();
    if (value instanceof byte[] bytes) {
      return cell.type() == ColumnType.JSON ? new String(bytes, StandardCharsets.UTF_8) : null;
    }
    BigDecimal number = cell.type() == ColumnType.NUMBER ? number(cell) : null;
    return number != null ? number.toPlainString() : Objects.toString(value, null);
  }

  /** Returns the text of a cell that has this type, or is text. */
  public static @Nullable String text(Cell cell, ColumnType type) {
    Object value = cell.value();
    return value != null && (cell.type() == type || cell.type() == ColumnType.TEXT)
        ? value.toString()
        : null;
  }

  /** Returns a finite number. */
  public static @Nullable BigDecimal number(Cell cell) {
    if (cell.value() instanceof Long whole) {
      return BigDecimal.valueOf(whole);
    }
    String text = text(cell, ColumnType.NUMBER);
    return text != null && NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
  }

  /** Returns {@code NaN}, {@code Infinity} or {@code -Infinity}. */
  public static @Nullable String notFinite(Cell cell) {
    String text = text(cell, ColumnType.NUMBER);
    return text != null && NOT_FINITE.contains(text) ? text : null;
  }

  /** Returns a number without a fraction that fits 64 bits. */
  public static @Nullable Long whole(BigDecimal number) {
    try {
      return number.longValueExact();
    } catch (ArithmeticException hasFractionOrIsTooLarge) {
      return null;
    }
  }

  /** Reads a boolean, the words true and false, and the numbers 1 and 0. */
  public static Optional<Boolean> truth(Cell cell) {
    String text = cell.type().isBytes() ? null : text(cell);
    return switch (text == null ? "" : text.toLowerCase(Locale.ROOT)) {
      case "true", "1" -> Optional.of(true);
      case "false", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Returns a UUID in lower case, with hyphens. */
  public static @Nullable String uuid(Cell cell) {
    String text = text(cell, ColumnType.UUID);
    Matcher parts = UUID.matcher(text == null ? "" : text);
    return parts.matches() ? parts.replaceFirst("$1-$2-$3-$4-$5").toLowerCase(Locale.ROOT) : null;
  }

  /** Returns a date, or a text in ISO 8601, as a time in UTC. */
  public static @Nullable LocalDateTime time(Cell cell) {
    String text = text(cell, ColumnType.TIMESTAMP);
    return text == null ? null : IsoTimes.parse(text);
  }
}
