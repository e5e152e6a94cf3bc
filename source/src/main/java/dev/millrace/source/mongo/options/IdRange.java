package dev.millrace.source.mongo.options;

import dev.millrace.source.CopySource.Span;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of {@code _id}s in BSON's order, which covers all types. So adjacent ranges
 * contain every document exactly once. This does not hold if the collection has a collation: a
 * snapshot compares strings by the collation and a change stream does not, so the two may assign an
 * id to different ranges.
 *
 * @param from the inclusive lower bound; null for none
 * @param to the exclusive upper bound; null for none
 */
public record IdRange(@Nullable BsonValue from, @Nullable BsonValue to) {
  public static final IdRange ALL = new IdRange(null, null);

  private static final BsonString ID = new BsonString("$documentKey._id");

  /**
   * Splits all {@code _id}s into ranges at these ascending keys. The first range has no lower
   * bound, and the last no upper bound.
   */
  public static List<IdRange> between(List<BsonValue> splitKeys) {
    List<IdRange> ranges = new ArrayList<>();
    BsonValue from = null;
    for (BsonValue cut : splitKeys) {
      ranges.add(new IdRange(from, cut));
      from = cut;
    }
    ranges.add(new IdRange(from, null));
    return ranges;
  }

  public boolean isAll() {
    return equals(ALL);
  }

  /**
   * Returns an aggregation expression that matches the change events whose document has an {@code
   * _id} in this range. A plain query would compare only values of the same type.
   */
  public BsonDocument expression() {
    BsonArray bounds = new BsonArray();
    if (from != null) {
      bounds.add(bound("$gte", from));
    }
    if (to != null) {
      bounds.add(bound("$lt", to));
    }
    return new BsonDocument("$and", bounds);
  }

  private static BsonDocument bound(String comparison, BsonValue key) {
    return new BsonDocument(
        comparison, new BsonArray(List.of(ID, new BsonDocument("$literal", key))));
  }

  /**
   * Limits a span, which is the interval of ids that a snapshot query reads, to this range. Each
   * bound that the span lacks is taken from this range. The existing bounds of the span need no
   * check, because they are ids that a snapshot has found inside this range.
   */
  public Span cut(Span span) {
    boolean lacksLowerBound = span.after() == null && span.from() == null;
    return new Span(
        span.after(), lacksLowerBound ? from : span.from(), span.to() == null ? to : span.to());
  }

  /** A fingerprint of the bounds; empty for the range of all documents. */
  String fingerprint() {
    return isAll() ? "" : new Subset(expression(), new BsonDocument()).fingerprint();
  }
}
