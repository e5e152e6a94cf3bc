package dev.millrace.views.remembered;

import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Tolerance;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.bson.BsonArray;
import org.bson.BsonDecimal128;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/**
 * A {@code $sum} or an {@code $avg} without rounding, so that a term can be taken back. The types
 * and the digits of its value follow MongoDB's {@code accumulator_sum.cpp} and {@code summation.h}.
 */
final class ExactSum implements Accumulator {
  /**
   * The kind of NaN, the infinities, and huge or tiny numbers. The total leaves them out, so
   * MongoDB must compute a sum that has one.
   */
  private static final Kind EXTREME = new Kind(BsonType.UNDEFINED, 0, 0);

  private static final int MAX_DIGITS = 200;
  private static final int DOUBLE_BITS = 53;

  private final boolean isAverage;
  private final Tolerance tolerance;
  private final Map<Kind, Long> kinds = new HashMap<>();
  private BigDecimal total = BigDecimal.ZERO;

  /**
   * What a term means for the type and the rounding of the sum.
   *
   * @param bits the term's magnitude is below two to this power
   * @param scale its digits after the point. A double has as many binary ones.
   */
  private record Kind(BsonType type, int bits, int scale) {}

  ExactSum(boolean isAverage, Tolerance tolerance) {
    this.isAverage = isAverage;
    this.tolerance = tolerance;
  }

  @Override
  public void change(BsonValue term, int sign) {
    if (!(term instanceof BsonNumber number)) {
      return;
    }
    Kind kind = EXTREME;
    BigDecimal exact = ValueOrder.exact(term).orElse(null);
    if (exact != null && Math.abs(exact.scale()) < MAX_DIGITS && exact.precision() < MAX_DIGITS) {
      total = sign > 0 ? total.add(exact) : total.subtract(exact);
      int bits = Math.getExponent(term.isDouble() ? number.doubleValue() : exact.doubleValue()) + 1;
      // Most fractions of a double fill all its bits. Rounding their scales up keeps the kinds few.
      int scale =
          term.isDouble() ? Math.ceilDiv(exact.scale(), Byte.SIZE) * Byte.SIZE : exact.scale();
      kind = new Kind(term.getBsonType(), bits, scale);
    }
    if (kinds.merge(kind, (long) sign, Long::sum) < 0) {
      throw Accumulator.neverAdded();
    }
    kinds.remove(kind, 0L);
  }

  @Override
  public Optional<BsonValue> value() {
    long count = count();
    if (count == 0) {
      return Optional.of(isAverage ? BsonNull.VALUE : new BsonInt32(0));
    }
    if (kinds.containsKey(EXTREME)) {
      return Optional.empty();
    }
    if (has(BsonType.DECIMAL128)) {
      return asDecimal(count);
    }
    int bits = total.toBigInteger().bitLength();
    if (isAverage || has(BsonType.DOUBLE) || bits >= Long.SIZE) {
      return !dependsOnOrder() || tolerance.accepts(asDouble(-1), asDouble(1))
          ? Optional.of(new BsonDouble(asDouble(0)))
          : Optional.empty();
    }
    boolean isInt = bits < Integer.SIZE && !has(BsonType.INT64);
    return Optional.of(isInt ? new BsonInt32(total.intValue()) : new BsonInt64(total.longValue()));
  }

  /**
   * MongoDB carries each rounding error over to the next term. So before the final rounding, its
   * sum is off by less than the last bit of the largest term, whatever the order of the documents
   * is.
   *
   * @param side -1 for the least result that MongoDB can have, 1 for the greatest, 0 for the exact
   *     one
   */
  private double asDouble(int side) {
    long count = count();
    int bits = greatest(Kind::bits);
    boolean losesNothing =
        count <= 2 || Math.scalb((double) count, bits + greatest(Kind::scale) - DOUBLE_BITS) <= 1;
    BigDecimal error =
        new BigDecimal(losesNothing ? 0 : Math.scalb((double) side, bits - DOUBLE_BITS));
    return total.add(error).doubleValue() / (isAverage ? count : 1);
  }

  boolean dependsOnOrder() {
    return asDouble(-1) != asDouble(1);
  }

  /** Whether MongoDB can find two sums equal, of which at least one has doubles. */
  boolean isNear(@Nullable Accumulator other) {
    return other instanceof ExactSum it
        && (has(BsonType.DOUBLE) || it.has(BsonType.DOUBLE))
        && asDouble(-1) <= it.asDouble(1)
        && it.asDouble(-1) <= asDouble(1);
  }

  private long count() {
    return kinds.values().stream().mapToLong(it -> it).sum();
  }

  /** MongoDB rounds to 34 digits after each term, and keeps the trailing zeros of decimals. */
  private Optional<BsonValue> asDecimal(long count) {
    int written = Math.max(0, greatest(it -> it.type() == BsonType.DECIMAL128 ? it.scale() : 0));
    BigDecimal sum =
        total
            .setScale(Math.max(written, total.stripTrailingZeros().scale()))
            .round(MathContext.DECIMAL128);
    BigDecimal value =
        isAverage ? sum.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128) : sum;
    double largestSum = Math.scalb((double) count, greatest(Kind::bits));
    boolean losesNothing =
        Math.log10(largestSum) + greatest(Kind::scale) < MathContext.DECIMAL128.getPrecision();
    double error = count * largestSum * 1e-31 + Math.ulp(value.doubleValue());
    return losesNothing
            || tolerance.accepts(value.doubleValue() - error, value.doubleValue() + error)
        ? Optional.of(new BsonDecimal128(new Decimal128(value)))
        : Optional.empty();
  }

  private boolean has(BsonType type) {
    return kinds.keySet().stream().anyMatch(it -> it.type() == type);
  }

  private int greatest(ToIntFunction<Kind> property) {
    return kinds.keySet().stream().mapToInt(property).max().orElse(0);
  }

  @Override
  public int bytes() {
    return 200 + 70 * kinds.size();
  }

  @Override
  public BsonArray saved() {
    BsonArray saved = Bson.array(new BsonString(total.toString()));
    kinds.forEach((it, count) ->
        LongStream.of(it.type().getValue(), it.bits(), it.scale(), count)
            .forEach(number -> saved.add(new BsonInt64(number))));
    return saved;
  }

  @Override
  public void restore(Iterator<BsonValue> saved) {
    total = new BigDecimal(saved.next().asString().getValue());
    IntSupplier next = () -> saved.next().asInt64().intValue();
    while (saved.hasNext()) {
      Kind kind = new Kind(BsonType.findByValue(next.getAsInt()), next.getAsInt(), next.getAsInt());
      kinds.put(kind, saved.next().asInt64().getValue());
    }
  }
}
