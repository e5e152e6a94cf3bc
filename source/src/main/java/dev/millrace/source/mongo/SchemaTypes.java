package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Scanning;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.snapshot.FractionSearch;
import dev.millrace.source.mongo.snapshot.SamplesAhead;
import dev.millrace.source.mongo.snapshot.TypeSearch;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads field types from the {@code $jsonSchema} of a collection's validator, and samples its
 * documents. Connects on first use.
 */
public final class SchemaTypes implements DeclaredTypes {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaTypes.class);

  /**
   * After this many requests for single collections within {@code PERIOD_NANOS}, one request reads
   * the validators of the whole database: the target is probably creating thousands of tables.
   */
  private static final int SINGLE_REQUESTS = 20;

  private static final int DISTANT_SINGLE_REQUESTS = 3;

  /** The period after which cached types and request counts are discarded. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The time limit for checking whether a collection stores post-images. The target asks inside a
   * transaction, which must not stay idle for long.
   */
  private static final long IMAGES_TIMEOUT_SECONDS = 5;

  private static final long INDEXES_TIMEOUT_SECONDS = 5;

  private final MongoSourceOptions source;
  private final Set<Operation> delivered;
  private final Scanning.When scans;
  private final LongSupplier nanoClock;

  /** The number of requests for validators in the current cache period, by database. */
  private final Map<String, Integer> requests = new HashMap<>();

  private final Set<String> listedWhole = new HashSet<>();

  /**
   * The field types that were read in the current cache period, and that the target has not asked
   * for yet.
   */
  private final Map<Namespace, Map<String, ColumnType>> listed = new HashMap<>();

  /** The last result of each {@link TypeSearch}. The threads of the searches write it. */
  private final Map<SearchedField, Map<ColumnType, BsonValue>> searched = new ConcurrentHashMap<>();

  private record SearchedField(Namespace collection, String array, String field) {}

  private long periodStart;
  private @Nullable MongoClient client;
  private @Nullable SamplesAhead samples;

  public SchemaTypes(MongoSourceOptions source) {
    this(source, System::nanoTime);
  }

  /**
   * @param delivered the operations that reach the target. They can be fewer than those of {@code
   *     source}, which also has the operations that the engine needs for snapshots.
   * @param scans when the pipeline scans. One that may scan has no use for post-images.
   */
  public SchemaTypes(MongoSourceOptions source, Set<Operation> delivered, Scanning.When scans) {
    this(source, delivered, scans, System::nanoTime);
  }

  SchemaTypes(MongoSourceOptions source, LongSupplier nanoClock) {
    this(source, source.operations(), Scanning.When.NEVER, nanoClock);
  }

  private SchemaTypes(
      MongoSourceOptions source,
      Set<Operation> delivered,
      Scanning.When scans,
      LongSupplier nanoClock) {
    this.scans = scans;
    this.delivered = Set.copyOf(delivered);
    this.source = source;
    this.nanoClock = nanoClock;
    this.periodStart = nanoClock.getAsLong();
  }

  @Override
  public synchronized Map<String, ColumnType> of(Namespace namespace) {
    try {
      forgetIfOld();
      if (!listed.containsKey(namespace)) {
        list(namespace);
      }
      Map<String, ColumnType> types =
          Objects.requireNonNullElseGet(listed.remove(namespace), HashMap::new);
      source.privateFields().fields().stream()
          .filter(field -> field.isIn(namespace.collection()) || field.isIn(namespace.toString()))
          .forEach(field -> types.remove(field.names().getFirst()));
      return types;
    } catch (RuntimeException e) {
      // The target then infers the types from the documents, as without a validator.
      LOG.debug("reading the validator of {}", namespace, e);
      return Map.of();
    }
  }

  @Override
  public synchronized List<RawValue> sample(Namespace namespace) {
    try {
      if (samples == null) {
        samples = new SamplesAhead(client(), source);
      }
      return samples.of(namespace);
    } catch (RuntimeException e) {
      // Do not log the exception's message: the error of a filter can quote a private value.
      LOG.info(
          "Millrace could not read a sample of {} ({}), and chooses columns from the documents that arrive first",
          namespace,
          e instanceof MongoCommandException refused
              ? "MongoDB returned error " + refused.getErrorCode()
              : "MongoDB did not answer in time");
      return List.of();
    }
  }

  @Override
  public synchronized Set<String> withFractions(Namespace namespace, Set<String> paths) {
    try {
      return new FractionSearch(
              client(), namespace, source.subset().of(namespace).filter(), nanoClock)
          .among(paths);
    } catch (RuntimeException e) {
      LOG.debug("searching {} for fractions", namespace, e);
      return Set.of();
    }
  }

  @Override
  public synchronized CompletableFuture<Optional<Set<ColumnType>>> typesOf(
      Namespace namespace, String array, String field) {
    // A hash or a mask has another type than the value in MongoDB.
    String top = FieldRules.steps(array.isEmpty() ? field : array).getFirst();
    if (privatePaths(namespace).stream()
        .map(it -> it.split("\\.", 2)[0])
        .anyMatch(it -> it.equals(top) || it.equals(PrivateFields.EVERY))) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletableFuture<Optional<Set<ColumnType>>> types;
    try {
      TypeSearch search =
          new TypeSearch(client(), namespace, source.subset().of(namespace).filter());
      SearchedField key = new SearchedField(namespace, array, field);
      types =
          CompletableFuture.supplyAsync(
              () -> {
                Map<ColumnType, BsonValue> examples =
                    search.of(array, field, searched.getOrDefault(key, Map.of()));
                searched.put(key, examples);
                return Optional.of(Set.copyOf(examples.keySet()));
              },
              task ->
                  Thread.ofPlatform()
                      .daemon()
                      .name("millrace-types")
                      .start(LogContext.inherited(task)));
    } catch (RuntimeException e) {
      types = CompletableFuture.failedFuture(e);
    }
    return types.exceptionally(any -> {
      // Do not log the exception's message: the error of a filter can quote a private value.
      LOG.debug("cannot search {} for the types of a field", namespace);
      return Optional.empty();
    });
  }

  @Override
  public synchronized Set<String> geoPaths(Namespace namespace) {
    try {
      return client()
          .getDatabase(namespace.database())
          .withTimeout(INDEXES_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .getCollection(namespace.collection())
          .listIndexes(BsonDocument.class)
          .into(new ArrayList<>())
          .stream()
          .flatMap(index -> index.getDocument("key").entrySet().stream())
          .filter(key -> key.getValue().equals(new BsonString("2dsphere")))
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    } catch (RuntimeException e) {
      LOG.info(
          "Millrace could not list the indexes of {}, and treats no field as a point", namespace);
      LOG.debug("listing the indexes of {}", namespace, e);
      return Set.of();
    }
  }

  @Override
  public boolean hasSeveralDatabases() {
    return source.scope().isDeployment();
  }

  @Override
  public synchronized Set<Namespace> collections() {
    Set<Namespace> found = new HashSet<>();
    try {
      for (String database : client().listDatabaseNames().into(new ArrayList<>())) {
        if (source.scope().includesDatabase(database)) {
          client()
              .getDatabase(database)
              .listCollectionNames()
              .authorizedCollections(true)
              .forEach(it -> found.add(new Namespace(database, it)));
        }
      }
    } catch (MongoException e) {
      throw MongoFailures.of(e, "listing the collections");
    }
    found.removeIf(it -> !source.scope().includes(it));
    return found;
  }

  @Override
  public boolean replicates(Namespace namespace, CopyState.Edits edits) {
    return source.scope().edited(edits).includes(namespace);
  }

  @Override
  public List<String> privatePaths(Namespace namespace) {
    String name = source.scope().isDeployment() ? namespace.toString() : namespace.collection();
    return source.privateFields().fields().stream()
        .filter(field -> field.isIn(name))
        .map(PrivateFields.Field::path)
        .toList();
  }

  private boolean isScanned() {
    return switch (scans) {
      case NEVER -> false;
      case ALWAYS -> true;
      case AUTO ->
          !ServerFacts.hasStream(
              client().getDatabase("admin").withTimeout(IMAGES_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    };
  }

  @Override
  public synchronized boolean lacksPostImages(Namespace namespace) {
    try {
      if (isScanned()) {
        return false;
      }
      if (source.fullDocument() == FullDocument.LOOKUP) {
        return true;
      }
      BsonDocument info =
          client()
              .getDatabase(namespace.database())
              .withTimeout(IMAGES_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .listCollections(BsonDocument.class)
              .filter(new BsonDocument("name", new BsonString(namespace.collection())))
              .first();
      return info != null && !PositionCollections.storesImages(info);
    } catch (RuntimeException e) {
      LOG.debug("reading the options of {}", namespace, e);
      return false;
    }
  }

  @Override
  public boolean omitsDeletes() {
    return new KeptRows(delivered, false).any();
  }

  private MongoClient client() {
    if (client == null) {
      client = MongoClients.connect(source.uri());
    }
    return client;
  }

  private void forgetIfOld() {
    long now = nanoClock.getAsLong();
    if (now - periodStart > PERIOD_NANOS) {
      periodStart = now;
      requests.clear();
      listedWhole.clear();
      listed.clear();
    }
  }

  /**
   * Reads the collection's field types into the cache. After many such requests for one database,
   * it reads the types of all its collections instead, at most once in a cache period.
   */
  private void list(Namespace namespace) {

    String database = namespace.database();
    int singles =
        ConcurrentRequests.isDistant(client()) ? DISTANT_SINGLE_REQUESTS : SINGLE_REQUESTS;
    BsonDocument filter =
        (requests.merge(database, 1, Integer::sum) > singles && listedWhole.add(database))
            ? new BsonDocument()
            : new BsonDocument("name", new BsonString(namespace.collection()));
    client()
        .getDatabase(database)
        .listCollections(BsonDocument.class)
        .filter(filter)
        .forEach(info ->
            listed.put(new Namespace(database, info.getString("name").getValue()), types(info)));
  }

  private static Map<String, ColumnType> types(BsonDocument collection) {
    Map<String, ColumnType> types = new HashMap<>();
    BsonDocument at = collection;
    for (String step : List.of("options", "validator", "$jsonSchema", "properties")) {
      BsonValue inside = at.get(step);
      if (inside == null || !inside.isDocument()) {
        return types;
      }
      at = inside.asDocument();
    }
    at.forEach((field, rule) -> {
      if (rule.isDocument()) {
        type(rule.asDocument()).ifPresent(type -> types.put(field, type));
      }
    });
    return types;
  }

  /**
   * Returns the column type for a field's schema; empty unless all types that it allows, apart from
   * null, map to the same column type.
   */
  private static Optional<ColumnType> type(BsonDocument rule) {
    BsonValue declared = rule.get("bsonType", rule.get("type"));
    if (declared == null) {
      return Optional.empty();
    }
    List<BsonValue> types = declared.isArray() ? declared.asArray() : List.of(declared);
    List<Optional<ColumnType>> columns =
        types.stream()
            .filter(type -> !type.equals(new BsonString("null")))
            .map(SchemaTypes::column)
            .distinct()
            .toList();
    return columns.size() == 1 ? columns.getFirst() : Optional.empty();
  }

  /**
   * Maps a BSON type name to a column type. Binary data gets none, because only a value shows
   * whether it is a UUID.
   */
  private static Optional<ColumnType> column(BsonValue type) {
    return type.isString()
        ? switch (type.asString().getValue()) {
          case "int", "long", "double", "decimal", "number" -> Optional.of(ColumnType.NUMBER);
          case "string" -> Optional.of(ColumnType.TEXT);
          case "bool", "boolean" -> Optional.of(ColumnType.BOOLEAN);
          case "date" -> Optional.of(ColumnType.TIMESTAMP);
          case "objectId" -> Optional.of(ColumnType.OBJECT_ID);
          case "object", "array" -> Optional.of(ColumnType.JSON);
          default -> Optional.empty();
        }
        : Optional.empty();
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
      samples = null;
    }
  }
}
