package dev.millrace.source.mongo.protocol;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.util.List;
import java.util.UUID;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonMaxKey;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Builds the MongoDB commands that list, measure and read collections. */
public final class ReadCommands {

  private static final BsonString ID = new BsonString("$_id");
  private static final BsonDocument BY_ID = new BsonDocument("_id", new BsonInt32(1));

  private ReadCommands() {}

  /** A read that the server answers once a majority confirmed that it is still the primary. */
  public static BsonDocument linearizableNoop(long maxMillis) {
    return dummyRead(new BsonDocument("level", new BsonString("linearizable")), maxMillis);
  }

  /** A read that the server answers once a majority has all writes up to this time. */
  public static BsonDocument awaitMajority(long time, long maxMillis) {
    return dummyRead(after("majority", time), maxMillis);
  }

  /**
   * A read of this collection that returns no document. The server answers it once a majority has
   * all writes up to this time. It uses a batch size of 0 instead of a filter that matches nothing,
   * for which MongoDB 7.0 would scan a clustered collection.
   */
  static BsonDocument awaitMajorityOn(Namespace namespace, long time, long maxMillis) {
    return awaitMajority(time, maxMillis)
        .append("find", new BsonString(namespace.collection()))
        .append("batchSize", new BsonInt32(0))
        .append("singleBatch", BsonBoolean.TRUE);
  }

  private static BsonDocument dummyRead(BsonDocument concern, long maxMillis) {
    return new BsonDocument("find", new BsonString(MongoRefusals.DUMMY_COLLECTION))
        .append("filter", new BsonDocument("_id", new BsonInt32(0)))
        .append("limit", new BsonInt32(1))
        .append("readConcern", concern)
        .append("maxTimeMS", new BsonInt64(maxMillis));
  }

  /**
   * Builds the command that reads a chunk: the next documents of a snapshot in a range of {@code
   * _id}s.
   *
   * <ul>
   *   <li>It sets bounds on the {@code _id} index, because they work across BSON types. A plain
   *       filter does not, and {@code $expr} costs 50 % more.
   *   <li>The UUID makes the read fail for a dropped collection, instead of returning nothing.
   *   <li>No collation is given, so the collection's own orders the ids.
   *   <li>The lower bound is inclusive, so the previous chunk's last row comes again. {@link
   *       ReplyRows} skips it.
   *   <li>Without an upper bound the server stops before MaxKey. {@link #greatest} reads that row.
   * </ul>
   */
  public static BsonDocument read(Chunk chunk, Subset subset, long maxMillis) {
    BsonDocument command =
        find(chunk, new BsonDocument(), subset, rows(chunk), maxMillis).append("hint", BY_ID);
    Span span = chunk.span();
    BsonValue low = low(span);
    if (low != null) {
      command.append("min", new BsonDocument("_id", low));
    }
    if (span.to() != null) {
      command.append("max", new BsonDocument("_id", span.to()));
    }
    return command.append("sort", BY_ID);
  }

  /**
   * Returns a copy of a read command that excludes one {@code _id}. Unlike {@code getMore}, it
   * needs no cursor, which only one mongos would know.
   */
  public static BsonDocument without(BsonValue id, BsonDocument read) {
    BsonDocument command = read.clone();
    command.getDocument("filter").append("_id", new BsonDocument("$ne", id));
    return command;
  }

  /** Reads the next rows of an open cursor. */
  public static BsonDocument more(Namespace namespace, long cursor, int rows) {
    return new BsonDocument("getMore", new BsonInt64(cursor))
        .append("collection", new BsonString(namespace.collection()))
        .append("batchSize", new BsonInt32(rows));
  }

  /** Whether {@link #read} leaves out the row that {@link #greatest} reads. */
  public static boolean endsBeforeGreatest(Span span) {
    return span.to() == null && low(span) != null;
  }

  /** Reads the row whose {@code _id} is MaxKey, the greatest possible one. */
  public static BsonDocument greatest(Chunk chunk, Subset subset, long maxMillis) {
    return find(chunk, new BsonDocument("_id", new BsonMaxKey()), subset, 1, maxMillis);
  }

  /** Reads the greatest {@code _id} that matches a filter, at the chunk's time. */
  public static BsonDocument lastId(Chunk chunk, BsonDocument ids, long maxMillis) {
    return find(chunk, ids, Subset.ALL, 1, maxMillis)
        .append("projection", BY_ID)
        .append("sort", new BsonDocument("_id", new BsonInt32(-1)))
        .append("singleBatch", BsonBoolean.TRUE);
  }

  private static BsonDocument find(
      Chunk chunk, BsonDocument filter, Subset subset, int rows, long maxMillis) {
    return new BsonDocument("find", new BsonString(chunk.namespace().collection()))
        .append("filter", SubsetStages.requiringBoth(subset.filter(), filter))
        .append("projection", SubsetStages.fields(subset))
        .append("collectionUUID", new BsonBinary(chunk.uuid()))
        .append("limit", new BsonInt32(rows))
        .append("batchSize", new BsonInt32(rows))
        .append("readConcern", concern(chunk.at(), chunk.exact()))
        .append("maxTimeMS", new BsonInt64(maxMillis));
  }

  /** Reads documents by their ids. With a collation, other documents may match too. */
  public static BsonDocument byIds(
      Wanted wanted, Subset subset, boolean clustered, long maxMillis) {
    BsonDocument projection = wanted.idsAlone() ? BY_ID : SubsetStages.fields(subset);
    BsonDocument command =
        new IdQuery(wanted.namespace(), wanted.ids(), subset.filter(), projection)
            .command(clustered)
            .append("readConcern", concern(wanted.at(), wanted.exact()))
            .append("maxTimeMS", new BsonInt64(maxMillis));
    UUID uuid = wanted.ofEvents();
    return uuid == null ? command : command.append("collectionUUID", new BsonBinary(uuid));
  }

  /**
   * Reads a collection in the order of a field.
   *
   * @param from the inclusive lower bound; null for none
   * @param allTypes whether to include BSON types that sort after the type of {@code from}
   */
  public static BsonDocument inOrder(
      Namespace namespace,
      String field,
      @Nullable BsonValue from,
      boolean allTypes,
      Subset subset) {
    BsonDocument filter =
        from == null ? new BsonDocument() : new BsonDocument(field, new BsonDocument("$gte", from));
    if (from != null && allTypes) {
      // An expression compares across types, but only the plain filter looks into arrays.
      BsonArray both =
          new BsonArray(List.of(new BsonString("$" + field), new BsonDocument("$literal", from)));
      BsonDocument anyType = new BsonDocument("$expr", new BsonDocument("$gte", both));
      filter = new BsonDocument("$or", new BsonArray(List.of(filter, anyType)));
    }
    return new BsonDocument("find", new BsonString(namespace.collection()))
        .append("filter", SubsetStages.requiringBoth(subset.filter(), filter))
        .append("projection", SubsetStages.fields(subset))
        .append("sort", new BsonDocument(field, new BsonInt32(1)))
        .append("allowDiskUse", BsonBoolean.TRUE)
        .append("readConcern", new BsonDocument("level", new BsonString("majority")));
  }

  /**
   * How many rows the server is asked for: the chunk's number, plus one if the read starts with the
   * previous chunk's last row.
   */
  public static int rows(Chunk chunk) {
    return chunk.rows() + (chunk.span().after() == null ? 0 : 1);
  }

  private static @Nullable BsonValue low(Span span) {
    return span.after() != null ? span.after() : span.from();
  }

  public static BsonDocument concern(long time, boolean exact) {
    return exact
        ? new BsonDocument("level", new BsonString("snapshot"))
            .append("atClusterTime", new BsonTimestamp(time))
        : after("majority", time);
  }

  /**
   * The read concern for this time or later. With {@code ClusterTime.NONE} it names no time, as a
   * standalone server requires.
   */
  public static BsonDocument after(String level, long time) {
    BsonDocument concern = new BsonDocument("level", new BsonString(level));
    return time == ClusterTime.NONE
        ? concern
        : concern.append("afterClusterTime", new BsonTimestamp(time));
  }

  /**
   * Builds an aggregation that samples the whole collection, and returns the sorted ids that are
   * inside the span.
   *
   * @param ofIndex whether to sample the keys of the index, without reading documents
   */
  public static List<BsonDocument> sample(Span span, int size, boolean ofIndex) {
    BsonDocument sorted = new BsonDocument("$sort", BY_ID);
    BsonDocument ids = new BsonDocument("$project", BY_ID);
    BsonDocument some = new BsonDocument("$sample", new BsonDocument("size", new BsonInt32(size)));
    BsonDocument inSpan = new BsonDocument("$match", insideSpan(span));
    return ofIndex
        ? List.of(sorted, ids, some, inSpan, sorted)
        : List.of(some, ids, inSpan, sorted);
  }

  /**
   * Builds an aggregation that returns a collection's number of documents and bytes, once for each
   * shard.
   */
  public static List<BsonDocument> size() {
    BsonDocument counted = new BsonDocument("storageStats", new BsonDocument());
    BsonDocument wanted =
        new BsonDocument("count", new BsonString("$storageStats.count"))
            .append("size", new BsonString("$storageStats.size"));
    return List.of(new BsonDocument("$collStats", counted), new BsonDocument("$project", wanted));
  }

  /** Builds the {@code dataSize} command, which estimates the size of a collection. */
  public static BsonDocument dataSize(Namespace namespace, long maxMillis) {
    return new BsonDocument("dataSize", new BsonString(namespace.toString()))
        .append("estimate", BsonBoolean.TRUE)
        .append("maxTimeMS", new BsonInt64(maxMillis));
  }

  /**
   * Builds a listing command, which returns the first page. {@link #listNextPage} reads further
   * pages.
   */
  public static BsonDocument listFirstPage(String command, long after, long maxMillis) {
    return new BsonDocument(command, new BsonInt32(1))
        .append("readConcern", after("local", after))
        .append("maxTimeMS", new BsonInt64(maxMillis));
  }

  public static BsonDocument listNextPage(long cursor) {
    return new BsonDocument("getMore", new BsonInt64(cursor))
        .append("collection", new BsonString("$cmd.listCollections"));
  }

  public static BsonDocument killCursor(Namespace namespace, long cursor) {
    return new BsonDocument("killCursors", new BsonString(namespace.collection()))
        .append("cursors", new BsonArray(List.of(new BsonInt64(cursor))));
  }

  private static BsonDocument insideSpan(Span span) {
    BsonArray bounds = new BsonArray();
    BsonValue low = low(span);
    if (low != null) {
      bounds.add(bound("$gt", low));
    }
    if (span.to() != null) {
      bounds.add(bound("$lt", span.to()));
    }
    return bounds.isEmpty()
        ? new BsonDocument()
        : new BsonDocument("$expr", new BsonDocument("$and", bounds));
  }

  private static BsonDocument bound(String comparison, BsonValue key) {
    BsonDocument literal = new BsonDocument("$literal", key);
    return new BsonDocument(comparison, new BsonArray(List.of(ID, literal)));
  }
}
