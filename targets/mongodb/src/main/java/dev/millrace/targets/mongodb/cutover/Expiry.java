package dev.millrace.targets.mongodb.cutover;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.IndexSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonObjectId;
import org.bson.BsonValue;
import org.bson.conversions.Bson;

/** Distinguishes TTL deletes from an application's deletes. Their change events look the same. */
final class Expiry {
  private Expiry() {}

  /**
   * Whether a delete in the source can be a TTL expiry: the target's copy of the document has
   * expired too, or is already deleted.
   *
   * @param source the collection in which the document was deleted
   * @param copy its target collection
   * @param time the cluster time of the delete
   */
  static boolean explains(
      Definition source, MongoCollection<BsonDocument> copy, BsonValue id, long time) {
    long now = ClusterTime.seconds(time) + 1;
    List<Bson> expired = new ArrayList<>();
    for (IndexSpec index : source.indexes()) {
      index
          .ttlSeconds()
          .ifPresent(ttl ->
              expired.add(
                  Filters.and(
                      Filters.lte(
                          index.key().getFirstKey(),
                          new BsonDateTime(TimeUnit.SECONDS.toMillis(now - ttl))),
                      index.document().getDocument(IndexSpec.FILTER, new BsonDocument()))));
    }
    if (source
        .ttlSeconds()
        .flatMap(ttl -> seconds(id).filter(created -> created <= now - ttl))
        .isPresent()) {
      return true;
    }
    // Search the target for a copy that has not expired. A missing copy counts as expired, because
    // the pipeline may have delivered the delete already.
    return !expired.isEmpty()
        && copy.find(
                    Filters.and(
                        new BsonDocument("_id", ExactBson.encode(new BsonDocument("$eq", id))),
                        Filters.nor(expired)))
                .first()
            == null;
  }

  /** Describes each TTL rule as text. Rules with equal texts delete the same documents. */
  static Set<String> rules(Definition collection) {
    Set<String> rules = new HashSet<>();
    collection.ttlSeconds().ifPresent(it -> rules.add(it.toString()));
    for (IndexSpec index : collection.indexes()) {
      index
          .ttlSeconds()
          .ifPresent(it -> rules.add(it + " " + index.withoutConstraints().fingerprint()));
    }
    return rules;
  }

  /** A clustered collection expires its documents by the time in their {@code _id}. */
  private static Optional<Long> seconds(BsonValue id) {
    return switch (id) {
      case BsonDateTime date -> Optional.of(TimeUnit.MILLISECONDS.toSeconds(date.getValue()));
      case BsonObjectId created ->
          Optional.of(Integer.toUnsignedLong(created.getValue().getTimestamp()));
      default -> Optional.empty();
    };
  }
}
