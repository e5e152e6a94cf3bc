package dev.millrace.source.mongo.scan;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.protocol.SubsetStages;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Reads a view or a time series in the order of its ids. One cursor stays open for all pages: views
 * and time series have no index on {@code _id}, so a new query for each page would sort all
 * documents again. Not thread-safe.
 */
final class ViewCursor implements AutoCloseable {
  private final MongoCursor<RawBsonDocument> cursor;

  /**
   * The next row. It is read ahead, so that two rows with the same id are noticed before either is
   * delivered.
   */
  private @Nullable Row next;

  /** The id of the last row of the latest page; null before the first page. */
  private @Nullable BsonValue lastId;

  /**
   * Thrown if an {@code _id} is missing, repeated or of an invalid type, so that it cannot be the
   * key of a row in the target.
   */
  static final class UnusableIds extends Exception {
    private static final long serialVersionUID = 1;

    UnusableIds(String problem) {
      super(
          problem
              + ", but each row needs an _id of its own: name it in --views or `source.views` instead, where Millrace adds ids");
    }
  }

  /**
   * @param subset the filter and the projection to apply
   * @param after the exclusive lower bound of the ids; null for none
   * @param rows the batch size of the cursor
   */
  ViewCursor(
      MongoCollection<RawBsonDocument> view, Subset subset, @Nullable BsonValue after, int rows) {
    List<BsonDocument> stages = new ArrayList<>();
    stages.add(new BsonDocument("$match", subset.filter()));
    if (after != null) {
      BsonArray pair =
          new BsonArray(List.of(new BsonString("$_id"), new BsonDocument("$literal", after)));
      stages.add(
          new BsonDocument("$match", new BsonDocument("$expr", new BsonDocument("$gt", pair))));
    }
    if (subset.isProjecting()) {
      stages.add(new BsonDocument("$project", SubsetStages.fields(subset)));
    }
    stages.add(new BsonDocument("$sort", new BsonDocument("_id", new BsonInt32(1))));
    this.cursor =
        view.aggregate(stages.stream().map(ExactBson::encode).toList())
            .allowDiskUse(true)
            .batchSize(rows)
            .cursor();
  }

  /** Whether the next page begins after this id. */
  boolean isAt(@Nullable BsonValue after) {
    return after != null
        && lastId != null
        && CanonicalKey.of(after).equals(CanonicalKey.of(lastId));
  }

  /** Fills the page, and returns whether there are no further documents. */
  boolean read(int rows, Page page) throws UnusableIds {
    Row row = next != null ? next : fetch();
    while (row != null && page.count() < rows && !page.isFull()) {
      Row following = fetch();
      if (following != null && Page.haveSameId(row, following)) {
        throw new UnusableIds("several documents have the same _id");
      }
      page.add(row);
      row = following;
    }
    next = row;
    lastId = page.last();
    return row == null;
  }

  private @Nullable Row fetch() throws UnusableIds {
    if (!cursor.hasNext()) {
      return null;
    }
    RawBsonDocument document = cursor.next();
    if (!document.containsKey("_id")) {
      throw new UnusableIds("a document has no _id");
    }
    Row row = Page.row(document);
    if (!CollectionPages.isIdType(BsonType.findByValue(row.id().type()))) {
      throw new UnusableIds("an _id is an array, a regular expression or undefined");
    }
    return row;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
