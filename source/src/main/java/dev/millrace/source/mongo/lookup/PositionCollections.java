package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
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
 * Detects collections in which Millrace or mongodb-nats-connector store resume positions. They are
 * not replicated, because two processes would deliver each other's positions endlessly. The form of
 * the documents decides, not the name. A collection that the configuration names is always
 * replicated.
 *
 * <p>Threads may ask about different collections at the same time.
 */
public final class PositionCollections {
  private static final Logger LOG = LoggerFactory.getLogger(PositionCollections.class);

  /** The default collection name in both Millrace and mongodb-nats-connector. */
  private static final String DEFAULT_NAME = "cs_resume_tokens";

  private static final int INSPECTED_DOCUMENTS = 20;
  private static final long MAX_MILLIS = 5_000;
  private static final int MIN_ASKED_TOGETHER = 10;
  private static final int MAX_ASKED_TOGETHER = 100;

  /** Finds each document that {@link #isPosition} is true for, and some others. */
  private static final BsonDocument MAY_BE_POSITION =
      BsonDocument.parse("{$or: [{format: {$type: 'number'}}, {value: {$type: 'string'}}]}");

  /** The test of {@code MAY_BE_POSITION}, as a projection. */
  private static final BsonDocument MAY_BE_POSITION_PROJECTION =
      BsonDocument.parse(
          "{mayBe: {$or: [{$isNumber: '$format'}, {$eq: [{$type: '$value'}, 'string']}]}}");

  private final DocumentReads reads;
  private final Set<Namespace> named;
  private final boolean hasWholeDocuments;
  private final Map<Namespace, Boolean> known = new ConcurrentHashMap<>();

  /**
   * @param hasWholeDocuments whether events have whole documents, without a projection
   */
  public PositionCollections(DocumentReads reads, Scope scope, boolean hasWholeDocuments) {
    this.reads = reads;
    this.named = new HashSet<>(scope.named());
    this.hasWholeDocuments = hasWholeDocuments;
  }

  /** Whether the collection stores resume positions; false if it is empty. */
  public boolean storesPositions(Namespace name) {
    return inspect(name).orElse(false);
  }

  /** Finds with concurrent requests which of these collections store positions. */
  public Set<Namespace> among(List<Namespace> names, ConcurrentRequests requests) {
    List<List<Namespace>> groups = new ArrayList<>();
    for (List<Namespace> all :
        names.stream().collect(Collectors.groupingBy(Namespace::database)).values()) {
      for (int from = 0; from < all.size(); from += MAX_ASKED_TOGETHER) {
        groups.add(all.subList(from, Math.min(from + MAX_ASKED_TOGETHER, all.size())));
      }
    }
    List<Namespace> candidates =
        requests.map(groups, this::candidates).stream().flatMap(Set::stream).toList();
    requests.forEach(candidates, this::storesPositions);
    return candidates.stream()
        .filter(name -> known.getOrDefault(name, false))
        .collect(Collectors.toSet());
  }

  /**
   * Finds with one request which of these collections may store positions. If there are only a few,
   * or the request is refused, it returns all that the configuration does not name.
   *
   * @param names at most a few hundred collections of one database
   */
  public Set<Namespace> candidates(List<Namespace> names) {
    List<Namespace> open = names.stream().filter(name -> !named.contains(name)).toList();
    if (open.size() < MIN_ASKED_TOGETHER) {
      return Set.copyOf(open);
    }
    try {
      return read(
          open.getFirst(),
          (collection, session) ->
              collection
                  .aggregate(session, placesOfCandidates(open))
                  .maxTime(MAX_MILLIS, TimeUnit.MILLISECONDS)
                  .map(found -> open.get(found.getNumber("place").intValue()))
                  .into(new HashSet<Namespace>()));
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      MongoRefusals.doWithout(
          e,
          "one query for several collections",
          "it reads each to find those with resume positions");
      return Set.copyOf(open);
    }
  }

  /**
   * Builds an aggregation that returns the index in {@code names} of each collection whose first
   * document may be a position.
   */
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

  /** As {@link #storesPositions}, for a new collection. If it is still empty, its name decides. */
  public boolean willStorePositions(Namespace name) {
    return inspect(name).orElse(name.collection().equals(DEFAULT_NAME));
  }

  /**
   * As {@link #storesPositions}, for the collection of an event.
   *
   * @param document the event's document, if any; it usually makes a query unnecessary
   */
  public boolean storesPositions(Namespace name, @Nullable BsonDocument document) {
    BsonDocument evidence = hasWholeDocuments ? document : null;
    if (evidence != null && !known.containsKey(name) && !isPosition(evidence)) {
      return note(name, false);
    }
    return inspect(name).orElse(evidence != null);
  }

  /** Whether the document of an event usually makes a query unnecessary. */
  public boolean decidesByDocument() {
    return hasWholeDocuments;
  }

  /** Whether it is still unknown if the collection stores positions. */
  public boolean isUndecided(Namespace name) {
    return !known.containsKey(name);
  }

  /**
   * Finds the collections of resume positions that have no pre- and post-images. A stream that
   * requires images must exclude them on the server, or their first change ends it.
   */
  public static Set<Namespace> withoutImages(MongoClient client, MongoSourceOptions options) {
    Scope scope = options.scope();
    PositionCollections positions =
        new PositionCollections(DocumentReads.ofStream(client, options), scope, true);
    try {
      List<String> databases =
          scope.database() == null
              ? client.listDatabaseNames().into(new ArrayList<>())
              : List.of(scope.database());
      ConcurrentRequests requests = new ConcurrentRequests(client, options.uri());
      Queue<Namespace> names = new ConcurrentLinkedQueue<>();
      requests.forEach(
          databases.stream().filter(scope::includesDatabase).toList(),
          database -> names.addAll(lackingImages(client, database)));
      positions.among(names.stream().filter(scope::includes).toList(), requests);
    } catch (MongoCommandException e) {
      MongoRefusals.doWithout(
          e,
          "listDatabases",
          "another pipeline's resume positions can end a stream that requires images");
    }
    return positions.all();
  }

  private static List<Namespace> lackingImages(MongoClient client, String database) {
    try {
      return client
          .getDatabase(database)
          .listCollections(BsonDocument.class)
          .into(new ArrayList<>())
          .stream()
          .filter(
              info -> info.getString("type").getValue().equals("collection") && !storesImages(info))
          .map(info -> new Namespace(database, info.getString("name").getValue()))
          .toList();
    } catch (MongoCommandException e) {
      MongoRefusals.doWithout(
          e,
          "listCollections",
          "another pipeline's resume positions can end a stream that requires images");
      return List.of();
    }
  }

  /** The collections of positions that were found so far. */
  public Set<Namespace> all() {
    return known.entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Discards the cached result for a collection. Call it after a drop, because another collection
   * may get the name.
   */
  public void forget(Namespace name) {
    known.remove(name);
  }

  /** Whether the first documents are all positions; empty if none can be read. */
  private Optional<Boolean> inspect(Namespace name) {
    Boolean before = known.get(name);
    if (before != null) {
      return Optional.of(before);
    }
    if (named.contains(name)) {
      return Optional.of(note(name, false));
    }
    try {
      return read(
          name,
          (collection, session) -> {
            FindIterable<BsonDocument> found =
                collection.find(session).maxTime(MAX_MILLIS, TimeUnit.MILLISECONDS);
            // Return only the result of the test: documents may be large, and many collections are
            // inspected at once.
            BsonDocument first = found.projection(MAY_BE_POSITION_PROJECTION).first();
            if (first != null && first.getBoolean("mayBe").getValue()) {
              first = found.projection(null).first();
            }
            return first == null
                ? Optional.empty()
                : Optional.of(
                    note(
                        name,
                        isPosition(first) && areAllPositions(found.limit(INSPECTED_DOCUMENTS))));
          });
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      MongoRefusals.doWithout(
          e, "a look into a collection", "it may replicate another pipeline's resume positions");
      // Leave the collection undecided. The snapshot or the change stream reports this error when
      // it reads the collection.
      return Optional.empty();
    }
  }

  /**
   * Runs a query on the collection's current state. An outdated read could see the documents of an
   * earlier collection with this name.
   */
  private <T> T read(
      Namespace name, BiFunction<MongoCollection<BsonDocument>, ClientSession, T> query) {
    return reads.current(
        name,
        (database, session) ->
            query.apply(database.getCollection(name.collection(), BsonDocument.class), session));
  }

  private static boolean areAllPositions(FindIterable<BsonDocument> found) {
    return found.into(new ArrayList<>()).stream().allMatch(PositionCollections::isPosition);
  }

  private boolean note(Namespace name, boolean storesPositions) {
    if (storesPositions) {
      LOG.info(
          "collection {} is not replicated, because it stores resume positions of Millrace or of mongodb-nats-connector; to replicate it, name it in `collections`",
          name);
    }
    known.put(name, storesPositions);
    return storesPositions;
  }

  /**
   * Whether the document has a form that {@code MongoCheckpointStore} or {@code MongoRosterStore}
   * reads.
   */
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
