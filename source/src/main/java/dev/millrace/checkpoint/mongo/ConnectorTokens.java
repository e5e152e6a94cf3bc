package dev.millrace.checkpoint.mongo;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import dev.millrace.internal.ResumeTokens;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the resume tokens that mongodb-nats-connector has stored. Throws the driver's exceptions.
 */
record ConnectorTokens(
    MongoClient client, MongoCollection<BsonDocument> collection, Predicate<Namespace> follows) {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorTokens.class);

  /**
   * How many of the newest tokens to compare. The connector keeps one for every change, and only
   * {@code _id} has an index.
   */
  private static final int COMPARED_TOKENS = 100_000;

  /**
   * Returns the token of mongodb-nats-connector that is latest in the stream. The connector itself
   * chooses the highest ObjectId, whose token can be older if two of its processes wrote within a
   * second.
   */
  Optional<Checkpoint> checkpoint() {
    BsonDocument newest = newest("^(82([0-9A-Fa-f]{2}){11,})$");
    if (newest == null) {
      if (newest("") != null) {
        throw Failure.fatal(
            "MR-STATE-UNREADABLE",
            "collection %s has documents of mongodb-nats-connector, but none of them contains a resume token: store its last token there, or delete these documents to start from the newest change"
                .formatted(collection.getNamespace()));
      }
      return Optional.empty();
    }
    Position position = Position.of(ofOwnConnector(newest.getString("value").getValue()));
    LOG.info(
        "resuming from the position that mongodb-nats-connector stored: {}",
        position.withoutDocumentKey());
    return Optional.of(Checkpoint.initial(position, Term.NONE));
  }

  private @Nullable BsonDocument newest(String pattern) {
    return collection
        .aggregate(
            List.of(
                Aggregates.match(
                    Filters.and(
                        Filters.type("_id", BsonType.OBJECT_ID), Filters.regex("value", pattern))),
                Aggregates.sort(Sorts.descending("_id")),
                Aggregates.limit(COMPARED_TOKENS),
                Aggregates.sort(Sorts.descending("value")),
                Aggregates.limit(1)))
        .first();
  }

  /**
   * The connectors of one database share this collection by default. If the newest token is of a
   * collection that this pipeline does not follow, its own connector may have stopped earlier.
   */
  private String ofOwnConnector(String newest) {
    List<String> followed = new ArrayList<>();
    boolean isOfOtherConnector = false;
    String database = collection.getNamespace().getDatabaseName();
    for (BsonDocument listed : collectionsOf(database)) {
      if (listed.getDocument("info", new BsonDocument()).get("uuid") instanceof BsonBinary uuid) {
        if (follows.test(new Namespace(database, listed.getString("name").getValue()))) {
          followed.add(ResumeTokens.spelling(uuid.asUuid()));
        } else {
          isOfOtherConnector |= ResumeTokens.isOfCollection(newest, uuid.asUuid());
        }
      }
    }
    BsonDocument own =
        isOfOtherConnector && !followed.isEmpty() ? newest(String.join("|", followed)) : null;
    return own == null ? newest : own.getString("value").getValue();
  }

  private List<BsonDocument> collectionsOf(String database) {
    return MongoRefusals.<List<BsonDocument>>preferred(
            "listCollections",
            "it takes the newest token, whichever connector has stored it",
            () ->
                client
                    .getDatabase(database)
                    .listCollections(BsonDocument.class)
                    .into(new ArrayList<>()))
        .orElse(List.of());
  }
}
