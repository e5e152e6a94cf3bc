package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the fields of a collection that have a number with a fraction in any document. MongoDB
 * returns only whether they do, so no private value leaves it.
 *
 * @param filter the pipeline's filter
 */
public record FractionSearch(
    MongoClient client, Namespace collection, BsonDocument filter, LongSupplier nanoClock) {
  private static final Logger LOG = LoggerFactory.getLogger(FractionSearch.class);

  /** The target waits for the answer before it writes the first row. */
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int ARRAY_LEVELS = 3;

  /** Returns the paths that were found within the time limit. */
  public Set<String> among(Set<String> paths) {
    // A query cannot name a field with a dot, a leading dollar sign or an empty name.
    List<String> open =
        new ArrayList<>(
            paths.stream()
                .filter(it -> it.matches("[^.$\\\\][^.\\\\]*(\\.[^.$\\\\][^.\\\\]*)*"))
                .toList());
    Set<String> found = new HashSet<>();
    long deadline = nanoClock.getAsLong() + LIMIT_NANOS;
    try {
      while (!open.isEmpty()) {
        BsonDocument hit = first(open, deadline - nanoClock.getAsLong());
        if (hit == null) {
          break;
        }
        BsonArray flags = hit.getArray("flags");
        for (int i = 0; i < open.size(); i++) {
          if (flags.get(i).equals(BsonBoolean.TRUE)) {
            found.add(open.get(i));
          }
        }
        open.removeAll(found);
      }
    } catch (MongoException e) {
      // Do not log the exception's message: the error of a filter can quote a private value.
      LOG.info(
          "Millrace could not search all of {} for fractions, and relies on a sample", collection);
    }
    return found;
  }

  /** Returns for the first document with a fraction whether each path has one. */
  private @Nullable BsonDocument first(List<String> paths, long nanosLeft) {
    BsonArray candidates = new BsonArray();
    BsonArray flags = new BsonArray();
    for (String path : paths) {
      candidates.add(new BsonDocument(path, BsonDocument.parse("{$type: ['double', 'decimal']}")));
      flags.add(hasFraction(new BsonString("$" + path), ARRAY_LEVELS));
    }
    return client
        .getDatabase(collection.database())
        .withTimeout(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanosLeft)), TimeUnit.MILLISECONDS)
        .getCollection(collection.collection(), BsonDocument.class)
        .aggregate(
            List.of(
                new BsonDocument("$match", filter),
                new BsonDocument("$match", new BsonDocument("$or", candidates)),
                new BsonDocument("$replaceWith", new BsonDocument("flags", flags)),
                BsonDocument.parse("{$match: {flags: true}}"),
                BsonDocument.parse("{$limit: 1}")))
        .first();
  }

  /** Returns the expression for a value that can be inside this many levels of arrays. */
  private static BsonDocument hasFraction(BsonString value, int levels) {
    BsonDocument ofSingleValue =
        BsonDocument.parse(
            "{$cond: [{$in: [{$type: '$$v'}, ['double', 'decimal']]}, {$ne: ['$$v', {$trunc: '$$v'}]}, false]}");
    BsonDocument test =
        levels == 0
            ? ofSingleValue
            : BsonDocument.parse(
                "{$cond: [{$isArray: '$$v'}, {$anyElementTrue: [{$map: {input: '$$v', in: %s}}]}, %s]}"
                    .formatted(
                        hasFraction(new BsonString("$$this"), levels - 1).toJson(),
                        ofSingleValue.toJson()));
    return new BsonDocument(
        "$let", new BsonDocument("vars", new BsonDocument("v", value)).append("in", test));
  }
}
