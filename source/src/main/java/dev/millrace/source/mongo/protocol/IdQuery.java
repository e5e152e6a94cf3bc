package dev.millrace.source.mongo.protocol;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Builds a query for documents by {@code _id} that scans no other documents. It uses the
 * collection's collation.
 *
 * @param filter a further condition; empty for none
 * @param projection empty for whole documents
 * @param maxBytes with a limit, the reply has only the size of each larger document, and {@link
 *     #documentOrSize} reads its rows
 */
public record IdQuery(
    Namespace namespace,
    List<BsonValue> ids,
    BsonDocument filter,
    BsonDocument projection,
    int maxBytes) {
  public static final int ANY_SIZE = 0;

  private static final int WIRE_VERSION_OF_7_0 = 21;
  private static final String FOUND = "found";
  private static final byte[] FOUND_BYTES = FOUND.getBytes(StandardCharsets.US_ASCII);

  public IdQuery(
      Namespace namespace, List<BsonValue> ids, BsonDocument filter, BsonDocument projection) {
    this(namespace, ids, filter, projection, ANY_SIZE);
  }

  public IdQuery {
    ids = ids.stream().filter(IdQuery::canBeId).toList();
  }

  /**
   * Whether a value can be an {@code _id}. The server rejects some of the other values even in a
   * query.
   */
  public static boolean canBeId(BsonValue value) {
    return switch (value.getBsonType()) {
      case ARRAY, REGULAR_EXPRESSION, UNDEFINED -> false;
      case DOCUMENT -> {
        BsonDocument document = value.asDocument();
        boolean isDbRef = document.containsKey("$ref") && document.containsKey("$id");
        yield isDbRef || document.isEmpty() || !document.getFirstKey().startsWith("$");
      }
      default -> true;
    };
  }

  /**
   * Whether to run one query for each id. A clustered collection needs that, because {@code $in}
   * would scan all documents between the ids. False if the user may not list the collection's
   * options, or if such queries could crash this version of mongos.
   */
  public static boolean shouldReadOneByOne(MongoClient client, Namespace namespace) {
    try {
      BsonDocument info =
          client
              .getDatabase(namespace.database())
              .listCollections(BsonDocument.class)
              .filter(new BsonDocument("name", new BsonString(namespace.collection())))
              .first();
      return info != null
          && !lookupCanAbortMongos(client)
          && info.getDocument("options", new BsonDocument()).containsKey("clusteredIndex");
    } catch (MongoCommandException e) {
      MongoRefusals.doWithout(e, "listCollections", "lookups in a clustered collection are slower");
      return false;
    }
  }

  /** mongos 6.0 aborts if an unsharded collection replaces a sharded one during a $lookup in it. */
  private static boolean lookupCanAbortMongos(MongoClient client) {
    return client.getClusterDescription().getServerDescriptions().stream()
        .anyMatch(it -> it.isShardRouter() && it.getMaxWireVersion() < WIRE_VERSION_OF_7_0);
  }

  /** The command, without a read concern. Its reply has at most one document more than ids. */
  public BsonDocument command(boolean oneByOne) {
    // Ask for one extra document, so that the server sees the end and closes the cursor.
    BsonInt32 batchSize = new BsonInt32(ids.size() + 1);
    BsonString collection = new BsonString(namespace.collection());
    BsonDocument these =
        SubsetStages.requiringBoth(
            filter, new BsonDocument("_id", new BsonDocument("$in", new BsonArray(ids))));
    if (oneByOne || maxBytes != ANY_SIZE) {
      BsonArray pipeline = oneByOne ? oneByOne(collection) : matching(these);
      if (maxBytes != ANY_SIZE) {
        pipeline.add(sizeLimitStage());
      }
      return new BsonDocument("aggregate", collection)
          .append("pipeline", pipeline)
          .append("cursor", new BsonDocument("batchSize", batchSize));
    }
    return new BsonDocument("find", collection)
        .append("filter", these)
        .append("projection", projection)
        .append("batchSize", batchSize);
  }

  private BsonArray matching(BsonDocument condition) {
    BsonArray stages = new BsonArray(List.of(new BsonDocument("$match", condition)));
    if (!projection.isEmpty()) {
      stages.add(new BsonDocument("$project", projection));
    }
    return stages;
  }

  /**
   * Replaces each oversized document by its size. Other documents are wrapped in a field, so that
   * none of their own fields can be mistaken for a size.
   */
  private BsonDocument sizeLimitStage() {
    BsonString document = new BsonString("$$ROOT");
    BsonDocument size = new BsonDocument("$bsonSize", document);
    BsonDocument fits = SubsetStages.operator("$lte", size, new BsonInt32(maxBytes));
    return new BsonDocument(
        "$project", new BsonDocument(FOUND, SubsetStages.operator("$cond", fits, document, size)));
  }

  /** The document in a row of a query with a limit, or its size as a 32-bit integer. */
  public static RawValue documentOrSize(RawValue row) {
    byte[] bytes = row.bytes();
    int field = BsonBytes.findField(bytes, row.offset(), FOUND_BYTES);
    int value = field + FOUND_BYTES.length + 2;
    return new RawValue(
        bytes[field], bytes, value, BsonBytes.skipValue(bytes[field], bytes, value) - value);
  }

  /**
   * For {@code $in}, a clustered collection reads all documents from the least id to the greatest.
   * A {@code $lookup} with a pipeline runs one query for each id, within the server.
   */
  private BsonArray oneByOne(BsonString collection) {
    BsonArray ofEach = matching(filter);
    BsonDocument wanted = new BsonDocument("id", new BsonDocument("$literal", new BsonArray(ids)));
    BsonDocument lookup =
        BsonDocument.parse("{localField: 'id', foreignField: '_id', as: 'found'}")
            .append("from", collection)
            .append("pipeline", ofEach);
    return new BsonArray(
        List.of(
            BsonDocument.parse("{$limit: 1}"),
            new BsonDocument("$replaceWith", wanted),
            BsonDocument.parse("{$unwind: '$id'}"),
            new BsonDocument("$lookup", lookup),
            BsonDocument.parse("{$unwind: '$found'}"),
            BsonDocument.parse("{$replaceWith: '$found'}")));
  }
}
