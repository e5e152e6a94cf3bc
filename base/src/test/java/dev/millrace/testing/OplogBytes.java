package dev.millrace.testing;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.Lab;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/** Measures what writes cost in the oplog of the shared test server. */
public final class OplogBytes {
  private OplogBytes() {}

  /** The size of the work's entries about a collection, also those of transactions. */
  public static long of(MongoCollection<?> collection, Runnable work) {
    MongoCollection<RawBsonDocument> oplog =
        Lab.mongo().client().getDatabase("local").getCollection("oplog.rs", RawBsonDocument.class);
    BsonValue since = oplog.find().sort(BsonDocument.parse("{$natural: -1}")).first().get("ts");
    work.run();
    String name = collection.getNamespace().getFullName();
    long bytes = 0;
    for (RawBsonDocument entry :
        oplog.find(
            Filters.and(
                Filters.gt("ts", since),
                Filters.or(Filters.eq("ns", name), Filters.eq("o.applyOps.ns", name))))) {
      bytes += entry.getByteBuffer().remaining();
    }
    return bytes;
  }
}
