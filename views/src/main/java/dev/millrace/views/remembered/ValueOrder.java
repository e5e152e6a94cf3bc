package dev.millrace.views.remembered;

import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.protocol.IdOrder;
import dev.millrace.views.query.AffectedRowsUnknownException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonBinarySubType;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.types.Decimal128;

/** Orders values as MongoDB's expressions do without a collation. */
final class ValueOrder {
  private ValueOrder() {}

  /**
   * @throws AffectedRowsUnknownException for unusual types, such as JavaScript
   */
  static int compare(BsonValue a, BsonValue b) {
    if (compareTypes(a, b) != 0) {
      return compareTypes(a, b);
    }
    return switch (a.getBsonType()) {
      case MIN_KEY, NULL, MAX_KEY -> 0;
      case ARRAY -> compareAll(a.asArray(), b.asArray(), ValueOrder::compare);
      case INT32, INT64, DOUBLE, DECIMAL128 -> compareNumbers(a, b);
      case STRING, SYMBOL -> compareTexts(text(a), text(b));
      case DOCUMENT -> compareDocuments(a.asDocument(), b.asDocument());
      case BINARY ->
          Comparator.comparingInt(ValueOrder::storedLength)
              .thenComparingInt(it -> Byte.toUnsignedInt(it.getType()))
              .thenComparing(BsonBinary::getData, Arrays::compareUnsigned)
              .compare(a.asBinary(), b.asBinary());
      case OBJECT_ID -> a.asObjectId().compareTo(b.asObjectId());
      case BOOLEAN -> a.asBoolean().compareTo(b.asBoolean());
      case DATE_TIME -> a.asDateTime().compareTo(b.asDateTime());
      case TIMESTAMP ->
          Long.compareUnsigned(a.asTimestamp().getValue(), b.asTimestamp().getValue());
      default -> throw unordered();
    };
  }

  private static int compareTypes(BsonValue a, BsonValue b) {
    // ExactBson leaves a document raw if it has a repeated field.
    if (a instanceof RawBsonDocument || b instanceof RawBsonDocument) {
      throw unordered();
    }
    return a.getBsonType() == b.getBsonType() ? 0 : Double.compare(rank(a), rank(b));
  }

  private static double rank(BsonValue value) {
    double rank =
        value.isArray() ? IdOrder.rank(BsonType.DOCUMENT) + 0.5 : IdOrder.rank(value.getBsonType());
    if (rank < 0) {
      throw unordered();
    }
    return rank;
  }

  private static AffectedRowsUnknownException unordered() {
    return new AffectedRowsUnknownException("its $min or $max has a value of an unusual type");
  }

  private static int compareNumbers(BsonValue a, BsonValue b) {
    double x = ((BsonNumber) a).doubleValue();
    double y = ((BsonNumber) b).doubleValue();
    if (Double.isNaN(x) || Double.isNaN(y)) {
      return Boolean.compare(!Double.isNaN(x), !Double.isNaN(y));
    }
    if (x != y) {
      return Double.compare(x, y);
    }
    Optional<BigDecimal> first = exact(a);
    Optional<BigDecimal> second = exact(b);
    // A decimal can be too large for a double, and still be less than infinity.
    return first.isPresent() && second.isPresent()
        ? first.get().compareTo(second.get())
        : Integer.signum(Boolean.compare(first.isEmpty(), second.isEmpty())) * (int) Math.signum(x);
  }

  /** Returns empty for NaN and the infinities. */
  static Optional<BigDecimal> exact(BsonValue number) {
    return switch (number) {
      case BsonDouble it ->
          Optional.of(it.getValue()).filter(Double::isFinite).map(BigDecimal::new);
      // The driver's own conversion rejects a negative zero.
      case BsonDecimal128 it ->
          Optional.of(it.getValue())
              .filter(Decimal128::isFinite)
              .map(Decimal128::toString)
              .map(BigDecimal::new);
      default -> Optional.of(BigDecimal.valueOf(number.asNumber().longValue()));
    };
  }

  private static String text(BsonValue value) {
    return value.isString() ? value.asString().getValue() : value.asSymbol().getSymbol();
  }

  private static int compareTexts(String a, String b) {
    return Arrays.compareUnsigned(storedBytes(a), storedBytes(b));
  }

  /** A stored text need not be valid UTF-8. */
  private static byte[] storedBytes(String text) {
    RawValue stored = RawValue.of(new BsonString(text));
    return Arrays.copyOfRange(stored.copy(), Integer.BYTES, stored.length() - 1);
  }

  /** The old binary subtype repeats its length, which the driver leaves out. */
  private static int storedLength(BsonBinary binary) {
    boolean isOld = binary.getType() == BsonBinarySubType.OLD_BINARY.getValue();
    return binary.getData().length + (isOld ? Integer.BYTES : 0);
  }

  private static int compareDocuments(BsonDocument a, BsonDocument b) {
    Comparator<Map.Entry<String, BsonValue>> ofFields =
        Map.Entry.<String, BsonValue>comparingByValue(ValueOrder::compareTypes)
            .thenComparing(Map.Entry::getKey, ValueOrder::compareTexts)
            .thenComparing(Map.Entry::getValue, ValueOrder::compare);
    return compareAll(a.entrySet(), b.entrySet(), ofFields);
  }

  private static <T> int compareAll(Iterable<T> a, Iterable<T> b, Comparator<T> ofElements) {
    Iterator<T> others = b.iterator();
    for (T each : a) {
      int order = others.hasNext() ? ofElements.compare(each, others.next()) : 1;
      if (order != 0) {
        return order;
      }
    }
    return others.hasNext() ? -1 : 0;
  }
}
