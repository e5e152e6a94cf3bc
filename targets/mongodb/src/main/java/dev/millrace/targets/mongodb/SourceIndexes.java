package dev.millrace.targets.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.internal.connection.MongoClients;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * What collections have at the source beside their documents, as far as a collection that is kept
 * in step can have it too. No index is unique there and none removes documents: of two documents
 * that change places the second may come first, and what expires at the source comes as a delete.
 */
final class SourceIndexes implements AutoCloseable {
  private static final Set<String> OPTIONS =
      Set.of("clusteredIndex", "changeStreamPreAndPostImages");
  private static final Set<String> LEFT_OUT =
      Set.of("v", "ns", "unique", "prepareUnique", "expireAfterSeconds", "clustered");

  private final MongoClient client;

  /** Connects when first asked. */
  SourceIndexes(String uri) {
    this.client = MongoClients.connect(uri);
  }

  /**
   * Of the command {@code create}; none where there is no such collection.
   *
   * @throws MillraceException where the source cannot be asked
   */
  BsonDocument options(Namespace source) {
    return asked(source, () -> optionsOf(source));
  }

  private static <T> T asked(Namespace source, Supplier<T> question) {
    try {
      return question.get();
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the options and indexes of source collection " + source);
    }
  }

  private BsonDocument optionsOf(Namespace source) {
    BsonDocument listed =
        client
            .getDatabase(source.database())
            .listCollections(BsonDocument.class)
            .filter(new BsonDocument("name", new BsonString(source.collection())))
            .first();
    BsonDocument options =
        listed == null
            ? new BsonDocument()
            : listed.getDocument("options", new BsonDocument()).clone();
    options.keySet().retainAll(OPTIONS);
    return options;
  }

  /** Of the command {@code createIndexes}; all but that of {@code _id}. As {@link #options}. */
  List<BsonDocument> indexes(Namespace source) {
    return asked(source, () -> indexesOf(source));
  }

  private List<BsonDocument> indexesOf(Namespace source) {
    List<BsonDocument> indexes = new ArrayList<>();
    try {
      client
          .getDatabase(source.database())
          .getCollection(source.collection())
          .listIndexes(BsonDocument.class)
          .forEach(index -> {
            if (!index.getString("name").getValue().equals("_id_")
                && !index.containsKey("clustered")) {
              index.keySet().removeAll(LEFT_OUT);
              indexes.add(index);
            }
          });
    } catch (MongoCommandException e) {
      if (!TargetCollections.isGone(e)) {
        throw e;
      }
    }
    return indexes;
  }

  @Override
  public void close() {
    client.close();
  }
}
