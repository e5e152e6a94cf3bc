package dev.millrace.source.mongo.internal.lookup;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.ReadPreference;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.Scope;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the collections in which other processes of Millrace, or mongodb-nats-connector, store
 * positions. They are never data: two processes that deliver each other's positions never come to
 * rest. A collection is one if every document in it has the form of a position, whatever its name;
 * one that the configuration names is delivered all the same.
 *
 * <p>Threads may ask about different collections at the same time.
 */
public final class PositionCollections {
  private static final Logger LOG = LoggerFactory.getLogger(PositionCollections.class);

  /** The default of both programs. */
  private static final String USUAL_NAME = "cs_resume_tokens";

  private static final int LOOKED_AT = 20;
  private static final long MAX_MILLIS = 5_000;
  private static final int FEWEST_ASKED_TOGETHER = 10;

  /** Finds each document that {@link #isPosition} is true for, and some others. */
  private static final BsonDocument MAY_BE_POSITION =
      BsonDocument.parse("{$or: [{format: {$type: 'number'}}, {value: {$type: 'string'}}]}");

  private final MongoClient client;
  private final Set<Namespace> named;
  private final boolean whole;
  private final Map<Namespace, Boolean> known = new ConcurrentHashMap<>();

  /**
   * @param whole whether events have whole documents, and not what a projection leaves of them
   */
  public PositionCollections(MongoClient client, Scope scope, boolean whole) {
    this.client = client;
    this.named = new HashSet<>(scope.named());
    this.whole = whole;
  }

  /** Whether positions are stored there; false for a collection without documents. */
  public boolean isOne(Namespace name) {
    return look(name).orElse(false);
  }

  /**
   * Those of these collections that {@link #isOne} may be true for, by one request.
   *
   * @param names of one database; a pipeline has room for some hundreds
   */
  public Set<Namespace> candidates(List<Namespace> names) {
    List<Namespace> open = names.stream().filter(name -> !named.contains(name)).toList();
    if (open.size() < FEWEST_ASKED_TOGETHER) {
      return Set.copyOf(open);
    }
    try {
      return collection(open.getFirst())
          .aggregate(placesOfCandidates(open))
          .maxTime(MAX_MILLIS, TimeUnit.MILLISECONDS)
          .map(found -> open.get(found.getNumber("place").intValue()))
          .into(new HashSet<>());
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      MongoFailures.throwIfWorthRetrying(e);
      // For example, the user may not read one of them.
      LOG.debug("looking for collections with positions one by one", e);
      return Set.copyOf(open);
    }
  }

  private static List<BsonDocument> placesOfCandidates(List<Namespace> names) {
    List<BsonDocument> pipeline = new ArrayList<>(placeIfCandidate(0));
    for (int place = 1; place < names.size(); place++) {
      BsonDocument other =
          new BsonDocument("coll", new BsonString(names.get(place).collection()))
              .append("pipeline", new BsonArray(placeIfCandidate(place)));
      pipeline.add(new BsonDocument("$unionWith", other));
    }
    return pipeline;
  }

  private static List<BsonDocument> placeIfCandidate(int place) {
    BsonDocument found = new BsonDocument("place", new BsonInt32(place));
    return List.of(
        new BsonDocument("$limit", new BsonInt32(1)),
        new BsonDocument("$match", MAY_BE_POSITION),
        new BsonDocument("$replaceWith", new BsonDocument("$literal", found)));
  }

  /**
   * As {@link #isOne}, when the collection was created and its first document may be on its way.
   */
  public boolean isOneToBe(Namespace name) {
    return look(name).orElse(name.collection().equals(USUAL_NAME));
  }

  /**
   * As {@link #isOne}, for the collection of an event.
   *
   * @param document of the event; null where it has none. Mostly it tells, and nobody is asked.
   */
  public boolean isOne(Namespace name, @Nullable BsonDocument document) {
    BsonDocument telling = whole ? document : null;
    if (telling != null && !known.containsKey(name) && !isPosition(telling)) {
      return note(name, false);
    }
    return look(name).orElse(telling != null);
  }

  /** Whether the next event of this collection is to be looked at as this one was. */
  public boolean isOpen(Namespace name) {
    return !known.containsKey(name);
  }

  /**
   * Those that store no images. A stream that requires images has to leave them out in the server,
   * which ends it at the first change that it has no image of.
   */
  public static Set<Namespace> withoutImages(MongoClient client, Scope scope) {
    PositionCollections positions = new PositionCollections(client, scope, true);
    try {
      List<String> databases =
          scope.database() == null
              ? client.listDatabaseNames().into(new ArrayList<>())
              : List.of(scope.database());
      for (String database : databases) {
        for (BsonDocument info : client.getDatabase(database).listCollections(BsonDocument.class)) {
          Namespace name = new Namespace(database, info.getString("name").getValue());
          if (scope.includes(name)
              && info.getString("type").getValue().equals("collection")
              && !storesImages(info)) {
            positions.isOne(name);
          }
        }
      }
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      LOG.debug("looking for collections with positions", e);
    }
    return positions.all();
  }

  /** Those that were found. */
  public Set<Namespace> all() {
    return known.entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Another collection may get the name. */
  public void forget(Namespace name) {
    known.remove(name);
  }

  /** Empty where there are no documents that could tell. */
  private Optional<Boolean> look(Namespace name) {
    Boolean before = known.get(name);
    if (before != null) {
      return Optional.of(before);
    }
    if (named.contains(name)) {
      return Optional.of(note(name, false));
    }
    try {
      FindIterable<BsonDocument> found =
          collection(name).find().maxTime(MAX_MILLIS, TimeUnit.MILLISECONDS);
      // Alone, for documents of others may be large.
      BsonDocument first = found.first();
      return first == null
          ? Optional.empty()
          : Optional.of(note(name, isPosition(first) && areAll(found.limit(LOOKED_AT))));
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      MongoFailures.throwIfWorthRetrying(e);
      // Whoever reads it in earnest says what is wrong.
      return Optional.empty();
    }
  }

  private MongoCollection<BsonDocument> collection(Namespace name) {
    return client
        .getDatabase(name.database())
        .getCollection(name.collection(), BsonDocument.class)
        .withReadPreference(ReadPreference.primary());
  }

  private static boolean areAll(FindIterable<BsonDocument> found) {
    return found.into(new ArrayList<>()).stream().allMatch(PositionCollections::isPosition);
  }

  private boolean note(Namespace name, boolean isOne) {
    if (isOne) {
      LOG.info(
          "collection {} is not replicated, because it stores resume positions of Millrace or of mongodb-nats-connector; to replicate it, name it in `collections`",
          name);
    }
    known.put(name, isOne);
    return isOne;
  }

  /** The forms that {@code MongoCheckpointStore} and {@code MongoRosterStore} write and read. */
  static boolean isPosition(BsonDocument document) {
    BsonValue id = document.get("_id");
    if (id == null) {
      return false;
    }
    if (id.isObjectId()) {
      BsonValue value = document.get("value");
      return document.size() == 2
          && value != null
          && value.isString()
          && Position.looksLikeToken(value.asString().getValue());
    }
    boolean hasFormat = document.containsKey("format") && document.get("format").isNumber();
    if (id.isString()) {
      return hasFormat
          && document.containsKey("term")
          && document.get("term").isNumber()
          && (document.containsKey("checkpoint")
              || document.containsKey("owner")
              || document.containsKey("write"));
    }
    return id.isDocument()
        && id.asDocument().size() == 1
        && id.asDocument().containsKey("cluster")
        && hasFormat;
  }

  public static boolean storesImages(BsonDocument info) {
    return info.getDocument("options", new BsonDocument())
        .getDocument("changeStreamPreAndPostImages", new BsonDocument())
        .getBoolean("enabled", BsonBoolean.FALSE)
        .getValue();
  }
}
