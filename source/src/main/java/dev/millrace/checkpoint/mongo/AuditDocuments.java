package dev.millrace.checkpoint.mongo;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.model.Format;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.HashMap;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * The audit's progress in the collection of the checkpoints: {@code {_id:
 * "audit/PIPELINE/DATABASE.COLLECTION", format, term, write, audit}}. No pipeline has a slash in
 * its name.
 *
 * <p>The documents have {@code format}, {@code term} and {@code write}, because every version of
 * Millrace recognizes a collection of positions by these, and does not replicate it.
 */
final class AuditDocuments {
  private static final String TEXT = "audit";

  private final MongoCollection<BsonDocument> collection;
  private final String prefix;

  /** The exclusive upper bound of the ids that begin with the prefix. */
  private final String end;

  AuditDocuments(MongoCollection<BsonDocument> collection, String pipeline) {
    this.collection = collection;
    this.prefix = "audit/" + pipeline + "/";
    this.end = "audit/" + pipeline + "0";
  }

  Map<Namespace, String> read() {
    BsonDocument range =
        new BsonDocument("$gt", new BsonString(prefix)).append("$lt", new BsonString(end));
    Map<Namespace, String> texts = new HashMap<>();
    for (BsonDocument found : collection.find(new BsonDocument("_id", range))) {
      String id = found.getString("_id").getValue();
      if (id.startsWith(prefix) && found.isString(TEXT)) {
        texts.put(Namespace.parse(id.substring(prefix.length())), found.getString(TEXT).getValue());
      }
    }
    return texts;
  }

  void save(Term term, Namespace audited, @Nullable String text) {
    BsonDocument id = new BsonDocument("_id", new BsonString(prefix + audited));
    if (text == null) {
      collection.deleteOne(id);
      return;
    }
    collection.replaceOne(
        id,
        id.clone()
            .append("format", new BsonInt32(Format.FIRST))
            .append("term", new BsonInt64(term.number()))
            .append("write", new BsonObjectId())
            .append(TEXT, new BsonString(text)),
        new ReplaceOptions().upsert(true));
  }
}
