package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts a value to the type of a column that is no object. Converting a result again does not
 * change it.
 *
 * <p>A {@linkplain Column#isDeclared declared} column takes every value that it can hold, such as a
 * number as text. Any other column takes only those that queries then compare rightly.
 */
record Conversions(JsonMode mode, boolean isNative) {
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

  /** Returns empty if the column cannot hold the value. */
  Optional<Converted> of(Value value, Column column) {
    return switch (column.type()) {
      case DOUBLE, REAL -> number(value, column).flatMap(it -> floating(it, value, column));
      case BIGINT -> integer(value, column).or(() -> milliseconds(value, column));
      case INTEGER, SMALLINT, BYTE -> integer(value, column);
      case NUMERIC ->
          Numerals.of(value)
              .or(() -> Numerals.inText(value))
              .flatMap(it ->
                  numeric(
                      new BigDecimal(it), column.size(), isNative && value instanceof Value.Text));
      case TIMESTAMP ->
          time(value).or(() -> integer(value, column).filter(any -> !mayCountSeconds(value)));
      case TEXT -> text(value, column);
      case BOOLEAN -> truth(value, column);
      case GEO_POINT -> Geometries.point(Wrappers.removedFrom(value));
      case GEO_SHAPE -> Geometries.shape(Wrappers.removedFrom(value));
      case FLOAT_VECTOR -> vector(value);
      case SCALAR -> Optional.of(scalar(Wrappers.removedFrom(value), column));
      case DYNAMIC, STRICT, IGNORED, UNDEFINED -> Optional.empty();
    };
  }

  private static Optional<String> number(Value value, Column column) {
    return Numerals.of(value).or(() -> Numerals.inText(value).filter(any -> column.isDeclared()));
  }

  private Optional<Converted> floating(String digits, Value value, Column column) {
    double nearest = Double.parseDouble(digits);
    Value stored = new Value.Numeral(Double.toString(nearest));
    boolean isDecimal = Wrappers.has(value, Numerals.DECIMAL);
    if (Numerals.isDouble(digits)) {
      // In Extended JSON, the number would read as a double, which MongoDB does not treat as equal.
      boolean becomesOther =
          isDecimal
              && !isNative
              && column.type() == Column.Type.DOUBLE
              && !Numerals.isBinaryExact(new BigDecimal(digits));
      return Optional.of(Converted.of(stored, becomesOther || value instanceof Value.Text));
    }
    // A large integer is usually an id, which must not match its neighbours.
    boolean mayRound =
        (isNative || column.isDeclared()) && (isDecimal || Numerals.isFraction(digits));
    return mayRound && Double.isFinite(nearest)
        ? Optional.of(new Converted(stored, Converted.Loss.DIGITS))
        : Optional.empty();
  }

  private static Optional<Converted> integer(Value value, Column column) {
    return number(value, column)
        .filter(Numerals::isLong)
        .map(it ->
            Converted.of(
                new Value.Numeral(new BigDecimal(it).toBigInteger().toString()),
                value instanceof Value.Text));
  }

  private static Optional<Converted> numeric(
      BigDecimal number, Column.Size size, boolean losesForm) {
    Converted.Loss ifExact = losesForm ? Converted.Loss.FORM : Converted.Loss.NONE;
    BigDecimal rounded =
        number.scale() > size.scale()
            ? number.setScale(size.scale(), RoundingMode.HALF_UP)
            : number;
    return Optional.of(rounded)
        .filter(it -> Numerals.isNumeric(it, size))
        .map(it ->
            new Converted(
                new Value.Numeral(it.toPlainString()),
                it.compareTo(number) == 0 ? ifExact : Converted.Loss.DIGITS));
  }

  /**
   * JavaScript stores milliseconds as a double, and Python seconds. A small one would land in 1970.
   */
  private static boolean mayCountSeconds(Value value) {
    return Numerals.of(value)
        .filter(it -> Numerals.isFraction(it) && Math.abs(Double.parseDouble(it)) < 1e11)
        .isPresent();
  }

  /** A native table has dates in a BIGINT of its own if the column had no type at first. */
  private Optional<Converted> milliseconds(Value value, Column column) {
    return column.isDeclared()
        ? time(value)
        : time(value).filter(any -> isNative).map(it -> Converted.of(it.value(), true));
  }

  /** Returns the milliseconds of a date, of a text with a date, or of a BSON timestamp. */
  private Optional<Converted> time(Value value) {
    boolean isTimestamp = Wrappers.has(value, "$timestamp");
    Optional<Long> millis = value instanceof Value.Text ? Dates.bare(value) : Dates.of(value);
    if (isTimestamp
        && Wrappers.opened(value) instanceof Value.Fields(var parts)
        && parts.get("t") instanceof Value.Numeral seconds) {
      millis = Dates.bare(seconds).map(it -> it * 1000);
    }
    boolean losesForm =
        isTimestamp || (value instanceof Value.Text && isNative && mode != JsonMode.PLAIN);
    return millis
        .map(String::valueOf)
        .filter(Numerals::isLong)
        .map(it -> Converted.of(new Value.Numeral(it), losesForm));
  }

  private Optional<Converted> text(Value value, Column column) {
    if (Wrappers.opened(value) instanceof Value.Text text
        && (isNative || column.isDeclared() || value instanceof Value.Text)) {
      return Optional.of(Converted.exactly(text));
    }
    if (!column.isDeclared()) {
      // An id compares rightly as text, unlike a number or a date.
      return Wrappers.id(value).map(it -> Converted.of(new Value.Text(it), true));
    }
    Optional<String> date = Dates.of(value).map(Dates::sortableText);
    String text =
        date.or(() -> Wrappers.notFinite(value))
            .orElseGet(
                () -> new String(Wrappers.removedFrom(value).json(), StandardCharsets.UTF_8));
    return Optional.of(
        Converted.of(
            new Value.Text(text), date.isEmpty() && !Wrappers.has(value, Numerals.DECIMAL)));
  }

  private static Optional<Converted> truth(Value value, Column column) {
    if (value instanceof Value.Bool) {
      return Optional.of(Converted.exactly(value));
    }
    String word =
        value instanceof Value.Text(String text)
            ? text.toLowerCase(Locale.ROOT)
            : Numerals.of(value).orElse("");
    boolean isTrue = word.matches("true|1(\\.0)?");
    return column.isDeclared() && (isTrue || word.matches("false|0(\\.0)?"))
        ? Optional.of(Converted.of(new Value.Bool(isTrue), true))
        : Optional.empty();
  }

  /**
   * Rounds the numbers to floats, and reports no loss. Almost every embedding needs rounding, so a
   * loss would copy almost every document into {@code data_misfit}.
   */
  private static Optional<Converted> vector(Value value) {
    if (!(value instanceof Value.Elements(var all))) {
      return Optional.empty();
    }
    List<Value> floats =
        all.stream()
            .flatMap(it -> Numerals.of(it).stream())
            .map(Float::valueOf)
            .filter(Float::isFinite)
            .<Value>map(it -> new Value.Numeral(it.toString()))
            .toList();
    return floats.size() == all.size()
        ? Optional.of(Converted.exactly(new Value.Elements(floats)))
        : Optional.empty();
  }

  /** The server pads a {@code CHARACTER}, shortens an IPv6 address, and quotes a {@code BIT}. */
  private static Converted scalar(Value value, Column column) {
    boolean returnsUnchanged =
        value instanceof Value.Text(String text)
            && (column.size().equals(Column.Size.NONE)
                ? IPV4.matcher(text).matches()
                : text.length() == column.size().length() && !text.matches("[01]+"));
    return Converted.of(value, !returnsUnchanged);
  }
}
