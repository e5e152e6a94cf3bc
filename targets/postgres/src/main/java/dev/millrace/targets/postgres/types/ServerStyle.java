package dev.millrace.targets.postgres.types;

import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server that decide whether a text has one meaning there.
 *
 * @param noMoney how the server prints the amount zero, such as {@code $0.00}
 * @param hasDefaultZones whether {@code timezone_abbreviations} has its default
 */
record ServerStyle(String noMoney, boolean hasDefaultZones) {
  private static final Pattern SIGNED =
      Pattern.compile("\\h*+([-+(]?)\\h*+(.{0,40}\\d)\\h*+([-)]?)\\h*+");
  private static final Pattern WITH_POINT = digits(',', '.');
  private static final Pattern WITH_COMMA = digits('.', ',');

  /** India writes groups of two digits before the last group. */
  private static Pattern digits(char thousands, char decimal) {
    return Pattern.compile(
        "(\\d*|[1-9]\\d{0,2}(?:%1$s\\d{2,3})*%1$s\\d{3})(?:[%2$s](\\d+))?"
            .formatted("[" + thousands + "'’\\h]", decimal));
  }

  boolean hasDecimalComma() {
    return noMoney.contains("0,0");
  }

  /**
   * Reads a price such as {@code -$1,200.50} or {@code 12,50}. Returns null if it has the sign of
   * another currency than the server's, or two meanings.
   */
  @Nullable BigDecimal amount(String text) {
    String currency = noMoney.replaceAll("\\h*0(?:[.,]0+)?\\h*", "");
    String bare = text.replace(currency, "");
    Matcher parts = SIGNED.matcher(bare);
    if (!parts.matches() || !(parts.group(1) + parts.group(3)).matches("[-+]?|\\(\\)")) {
      return null;
    }
    BigDecimal byPoint = number(WITH_POINT.matcher(parts.group(2)));
    BigDecimal byComma = number(WITH_COMMA.matcher(parts.group(2)));
    // Only the currency's sign shows whether 1,200 is more than a thousand.
    if (byPoint != null
        && byComma != null
        && byPoint.compareTo(byComma) != 0
        && bare.equals(text)) {
      return null;
    }
    BigDecimal amount =
        byPoint == null || (byComma != null && hasDecimalComma()) ? byComma : byPoint;
    return amount != null && (bare.contains("-") || bare.contains("(")) ? amount.negate() : amount;
  }

  private static @Nullable BigDecimal number(Matcher digits) {
    return digits.matches()
        ? new BigDecimal(
            digits.group(1).replaceAll("\\D", "") + "." + Objects.toString(digits.group(2), ""))
        : null;
  }
}
