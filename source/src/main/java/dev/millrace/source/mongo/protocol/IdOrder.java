package dev.millrace.source.mongo.protocol;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonType;
import org.bson.BsonValue;

/** The order of the index of {@code _id}s. */
public final class IdOrder {
  /** The types of ids in MongoDB's order. The types of one group are compared by their values. */
  private static final List<List<BsonType>> ORDER =
      List.of(
          List.of(BsonType.MIN_KEY),
          List.of(BsonType.NULL),
          List.of(BsonType.INT32, BsonType.INT64, BsonType.DOUBLE, BsonType.DECIMAL128),
          List.of(BsonType.STRING, BsonType.SYMBOL),
          List.of(BsonType.DOCUMENT),
          List.of(BsonType.BINARY),
          List.of(BsonType.OBJECT_ID),
          List.of(BsonType.BOOLEAN),
          List.of(BsonType.DATE_TIME),
          List.of(BsonType.TIMESTAMP),
          List.of(BsonType.DB_POINTER),
          List.of(BsonType.JAVASCRIPT),
          List.of(BsonType.JAVASCRIPT_WITH_SCOPE),
          List.of(BsonType.MAX_KEY));

  private IdOrder() {}

  /** The place of a type in the order; -1 if no id can have it. */
  public static int rank(BsonType type) {
    return IntStream.range(0, ORDER.size())
        .filter(rank -> ORDER.get(rank).contains(type))
        .findFirst()
        .orElse(-1);
  }

  public static List<BsonType> types(int rank) {
    return ORDER.get(rank);
  }

  /**
   * Whether {@code id} is certainly at or after {@code other}. The server compares all but the
   * commonest types, because a collation may order them: a document between the two proves their
   * order.
   *
   * @param matchesAny whether the collection has a document that matches a filter
   */
  public static boolean isAtOrAfter(
      BsonValue id, BsonValue other, Predicate<BsonDocument> matchesAny) {
    int byType = rank(id.getBsonType()) - rank(other.getBsonType());
    if (byType != 0) {
      return byType > 0;
    }
    if (id.isObjectId()) {
      return id.asObjectId().compareTo(other.asObjectId()) >= 0;
    }
    if (isInteger(id) && isInteger(other)) {
      return id.asNumber().longValue() >= other.asNumber().longValue();
    }
    return matchesAny.test(
        new BsonDocument("_id", new BsonDocument("$gte", other).append("$lte", id)));
  }

  private static boolean isInteger(BsonValue id) {
    return id.isInt32() || id.isInt64();
  }
}
