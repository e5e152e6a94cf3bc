package dev.millrace.source.mongo.internal.views;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.protocol.IdOrder;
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
import org.bson.BsonMinKey;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.types.Decimal128;

/** Orders ids as MongoDB does without a collation, as far as is needed to find an id's range. */
final class IdBounds {
  static final BsonValue FIRST = new BsonMinKey();

  /** Those of a long. MongoDB rounds a double to 34 digits when it compares it with a decimal. */
  private static final int MOST_DIGITS = 19;

  private IdBounds() {}

  /** Whether a range may begin at this id. Each other id still falls into some range. */
  static boolean canBeBound(BsonValue id) {
    return switch (id.getBsonType()) {
      case INT32, INT64, STRING, BINARY, OBJECT_ID, BOOLEAN, DATE_TIME, TIMESTAMP -> true;
      case DOUBLE, DECIMAL128 -> exact(id).filter(it -> it.precision() <= MOST_DIGITS).isPresent();
      case DOCUMENT ->
          !hasLostFields(id) && id.asDocument().values().stream().allMatch(IdBounds::canBeBound);
      default -> false;
    };
  }

  /**
   * Compares two ids, of which at least one is a bound.
   *
   * @throws AffectedRowsUnknownException if their order is not certain
   */
  static int compare(BsonValue a, BsonValue b) {
    if (rank(a) != rank(b)) {
      return rank(a) - rank(b);
    }
    return switch (a.getBsonType()) {
      case MIN_KEY -> 0;
      case INT32, INT64, DOUBLE, DECIMAL128 -> compareNumbers(a, b);
      case STRING, SYMBOL -> compareTexts(text(a), text(b));
      case DOCUMENT -> compareDocuments(a.asDocument(), b.asDocument());
      case BINARY ->
          Comparator.comparingInt(IdBounds::storedLength)
              .thenComparingInt(it -> Byte.toUnsignedInt(it.getType()))
              .thenComparing(BsonBinary::getData, Arrays::compareUnsigned)
              .compare(a.asBinary(), b.asBinary());
      case OBJECT_ID -> a.asObjectId().compareTo(b.asObjectId());
      case BOOLEAN -> a.asBoolean().compareTo(b.asBoolean());
      case DATE_TIME -> a.asDateTime().compareTo(b.asDateTime());
      case TIMESTAMP ->
          Long.compareUnsigned(a.asTimestamp().getValue(), b.asTimestamp().getValue());
      default -> throw new IllegalArgumentException("no bound has the type " + a.getBsonType());
    };
  }

  static int rank(BsonValue value) {
    int rank = IdOrder.rank(value.getBsonType());
    if (rank < 0 || hasLostFields(value)) {
      throw new AffectedRowsUnknownException(
          "the _id of a changed document contains an array, a pattern or a repeated field");
    }
    return rank;
  }

  /** {@link ExactBson} leaves a document raw if it cannot list all its fields. */
  private static boolean hasLostFields(BsonValue value) {
    return value instanceof RawBsonDocument;
  }

  private static int compareNumbers(BsonValue a, BsonValue b) {
    Optional<BigDecimal> x = exact(a);
    Optional<BigDecimal> y = exact(b);
    if (x.isPresent() && y.isPresent()) {
      return x.get().compareTo(y.get());
    }
    // One is infinite or NaN, which MongoDB puts before all other numbers.
    boolean isGreatest = ((BsonNumber) (x.isEmpty() ? a : b)).decimal128Value().doubleValue() > 0;
    return isGreatest == x.isEmpty() ? 1 : -1;
  }

  private static Optional<BigDecimal> exact(BsonValue number) {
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
        Comparator.<Map.Entry<String, BsonValue>>comparingInt(it -> rank(it.getValue()))
            .thenComparing(Map.Entry::getKey, IdBounds::compareTexts)
            .thenComparing(Map.Entry::getValue, IdBounds::compare);
    Iterator<Map.Entry<String, BsonValue>> others = b.entrySet().iterator();
    for (Map.Entry<String, BsonValue> field : a.entrySet()) {
      int order = others.hasNext() ? ofFields.compare(field, others.next()) : 1;
      if (order != 0) {
        return order;
      }
    }
    return others.hasNext() ? -1 : 0;
  }
}
