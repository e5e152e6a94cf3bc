package dev.millrace.source.mongo.snapshot;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonValue;
import org.bson.types.ObjectId;

/** Computes evenly spaced split keys between two ObjectIds or two integers. */
final class EvenCuts {
  private EvenCuts() {}

  static boolean canDivideFrom(BsonValue id) {
    return id.isObjectId() || isInteger(id);
  }

  /**
   * Returns at most {@code parts - 1} ascending keys strictly between the bounds; none for other
   * types.
   */
  static List<BsonValue> between(BsonValue low, BsonValue high, int parts) {
    if (low.isObjectId() && high.isObjectId()) {
      return between(ofObjectId(low), ofObjectId(high), parts, EvenCuts::toObjectId);
    }
    if (isInteger(low) && isInteger(high)) {
      return between(
          ofInteger(low), ofInteger(high), parts, key -> new BsonInt64(key.longValueExact()));
    }
    return List.of();
  }

  private static List<BsonValue> between(
      BigInteger low, BigInteger high, int parts, Function<BigInteger, BsonValue> toId) {
    List<BsonValue> cuts = new ArrayList<>();
    BigInteger width = high.subtract(low);
    BigInteger previous = low;
    for (int part = 1; part < parts; part++) {
      BigInteger key =
          low.add(width.multiply(BigInteger.valueOf(part)).divide(BigInteger.valueOf(parts)));
      if (key.compareTo(previous) > 0) {
        cuts.add(toId.apply(key));
        previous = key;
      }
    }
    return cuts;
  }

  private static boolean isInteger(BsonValue id) {
    return id.isInt32() || id.isInt64();
  }

  private static BigInteger ofInteger(BsonValue id) {
    return BigInteger.valueOf(id.asNumber().longValue());
  }

  private static BigInteger ofObjectId(BsonValue id) {
    return new BigInteger(1, id.asObjectId().getValue().toByteArray());
  }

  private static BsonValue toObjectId(BigInteger key) {
    return new BsonObjectId(new ObjectId("%024x".formatted(key)));
  }
}
