package dev.millrace.targets.crate.values;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which of CrateDB's types hold a JSON number without rounding. */
final class Numerals {
  static final String DECIMAL = "$numberDecimal";
  static final String DOUBLE = "$numberDouble";
  static final String LONG = "$numberLong";

  /** A double preserves every number with up to this many digits. */
  private static final int EXACT_DIGITS = 15;

  private static final BigDecimal LOWEST = BigDecimal.valueOf(Long.MIN_VALUE);
  private static final BigDecimal HIGHEST = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final Pattern FINITE =
      Pattern.compile("-?(0|[1-9]\\d{0,40})(\\.\\d{1,40})?([eE][+-]?\\d{1,4})?");

  private static final Pattern IN_TEXT =
      Pattern.compile("[-+]?\\d{1,40}(\\.\\d{1,40})?([eE][+-]?\\d{1,4})?");

  private Numerals() {}

  /** The digits of a finite number, with or without a wrapper of Extended JSON. */
  static Optional<String> of(Value value) {
    if (value instanceof Value.Numeral(String digits)) {
      return Optional.of(digits);
    }
    Value inner =
        value.unwrapped(DECIMAL).unwrapped(DOUBLE).unwrapped(LONG).unwrapped("$numberInt");
    return (value instanceof Value.Fields
            && inner instanceof Value.Text(String text)
            && FINITE.matcher(text).matches())
        ? Optional.of(text)
        : Optional.empty();
  }

  /** Whether CrateDB reads it as a floating-point number. */
  static boolean isFraction(String number) {
    return number.indexOf('.') >= 0 || hasExponent(number);
  }

  /** Whether the number is not whole. */
  static boolean hasFraction(String number) {
    return isFraction(number) && new BigDecimal(number).stripTrailingZeros().scale() > 0;
  }

  private static boolean hasExponent(String number) {
    return number.indexOf('E') >= 0 || number.indexOf('e') >= 0;
  }

  /** Whether the magnitude is at least 2^53, above which doubles cannot hold every integer. */
  static boolean isLarge(String number) {
    return Math.abs(Double.parseDouble(number)) >= 0x1p53;
  }

  /**
   * Whether a {@code BIGINT} holds the number. CrateDB reserves the lowest and the highest value.
   */
  static boolean isLong(String number) {
    if (number.length() <= EXACT_DIGITS && !isFraction(number)) {
      return true;
    }
    BigDecimal value = new BigDecimal(number);
    if (value.signum() == 0) {
      return !number.startsWith("-");
    }
    return value.stripTrailingZeros().scale() <= 0
        && value.compareTo(LOWEST) > 0
        && value.compareTo(HIGHEST) < 0
        && (!isFraction(number) || isBinaryExact(value));
  }

  /** Whether a {@code DOUBLE PRECISION} returns the same digits. */
  static boolean isDouble(String number) {
    if (number.length() <= EXACT_DIGITS && !hasExponent(number)) {
      return true;
    }
    double stored = Double.parseDouble(number);
    if (Double.toString(stored).equals(number)) {
      return true;
    }
    BigDecimal value = new BigDecimal(number);
    return Double.isFinite(stored)
        && BigDecimal.valueOf(stored).compareTo(value) == 0
        && (isFraction(number) || isBinaryExact(value));
  }

  /** Whether a {@code REAL} returns the same digits. */
  static boolean isReal(String number) {
    float stored = Float.parseFloat(number);
    return Float.isFinite(stored)
        && new BigDecimal(Float.toString(stored)).compareTo(new BigDecimal(number)) == 0;
  }

  /** Whether a signed integer of this many bits holds the number. */
  static boolean isInteger(String number, int bits) {
    return isLong(number) && new BigDecimal(number).toBigInteger().bitLength() < bits;
  }

  static boolean isBinaryExact(BigDecimal value) {
    return Double.isFinite(value.doubleValue())
        && new BigDecimal(value.doubleValue()).compareTo(value) == 0;
  }

  /** Reads a number that is stored as text, also with a plus sign or leading zeros. */
  static Optional<String> inText(Value value) {
    return value instanceof Value.Text(String text) && IN_TEXT.matcher(text).matches()
        ? Optional.of(new BigDecimal(text).toString())
        : Optional.empty();
  }

  static int integerDigits(BigDecimal number) {
    return number.signum() == 0 ? 0 : Math.max(0, number.precision() - number.scale());
  }

  /** Whether a {@code NUMERIC} of this size holds the number without rounding. */
  static boolean isNumeric(BigDecimal number, Column.Size size) {
    return integerDigits(number) <= size.length() - size.scale()
        && (number.scale() <= size.scale() || number.stripTrailingZeros().scale() <= size.scale());
  }
}
