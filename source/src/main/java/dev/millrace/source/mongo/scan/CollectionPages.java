package dev.millrace.source.mongo.scan;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Sorts;
import dev.millrace.model.ExactBson;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.protocol.IdOrder;
import dev.millrace.source.mongo.protocol.SubsetStages;
import java.util.Optional;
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
 * Reads a collection in the order of its ids, with one plain {@code find} for each page. Scans use
 * this class. Other snapshots page with index bounds ({@code min} and {@code max}), which Amazon
 * DocumentDB lacks.
 */
final class CollectionPages {
  private static final BsonDocument BY_ID = new BsonDocument("_id", new BsonInt32(1));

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
    return IdOrder.rank(type) >= 0;
  }

  /**
   * Fills the page, and returns whether the collection has no further documents.
   *
   * @param after the page begins after this id; null for the first page
   * @param rows the maximum number of documents
   */
  boolean read(@Nullable BsonValue after, int rows, Page page) {
    if (after == null) {
      return find(new BsonDocument(), rows, page);
    }
    // $gt matches only ids of the same BSON type, so a second query adds the types that sort later
    // to the same page. If that query ran only once $gt finds nothing, steady inserts of the
    // current type could keep the scan from ever reaching the later types.
    if (!find(new BsonDocument("_id", above(after)), rows, page)) {
      return false;
    }
    BsonArray later = laterTypes(after);
    return later.isEmpty()
        || find(
            new BsonDocument("_id", new BsonDocument("$type", later)), rows - page.count(), page);
  }

  /**
   * Returns the greatest {@code _id} of the collection. This ignores the pipeline's filter, because
   * a filtered query might have to search the whole collection.
   */
  Optional<BsonValue> greatestId() {
    return Optional.ofNullable(
            collection.find().projection(BY_ID).sort(Sorts.descending("_id")).first())
        .map(ExactBson::id);
  }

  boolean hasAny(BsonDocument idQuery) {
    return collection.find(ExactBson.encode(idQuery)).projection(BY_ID).first() != null;
  }

  private static BsonDocument above(BsonValue id) {
    // NaN sorts before all other numbers, but {$gt: NaN} matches none of them.
    boolean isNan =
        (id instanceof BsonDouble number && Double.isNaN(number.getValue()))
            || (id instanceof BsonDecimal128 decimal && decimal.getValue().isNaN());
    return isNan
        ? new BsonDocument("$gte", new BsonDouble(Double.NEGATIVE_INFINITY))
        : new BsonDocument("$gt", id);
  }

  /**
   * Returns the BSON types that sort after the type of this id, up to the type of the collection's
   * greatest id. The result is usually empty, because most collections have ids of one type.
   */
  private BsonArray laterTypes(BsonValue id) {
    int end = greatestId().map(it -> IdOrder.rank(it.getBsonType())).orElse(-1);
    BsonArray types = new BsonArray();
    for (int rank = IdOrder.rank(id.getBsonType()) + 1; rank <= end; rank++) {
      IdOrder.types(rank).forEach(type -> types.add(new BsonInt32(type.getValue())));
    }
    return types;
  }

  /**
   * Adds up to {@code rows} documents to the page that match both the query and the pipeline's
   * filter. Returns true if it is certain that no further documents match.
   */
  private boolean find(BsonDocument idQuery, int rows, Page page) {
    // The next page begins above the last id, so only this query can see another shard's document
    // with that id.
    int limit = isSharded ? rows + 1 : rows;
    try (MongoCursor<RawBsonDocument> cursor =
        collection
            .find(ExactBson.encode(SubsetStages.requiringBoth(subset.filter(), idQuery)))
            .projection(subset.isProjecting() ? SubsetStages.fields(subset) : null)
            .sort(BY_ID)
            .hint(BY_ID)
            .limit(limit)
            .batchSize(limit)
            .cursor()) {
      for (int read = 0; read < rows && (cursor.available() > 0 || !page.isFull()); read++) {
        if (!cursor.hasNext()) {
          return true;
        }
        Row row = Page.row(cursor.next());
        if (isSharded) {
          // Two shards can have the same _id. Keep only the first of those documents.
          page.addOnce(row);
        } else {
          page.add(row);
        }
      }
      if (isSharded && cursor.available() > 0) {
        page.noteIfShared(Page.row(cursor.next()));
      }
      return false;
    }
  }
}
