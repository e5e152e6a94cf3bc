package dev.millrace.targets.opensearch.mapping;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinarySubType;
import org.bson.BsonValue;

/** Counts the values of a field that are points or embeddings as a whole. */
final class Shapes {
  /**
   * The usual models have a multiple of this many dimensions. A day's or year's readings do not.
   */
  private static final int DIMENSION_STEP = 64;

  /** Elasticsearch's limit. */
  private static final int MAX_DIMENSIONS = 4_096;

  private final Map<Integer, Integer> vectorsByLength = new HashMap<>();
  private int values;
  private int points;
  private int pointsToConvert;
  private boolean hasLatitudeFirst;
  private int bsonVectorLength;

  /**
   * @param isInArray whether a document can have several such values, which a vector field rejects
   */
  void add(Value value, BsonValue bson, boolean isInArray) {
    if (value.isEmpty(true)) {
      return;
    }
    values++;
    List<MongoPoint> read = MongoPoint.allIn(value);
    hasLatitudeFirst |= read.stream().anyMatch(MongoPoint::hasLatitudeFirst);
    if (Points.isOneOrSeveral(value)) {
      points++;
      return;
    }
    // An embedding begins with two numbers too. Only a 2dsphere index makes it a point.
    if (!read.isEmpty()) {
      pointsToConvert++;
    }
    if (!isInArray) {
      int length =
          BsonVector.of(value)
              .filter(it -> !it.hasBits())
              .map(it -> it.numbers().size())
              .orElseGet(() -> areFractions(value.items()) ? value.items().size() : 0);
      if (bson.isBinary() && bson.asBinary().getType() == BsonBinarySubType.VECTOR.getValue()) {
        bsonVectorLength = length;
      }
      if (length > 0
          && length <= MAX_DIMENSIONS
          && (length % DIMENSION_STEP == 0 || length == bsonVectorLength)) {
        vectorsByLength.merge(length, 1, Integer::sum);
      }
    }
  }

  private static boolean areFractions(List<Value> items) {
    return items.stream().allMatch(Value.Numeral.class::isInstance)
        && items.stream().anyMatch(it -> !((Value.Numeral) it).isWhole());
  }

  void addAll(Shapes other) {
    values += other.values;
    points += other.points;
    pointsToConvert += other.pointsToConvert;
    hasLatitudeFirst |= other.hasLatitudeFirst;
    other.vectorsByLength.forEach(
        (length, count) -> vectorsByLength.merge(length, count, Integer::sum));
  }

  boolean arePoints(boolean mayConvert) {
    return points + (mayConvert ? pointsToConvert : 0) > values / 2;
  }

  boolean hasLatitudeFirst() {
    return hasLatitudeFirst;
  }

  /** Empty unless most values are embeddings of one length. */
  Optional<Integer> dimensions() {
    return vectorsByLength.entrySet().stream()
        .filter(it -> it.getValue() > values / 2)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
