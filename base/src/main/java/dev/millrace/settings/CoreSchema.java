package dev.millrace.settings;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bson.BsonBoolean;
import org.bson.BsonDecimal128;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;

/** What an unquoted scalar means in the core schema of YAML 1.2.2, section 10.3.2. */
public final class CoreSchema {
  private static final Pattern DECIMAL = Pattern.compile("[-+]?[0-9]+");
  private static final Pattern OCTAL = Pattern.compile("0o[0-7]+");
  private static final Pattern HEXADECIMAL = Pattern.compile("0x[0-9a-fA-F]+");
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

  /** A longer scalar is text, because parsing digits takes quadratic time. */
  private static final int MAX_NUMBER_CHARACTERS = 1_000;

  private CoreSchema() {}

  /**
   * Returns a null, a Boolean, a number or a string. An integer has 64 bits; a larger one is a
   * Decimal128, which keeps 34 digits.
   */
  public static BsonValue resolve(String scalar) {
    return switch (scalar) {
      case "", "~", "null", "Null", "NULL" -> BsonNull.VALUE;
      case "true", "True", "TRUE" -> BsonBoolean.TRUE;
      case "false", "False", "FALSE" -> BsonBoolean.FALSE;
      case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" ->
          new BsonDouble(Double.POSITIVE_INFINITY);
      case "-.inf", "-.Inf", "-.INF" -> new BsonDouble(Double.NEGATIVE_INFINITY);
      case ".nan", ".NaN", ".NAN" -> new BsonDouble(Double.NaN);
      default ->
          scalar.length() > MAX_NUMBER_CHARACTERS ? new BsonString(scalar) : numberOrText(scalar);
    };
  }

  /** Parses a whole number in any spelling, such as {@code +16}, {@code 0x10} or {@code 1e3}. */
  static Optional<Long> wholeNumber(String text, long from, long to) {
    BsonValue value = resolve(text);
    double number = value.isNumber() ? value.asNumber().doubleValue() : Double.NaN;
    return number % 1 == 0 && number >= from && number <= to
        ? Optional.of((long) number)
        : Optional.empty();
  }

  private static BsonValue numberOrText(String scalar) {
    if (DECIMAL.matcher(scalar).matches()) {
      return integer(new BigInteger(scalar));
    }
    if (OCTAL.matcher(scalar).matches()) {
      return integer(new BigInteger(scalar.substring(2), 8));
    }
    if (HEXADECIMAL.matcher(scalar).matches()) {
      return integer(new BigInteger(scalar.substring(2), 16));
    }
    return FLOAT.matcher(scalar).matches()
        ? new BsonDouble(Double.parseDouble(scalar))
        : new BsonString(scalar);
  }

  private static BsonValue integer(BigInteger number) {
    return number.bitLength() < Long.SIZE
        ? new BsonInt64(number.longValue())
        : new BsonDecimal128(new Decimal128(new BigDecimal(number, MathContext.DECIMAL128)));
  }
}
