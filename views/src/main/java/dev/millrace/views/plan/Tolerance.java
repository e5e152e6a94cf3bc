package dev.millrace.views.plan;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/**
 * Tells whether a sum may differ from MongoDB's in its last digit. {@code verify} allows that, but
 * a later stage can magnify the difference, as a subtraction does.
 */
public final class Tolerance {
  /** A tenth of what {@code verify} allows. */
  private static final double RELATIVE_ERROR = 1e-14;

  private static final Set<String> COPYING =
      Bson.operators(
          "count replaceRoot replaceWith mergeObjects first last arrayElemAt ifNull literal and or");
  private static final Set<String> SCALING = Bson.operators("multiply divide sum avg min max");

  private static final Set<String> COMPARING = Bson.operators("gt gte lt lte eq ne");

  private final Set<Integer> roundedPlaces = new HashSet<>();
  private final Set<Double> thresholds = new HashSet<>();
  private boolean scales;
  private boolean mayMagnify;

  /** Examines what the stages after the grouping do with one field, and with its copies. */
  public Tolerance(String field, List<BsonDocument> after) {
    Fields copies = Fields.NONE.with(FieldPath.of(field), Fields.ALL);
    for (BsonDocument stage : after) {
      BsonValue body = Bson.body(stage);
      switch (stage.getFirstKey()) {
        case "$sort", "$limit", "$skip", "$unwind", "$unset" -> {}
        case "$match" -> {
          if (References.ofQuery(body.asDocument()).overlaps(copies)) {
            examine("", body);
          }
        }
        case "$set", "$addFields", "$project", "$group" -> {
          for (Map.Entry<String, BsonValue> it : body.asDocument().entrySet()) {
            if (References.ofExpression(it.getValue()).overlaps(copies)) {
              mayMagnify |= it.getKey().equals("_id");
              examine("", it.getValue());
              copies = copies.with(FieldPath.of(it.getKey()), Fields.ALL);
            }
          }
        }
        case "$lookup" ->
            mayMagnify |=
                References.ofExpression(body.asDocument().get("let", BsonNull.VALUE))
                    .overlaps(copies);
        default -> {
          examine("", stage);
          copies = Fields.ALL;
        }
      }
    }
  }

  private void examine(String name, BsonValue value) {
    if (name.equals("$round")
        && value instanceof BsonArray it
        && it.size() == 2
        && it.getLast() instanceof BsonNumber places) {
      roundedPlaces.add(places.intValue());
    } else if (value instanceof BsonNumber number
        && (COMPARING.contains(name) || !(name.isEmpty() || name.startsWith("$")))) {
      thresholds.add(number.doubleValue());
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
  public boolean accepts(double low, double high) {
    // Whole numbers must be equal for verify, so no two may lie in between.
    return !mayMagnify
        && high - low < Math.min(1, RELATIVE_ERROR * Math.abs(low))
        && thresholds.stream().allMatch(it -> !scales && (it < low || it > high))
        && roundedPlaces.stream()
            .allMatch(it -> !scales && round(low, it).compareTo(round(high, it)) == 0);
  }

  private static BigDecimal round(double value, int places) {
    return new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
  }
}
