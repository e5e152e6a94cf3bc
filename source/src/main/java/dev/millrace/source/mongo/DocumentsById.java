package dev.millrace.source.mongo;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoIterable;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.protocol.IdQuery;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/** Finds documents by {@code _id} as the source does, for a target that is a MongoDB too. */
public final class DocumentsById {
  private DocumentsById() {}

  /**
   * Finds the documents without a collection scan, even in a clustered collection. Throws the
   * driver's exceptions.
   */
  public static MongoIterable<RawBsonDocument> find(
      MongoClient client, Namespace name, List<BsonValue> ids) {
    MongoCollection<RawBsonDocument> collection =
        client.getDatabase(name.database()).getCollection(name.collection(), RawBsonDocument.class);
    boolean oneByOne = ids.size() > 1 && IdQuery.shouldReadOneByOne(client, name);
    BsonDocument command =
        new IdQuery(name, ids, new BsonDocument(), new BsonDocument()).command(oneByOne);
    MongoIterable<RawBsonDocument> found =
        oneByOne
            ? collection.aggregate(
                command.getArray("pipeline").stream()
                    .map(it -> ExactBson.encode(it.asDocument()))
                    .toList())
            : collection.find(ExactBson.encode(command.getDocument("filter")));
    return found.batchSize(ids.size() + 1);
  }
}
