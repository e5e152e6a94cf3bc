package dev.millrace.source.mongo.internal.scan;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Sorts;
import dev.millrace.model.ExactBson;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.internal.protocol.SubsetStages;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads a collection in the order of its ids, with one plain {@code find} for each page. Snapshots
 * use index bounds instead, which Amazon DocumentDB lacks.
 */
final class CollectionPages {
  private static final BsonDocument BY_ID = new BsonDocument("_id", new BsonInt32(1));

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

  private final MongoCollection<RawBsonDocument> collection;
  private final Subset subset;
  private final boolean isSharded;

  CollectionPages(MongoCollection<RawBsonDocument> collection, Subset subset, boolean isSharded) {
    this.collection = collection;
    this.subset = subset;
    this.isSharded = isSharded;
  }

  /** Whether a document of a collection can have an id of this type. */
  static boolean isIdType(BsonType type) {
    return rank(type) >= 0;
  }

  /** Fills the page, and returns whether the collection has no further documents. */
  boolean read(@Nullable BsonValue after, int rows, Page page) {
    if (after == null) {
      return find(new BsonDocument(), rows, page);
    }
    // $gt matches only ids of the same type. The next types follow when it finds none.
    find(new BsonDocument("_id", above(after)), rows, page);
    if (page.count() > 0) {
      return false;
    }
    BsonArray later = laterTypes(after);
    return later.isEmpty()
        || find(new BsonDocument("_id", new BsonDocument("$type", later)), rows, page);
  }

  private static BsonDocument above(BsonValue id) {
    // NaN sorts before all numbers, but no number is greater than it.
    boolean isNan =
        (id instanceof BsonDouble number && Double.isNaN(number.getValue()))
            || (id instanceof BsonDecimal128 decimal && decimal.getValue().isNaN());
    return isNan
        ? new BsonDocument("$gte", new BsonDouble(Double.NEGATIVE_INFINITY))
        : new BsonDocument("$gt", id);
  }

  /** The types after that of this id, up to that of the greatest. Most collections have none. */
  private BsonArray laterTypes(BsonValue id) {
    RawBsonDocument greatest =
        collection.find().projection(BY_ID).sort(Sorts.descending("_id")).first();
    int end = greatest == null ? -1 : rank(ExactBson.id(greatest).getBsonType());
    BsonArray types = new BsonArray();
    for (int rank = rank(id.getBsonType()) + 1; rank <= end; rank++) {
      ORDER.get(rank).forEach(type -> types.add(new BsonInt32(type.getValue())));
    }
    return types;
  }

  private static int rank(BsonType type) {
    return IntStream.range(0, ORDER.size())
        .filter(rank -> ORDER.get(rank).contains(type))
        .findFirst()
        .orElse(-1);
  }

  private boolean find(BsonDocument ids, int rows, Page page) {
    try (MongoCursor<RawBsonDocument> cursor =
        collection
            .find(ExactBson.encode(SubsetStages.requiringBoth(subset.filter(), ids)))
            .projection(subset.isProjecting() ? SubsetStages.fields(subset) : null)
            .sort(BY_ID)
            .hint(BY_ID)
            .limit(rows)
            .batchSize(rows)
            .cursor()) {
      for (int read = 0; read < rows && (cursor.available() > 0 || !page.isFull()); read++) {
        if (!cursor.hasNext()) {
          return true;
        }
        Row row = Page.row(cursor.next());
        if (isSharded) {
          page.addOnce(row);
        } else {
          page.add(row);
        }
      }
      return false;
    }
  }
}
