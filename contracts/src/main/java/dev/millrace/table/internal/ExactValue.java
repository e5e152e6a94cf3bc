package dev.millrace.table.internal;

/**
 * The value of a cell, for a target that has binary types for numbers and times.
 *
 * @param value a {@link Double}, a {@link org.bson.types.Decimal128}, an {@link java.time.Instant},
 *     or a {@link java.math.BigDecimal} that was read from text
 * @param text the same value for a column of text or JSON
 */
public record ExactValue(Object value, String text) {
  @Override
  public String toString() {
    return text;
  }
}
