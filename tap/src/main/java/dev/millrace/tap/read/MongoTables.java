package dev.millrace.tap.read;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.ListCollectionNamesIterable;
import com.mongodb.client.ListDatabasesIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.EstimatedDocumentCountOptions;
import com.mongodb.client.model.Filters;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.Members;
import dev.millrace.source.mongo.connection.KeepAlive;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/** Implements {@link Tables} for MongoDB, over one connection. */
public final class MongoTables implements Tables {
  private static final BsonDocument BY_ID_DOWN = new BsonDocument("_id", new BsonInt32(-1));
  private static final BsonDocument ID_ALONE = new BsonDocument("_id", new BsonInt32(1));

  private static final int MAX_UNSAMPLED = 100_000;
  private static final int FIRST_DOCUMENTS = 100;

  /** Less than 5% of a sampled collection, so MongoDB neither scans nor sorts it. */
  private static final BsonDocument SAMPLE = BsonDocument.parse("{$sample: {size: 4000}}");

  /** MongoDB counts a time series by reading all its buckets. */
  private static final long COUNT_MILLIS = 500;

  private final String uri;
  private final MongoClient client;

  private final DocumentReads reads;
  private volatile @Nullable ServerFacts facts;

  /**
   * Reads documents from secondaries if {@code secondaries} enables that for snapshots, and
   * otherwise from the primary. Connects on first use.
   */
  public MongoTables(String uri, Secondaries secondaries) {
    this.uri = uri;
    this.client = MongoClients.withOneConnection(uri);
    this.reads = DocumentReads.ofTap(client, secondaries, uri);
  }

  @Override
  public String version() {
    return "MongoDB " + facts().version();
  }

  @Override
  public String deployment() {
    return facts().deployment();
  }

  @Override
  public boolean isAnotherThan(String stored) {
    return facts().isAnotherThan(stored);
  }

  @Override
  public Optional<Failure> noChanges() {
    Optional<String> unsuitable =
        MongoFailures.translating(
                "reading the version of the server", () -> ServerFacts.otherProduct(client))
            .or(() -> facts().isRecent() ? Optional.empty() : Optional.of(version()));
    if (unsuitable.isPresent()) {
      return Optional.of(
          new Failure.Fatal(
              "MR-SOURCE-VERSION",
              "the server is %s, but Millrace reads changes only from MongoDB 6.0 or newer"
                  .formatted(unsuitable.get())));
    }
    return facts().standalone() ? Members.standalone(uri).fault() : Optional.empty();
  }

  private ServerFacts facts() {
    ServerFacts known = facts;
    if (known == null) {
      known =
          MongoFailures.translating(
              "reading the version and the replica set of the server",
              () -> ServerFacts.ofAnyVersion(client));
      facts = known;
    }
    return known;
  }

  private ReadConcern readConcern() {
    return new ReadConcern(facts().presentReadLevel());
  }

  @Override
  public List<String> databases(Optional<String> login) {
    return MongoFailures.translating(
        "listing the databases",
        () -> {
          ListDatabasesIterable<BsonDocument> all =
              client.listDatabases(BsonDocument.class).nameOnly(true);
          try {
            return names(all.authorizedDatabasesOnly(true));
          } catch (MongoCommandException e) {
            if (MongoFailures.isRefusedByAtlas(e) || MongoRefusals.isUnsupported(e)) {
              // Atlas Free and Flex clusters reject the option authorizedDatabases.
              return names(all.authorizedDatabasesOnly(null));
            }
            if (e.getErrorCode() != MongoFailures.UNAUTHORIZED || login.isEmpty()) {
              throw e;
            }
            return List.of(login.get());
          }
        });
  }

  private static List<String> names(ListDatabasesIterable<BsonDocument> databases) {
    return databases
        .map(found -> found.getString("name").getValue())
        .into(new ArrayList<>())
        .stream()
        .filter(name -> !Scope.isSystemDatabase(name))
        .sorted()
        .toList();
  }

  @Override
  public List<Tables.Found> collections(String database) {
    return MongoFailures.translating(
        "listing the collections of " + database,
        () -> {
          List<Tables.Found> found = new ArrayList<>();
          MongoDatabase from = client.getDatabase(database);
          for (String name :
              ifAllowed(
                      database.equals("admin"), "database " + database, () -> collectionNames(from))
                  .orElse(List.of())) {
            if (!name.startsWith("system.")) {
              ifAllowed(
                      false, "collection " + new Namespace(database, name), () -> found(from, name))
                  .ifPresent(found::add);
            }
          }
          found.sort(Comparator.comparing(it -> it.namespace().collection()));
          return found;
        });
  }

  private static List<String> collectionNames(MongoDatabase database) {
    ListCollectionNamesIterable names =
        database.listCollectionNames().filter(Filters.ne("type", "view"));
    try {
      return names.into(new ArrayList<>());
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isForbidden(e)) {
        throw e;
      }
      // A user may list the collections on which it has a privilege. This option comes second,
      // because other products may not know it.
      return names.authorizedCollections(true).into(new ArrayList<>());
    }
  }

  /** A user sees each database in which it has any role, also one that may read no documents. */
  private static <T> Optional<T> ifAllowed(boolean listsAdmin, String what, Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (MongoException e) {
      if (!MongoRefusals.isForbidden(e) || MongoFailures.isMissingLogin(e)) {
        throw e;
      }
      // Few users may read admin, and few need to.
      if (!listsAdmin) {
        Warning.of(
                "MR-SOURCE-PRIVILEGE",
                "the catalog lacks {name}, because the MongoDB user has no privilege{}",
                what,
                MongoRefusals.forbiddenCommand(e))
            .advice("To read it, grant the action `find` on it")
            .log(MongoTables.class);
      }
      return Optional.empty();
    }
  }

  private static Tables.Found found(MongoDatabase database, String name) {
    long count = count(database, name);
    List<String> indexed =
        MongoRefusals.unlessRefused(
                "listIndexes",
                "the catalog suggests no replication key but _id",
                () -> indexedFields(database.getCollection(name)))
            .orElseGet(() -> isTimeSeries(database, name) ? List.of() : List.of("_id"));
    return new Tables.Found(new Namespace(database.getName(), name), count, indexed);
  }

  private static List<String> indexedFields(MongoCollection<?> collection) {
    Set<String> indexed = new LinkedHashSet<>();
    for (BsonDocument index : collection.listIndexes(BsonDocument.class)) {
      BsonDocument key = index.getDocument("key");
      if (key.size() == 1) {
        indexed.add(key.getFirstKey());
      }
    }
    return List.copyOf(indexed);
  }

  /** Returns -1 for a time series whose count takes too long. */
  private static long count(MongoDatabase database, String name) {
    MongoCollection<?> collection = database.getCollection(name);
    try {
      return collection.estimatedDocumentCount(
          new EstimatedDocumentCountOptions().maxTime(COUNT_MILLIS, TimeUnit.MILLISECONDS));
    } catch (MongoExecutionTimeoutException e) {
      return isTimeSeries(database, name) ? -1 : collection.estimatedDocumentCount();
    }
  }

  private static boolean isTimeSeries(MongoDatabase database, String name) {
    return database
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(Filters.and(Filters.eq("name", name), Filters.eq("type", "timeseries")))
            .first()
        != null;
  }

  @Override
  public void sample(Namespace namespace, Consumer<BsonDocument> each) {
    MongoDatabase database = reads.database(namespace.database());
    MongoCollection<RawBsonDocument> collection =
        database.getCollection(namespace.collection(), RawBsonDocument.class);
    MongoFailures.translating(
        "reading the field names of " + namespace,
        () -> {
          long count = count(database, namespace.collection());
          boolean isLarge = count < 0 || count > MAX_UNSAMPLED;
          List<Bson> stages = List.of();
          if (isLarge) {
            // MongoDB may sort a whole time series for a random sample.
            stages =
                List.of(
                    isTimeSeries(database, namespace.collection())
                        ? Aggregates.limit(MAX_UNSAMPLED)
                        : SAMPLE);
          }
          collection
              .aggregate(stages)
              .allowDiskUse(true)
              .forEach(raw -> each.accept(RawValue.of(raw).toDocument()));
          return isLarge;
        });
  }

  @Override
  public void first(Namespace namespace, Consumer<BsonDocument> each) {
    MongoFailures.translating(
        "reading the field names of " + namespace,
        () -> {
          reads
              .database(namespace.database())
              .getCollection(namespace.collection(), RawBsonDocument.class)
              .find()
              .limit(FIRST_DOCUMENTS)
              .forEach(raw -> each.accept(RawValue.of(raw).toDocument()));
          return namespace;
        });
  }

  @Override
  public Optional<BsonValue> greatestId(Namespace namespace) {
    return MongoFailures.translating(
        "reading the greatest _id of " + namespace,
        () -> {
          RawBsonDocument last =
              reads.<@Nullable RawBsonDocument>current(
                  namespace,
                  (database, session) ->
                      database
                          .getCollection(namespace.collection(), RawBsonDocument.class)
                          .withReadConcern(readConcern())
                          .find(session)
                          .projection(ID_ALONE)
                          .sort(BY_ID_DOWN)
                          .first());
          return Optional.ofNullable(last).map(ExactBson::id);
        });
  }

  @Override
  public Ordered inOrder(
      Namespace namespace,
      String field,
      @Nullable BsonValue from,
      boolean allTypes,
      Subset subset) {
    Subset own = subset.of(namespace);
    return open(namespace, own, ReadCommands.inOrder(namespace, field, from, allTypes, own));
  }

  @Override
  public Ordered inAnyOrder(Namespace namespace, Subset subset) {
    Subset own = subset.of(namespace);
    BsonDocument query = ReadCommands.inOrder(namespace, "_id", null, true, own);
    query.remove("sort");
    return open(namespace, own, query);
  }

  private Ordered open(Namespace namespace, Subset own, BsonDocument query) {
    return MongoFailures.translating(
        "reading " + namespace,
        () -> {
          BsonDocument command =
              query
                  // The projection may have expressions, which that command would not keep.
                  .append("projection", own.projection())
                  .append("readConcern", readConcern().asDocument());
          if (!facts().sortsOnDisk()) {
            command.remove("allowDiskUse");
          }
          BsonDocument find = reads.ofPresent(namespace, command);
          MongoDatabase database = reads.database(namespace.database());
          ClientSession session = client.startSession(MongoClients.PLAIN_SESSION);
          return new OrderedRead(
              database,
              session,
              new KeepAlive(client, session, facts().sessionTimeout()),
              find,
              namespace);
        });
  }

  @Override
  public void close() {
    client.close();
  }
}
