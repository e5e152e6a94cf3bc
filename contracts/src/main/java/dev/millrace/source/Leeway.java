package dev.millrace.source;

import java.math.BigDecimal;

/**
 * How two right results of a view can differ, because MongoDB promises no order of documents.
 *
 * @param order whether the elements of arrays can have another order
 * @param lastDigits whether numbers can be rounded differently, as sums of doubles are
 */
public record Leeway(boolean order, boolean lastDigits) {
  public static final Leeway NONE = new Leeway(false, false);

  /** A double has about 16 digits, and the order of a sum changes only the last few. */
  private static final double RELATIVE_ERROR = 1e-13;

  /**
   * Whether two numbers count as equal. Whole numbers get no tolerance, because they may be counts,
   * ids or dates.
   */
  public boolean areClose(BigDecimal a, BigDecimal b) {
    boolean areWhole = a.stripTrailingZeros().scale() <= 0 && b.stripTrailingZeros().scale() <= 0;
    return (lastDigits && !areWhole)
        ? Math.abs(a.doubleValue() - b.doubleValue()) <= RELATIVE_ERROR * Math.abs(a.doubleValue())
        : a.compareTo(b) == 0;
  }
}
