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
 * Reads the options and indexes that a target collection inherits from the source. Indexes lose
 * {@code unique}, because documents that exchange a value may arrive in either order. They lose
 * their TTL, because an expiry in the source arrives as a delete.
 */
final class SourceIndexes implements AutoCloseable {
  private static final Set<String> OPTIONS =
      Set.of("clusteredIndex", "changeStreamPreAndPostImages");
  private static final Set<String> LEFT_OUT =
      Set.of("v", "ns", "unique", "prepareUnique", "expireAfterSeconds", "clustered");

  private final MongoClient client;

  /** Connects on first use. */
  SourceIndexes(String uri) {
    this.client = MongoClients.connect(uri);
  }

  /**
   * Returns the options for {@code create}; empty if the source collection does not exist.
   *
   * @throws MillraceException if the source cannot be read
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

  /**
   * Returns the indexes for {@code createIndexes}, except that on {@code _id}. Fails as {@link
   * #options} does.
   */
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
