package dev.millrace.source.mongo.internal.views;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** Chooses between {@link Way.ByGroup} and {@link Way.ByRanges} from a sample of the documents. */
final class GroupSizes {
  private static final int SAMPLE = 1_000;

  /** A sample has this many groups if the collection has about 1,300 of equal size. */
  private static final int MANY_GROUPS = 700;

  /** A larger group costs more than a range and its merges, even with an index. */
  private static final int LARGE_GROUP = 2_000;

  private static final int LIMIT_SECONDS = 10;

  private final MongoDatabase database;
  private final Catalog catalog;

  GroupSizes(MongoDatabase database, Catalog catalog) {
    this.database = database;
    this.catalog = catalog;
  }

  /** Whether the groups are few, and either large or not found by an index. */
  boolean suitRanges(String collection, GroupKey key) {
    MongoCollection<BsonDocument> root = database.getCollection(collection, BsonDocument.class);
    try {
      long documents = root.estimatedDocumentCount();
      if (documents < SAMPLE) {
        return false;
      }
      List<Long> sizes = sampledSizes(root, key);
      // Two sampled documents share a group as often as any two do.
      double pairs = sizes.stream().mapToDouble(it -> it * (it - 1.0)).sum();
      double documentsPerChange = documents * pairs / SAMPLE / SAMPLE;
      return sizes.size() < MANY_GROUPS
          && (documentsPerChange > LARGE_GROUP || !hasIndex(collection, key));
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      // Both ways are right, and the view's own query reports a lasting error.
      return false;
    }
  }

  private static List<Long> sampledSizes(MongoCollection<BsonDocument> root, GroupKey key) {
    List<BsonDocument> pipeline = new ArrayList<>(key.stages());
    BsonDocument group = Bson.of("_id", Stages.keyOfGroup(pipeline.removeLast()));
    pipeline.addFirst(Bson.of("$sample", Bson.of("size", new BsonInt32(SAMPLE))));
    pipeline.add(Bson.of("$group", group.append("size", Bson.of("$sum", Bson.ONE))));
    pipeline.add(Bson.of("$limit", new BsonInt32(MANY_GROUPS)));
    pipeline.add(Bson.of("$unset", new BsonString("_id")));
    return root.aggregate(pipeline)
        .maxTime(LIMIT_SECONDS, TimeUnit.SECONDS)
        .map(it -> it.getNumber("size").longValue())
        .into(new ArrayList<>());
  }

  private boolean hasIndex(String collection, GroupKey key) {
    return catalog.indexes(collection).stream()
        .flatMap(it -> it.getDocument("key").keySet().stream())
        .map(FieldPath::of)
        .anyMatch(key.searched()::contains);
  }
}
