package dev.millrace.source.mongo.internal.views;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/**
 * Tells whether a sum may differ from MongoDB's in its last digit. {@code verify} allows that, but
 * a later stage can magnify the difference, as a subtraction or a comparison does.
 */
final class Tolerance {
  /** A tenth of what {@code verify} allows. */
  private static final double RELATIVE_ERROR = 1e-14;

  private static final Set<String> COPYING =
      Bson.operators(
          """
          sort limit skip count lookup unwind project set addFields unset replaceRoot replaceWith
          mergeObjects first last arrayElemAt ifNull setUnion size concat dateToString literal
          """);
  private static final Set<String> SCALING = Bson.operators("multiply divide");

  private final Set<Integer> roundedPlaces = new HashSet<>();
  private boolean scales;
  private boolean mayMagnify;

  /**
   * @param after the stages that get the sums
   */
  Tolerance(List<BsonDocument> after) {
    after.forEach(it -> examine("", it));
  }

  private void examine(String name, BsonValue value) {
    if (name.equals("$round")
        && value instanceof BsonArray it
        && it.size() == 2
        && it.getLast() instanceof BsonNumber places) {
      roundedPlaces.add(places.intValue());
    } else if (name.startsWith("$") && !COPYING.contains(name)) {
      scales = true;
      mayMagnify |= !SCALING.contains(name);
    }
    if (value instanceof BsonDocument document) {
      document.forEach(this::examine);
    } else if (value instanceof BsonArray array) {
      array.forEach(it -> examine("", it));
    }
  }

  /** Whether all values between these two give rows that count as equal. */
  boolean accepts(double low, double high) {
    // Whole numbers must be equal for verify, so no two may lie in between.
    return !mayMagnify
        && high - low < Math.min(1, RELATIVE_ERROR * Math.abs(low))
        && roundedPlaces.stream()
            .allMatch(it -> !scales && round(low, it).compareTo(round(high, it)) == 0);
  }

  private static BigDecimal round(double value, int places) {
    return new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
  }
}
