package dev.millrace.bench.setup;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.InsertManyOptions;
import com.mongodb.client.model.Updates;
import java.util.List;
import java.util.stream.LongStream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * Changes that visit the collections of a database in turn. Half of them update documents that
 * existed before, each one once; the others are inserts.
 */
public final class SpreadChanges {
  private static final int DOCUMENT_BYTES = 1_024;
  private static final int FILL_BATCH = 1_000;

  private final MongoClient client;
  private final Orders orders;
  private final String database;
  private final int collections;
  private final int perVisit;
  private final long perCollection;

  /**
   * @param changes rounded up to whole visits
   * @param perVisit the updates, and then the inserts, that a collection gets in a row
   */
  public SpreadChanges(
      MongoClient client, String database, int collections, long changes, int perVisit) {
    this.client = client;
    this.orders = new Orders(client, database, DOCUMENT_BYTES);
    this.database = database;
    this.collections = collections;
    this.perVisit = perVisit;
    this.perCollection = Math.ceilDiv(changes, 2L * collections * perVisit) * perVisit;
  }

  public static String name(int collection) {
    return "c" + collection;
  }

  public String database() {
    return database;
  }

  public int collections() {
    return collections;
  }

  /** The number of changes, which is also that of the documents after them. */
  public long count() {
    return 2 * perCollection * collections;
  }

  /** The {@code _id} that the last change inserts into the last collection. */
  public String lastId() {
    return Orders.id(2 * perCollection - 1).getValue().toHexString();
  }

  public MongoCollection<BsonDocument> collection(int number) {
    return client
        .getDatabase(database)
        .getCollection(name(number), BsonDocument.class)
        .withWriteConcern(WriteConcern.W1);
  }

  /** Inserts the documents that exist before the changes. */
  public void fill() {
    for (int each = 0; each < collections; each++) {
      for (long first = 0; first < perCollection; first += FILL_BATCH) {
        insert(each, first, Math.min(perCollection, first + FILL_BATCH));
      }
    }
  }

  /** Writes the changes, and returns the cluster time before the first one. */
  public BsonTimestamp write() {
    BsonTimestamp before = orders.insert(0);
    for (long first = 0; first < perCollection; first += perVisit) {
      List<?> ids = LongStream.range(first, first + perVisit).mapToObj(Orders::id).toList();
      for (int each = 0; each < collections; each++) {
        collection(each).updateMany(Filters.in("_id", ids), Updates.inc("version", 1));
        insert(each, perCollection + first, perCollection + first + perVisit);
      }
    }
    return before;
  }

  private void insert(int collection, long from, long to) {
    collection(collection)
        .insertMany(
            LongStream.range(from, to).mapToObj(orders::ready).toList(),
            new InsertManyOptions().ordered(false));
  }
}
