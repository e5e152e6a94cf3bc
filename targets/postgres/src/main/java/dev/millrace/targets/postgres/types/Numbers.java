package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.CellValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Conversions to the types for numbers. They accept numbers, and text that is a number. */
final class Numbers {
  private Numbers() {}

  interface NumberConversion extends PostgresConversion {
    @Override
    default ColumnType valueType() {
      return ColumnType.NUMBER;
    }

    /** Returns the digits that the column keeps of a finite number. */
    BigDecimal rounded(BigDecimal number);

    @Override
    default Object comparable(Object value) {
      BigDecimal number = CellValues.number(new Cell("", ColumnType.NUMBER, value));
      return number == null ? value : rounded(number).stripTrailingZeros().toString();
    }
  }

  /**
   * {@code smallint}, {@code integer} or {@code bigint}.
   *
   * @param mayRound whether a fraction is rounded. Otherwise it does not fit
   */
  record Whole(int bits, boolean mayRound) implements NumberConversion {
    @Override
    public @Nullable String stored(Cell cell) {
      BigDecimal number = CellValues.number(cell);
      Long whole = number == null ? null : CellValues.whole(mayRound ? rounded(number) : number);
      return whole != null && BigInteger.valueOf(whole).bitLength() < bits
          ? whole.toString()
          : null;
    }

    @Override
    public BigDecimal rounded(BigDecimal number) {
      return number.setScale(0, RoundingMode.HALF_UP);
    }

    @Override
    public String castType() {
      return "int" + bits / Byte.SIZE;
    }
  }

  /**
   * {@code numeric}.
   *
   * @param precision 0 if it has neither a precision nor a scale
   */
  record Decimal(int precision, int scale) implements NumberConversion {
    /**
     * Reads a type modifier as {@code numeric_typmod_precision} and {@code _scale} do in the
     * server.
     */
    static Decimal of(int modifier) {
      int bits = modifier - Integer.BYTES;
      return bits < 0
          ? new Decimal(0, 0)
          : new Decimal(bits >>> 16, ((bits & 0x7ff) ^ 0x400) - 0x400);
    }

    @Override
    public @Nullable String stored(Cell cell) {
      BigDecimal number = CellValues.number(cell);
      if (number == null) {
        String special = CellValues.notFinite(cell);
        return precision == 0 || "NaN".equals(special) ? special : null;
      }
      if (precision == 0) {
        return number.toString();
      }
      BigDecimal kept = rounded(number);
      if (kept.precision() > precision) {
        return null;
      }
      // The column's own notation lets a repeated snapshot see that a row is unchanged.
      return (kept.compareTo(number) == 0 ? kept : number).toString();
    }

    @Override
    public BigDecimal rounded(BigDecimal number) {
      return precision == 0 ? number : number.setScale(scale, RoundingMode.HALF_UP);
    }

    @Override
    public boolean mayRound() {
      return precision > 0;
    }

    @Override
    public String castType() {
      return "numeric";
    }
  }

  /**
   * {@code money}. The server reads and prints its text by {@code lc_monetary}, where a point can
   * separate thousands. So values travel as {@code numeric}.
   *
   * @param scale the digits of a fraction in the server's currency
   */
  record Money(int scale, ServerStyle server) implements NumberConversion {
    @Override
    public boolean wasTextInHistories() {
      return true;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      BigDecimal number = CellValues.number(cell);
      String text = CellValues.text(cell, ColumnType.TEXT);
      if (number == null && text != null) {
        number = server.amount(text);
      }
      BigDecimal kept = number == null ? null : rounded(number);
      return kept != null && kept.unscaledValue().bitLength() < Long.SIZE
          ? kept.toPlainString()
          : null;
    }

    @Override
    public BigDecimal rounded(BigDecimal number) {
      return number.setScale(scale, RoundingMode.HALF_UP);
    }

    @Override
    public boolean mayRound() {
      return true;
    }

    @Override
    public String castType() {
      return "money";
    }

    @Override
    public Optional<String> neutralType() {
      return Optional.of("numeric");
    }

    @Override
    public String asValueType(String value) {
      return neutral(value);
    }
  }

  /** {@code real} or {@code double precision}. */
  record Floating(boolean isDouble) implements NumberConversion {
    @Override
    public @Nullable String stored(Cell cell) {
      BigDecimal number = CellValues.number(cell);
      if (number == null) {
        return CellValues.notFinite(cell);
      }
      double nearest = nearest(number);
      // The server rejects a number that would become infinite or zero.
      return Double.isFinite(nearest) && (nearest != 0 || number.signum() == 0)
          ? number.toString()
          : null;
    }

    private double nearest(BigDecimal number) {
      return isDouble ? Double.parseDouble(number.toString()) : Float.parseFloat(number.toString());
    }

    @Override
    public BigDecimal rounded(BigDecimal number) {
      double nearest = nearest(number);
      return Double.isFinite(nearest) ? BigDecimal.valueOf(nearest) : number;
    }

    @Override
    public boolean mayRound() {
      return true;
    }

    @Override
    public String castType() {
      return isDouble ? "float8" : "float4";
    }
  }
}
