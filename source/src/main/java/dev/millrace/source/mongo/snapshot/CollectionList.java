package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.ReadPreference;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/**
 * Lists the collections that a pipeline replicates, with their sizes. The result, a listing, has a
 * cluster time. The change stream reports each create, drop and rename after that time. Use each
 * instance only once.
 */
final class CollectionList {

  /** Static, because each start of a pipeline lists the collections again. */
  private static final WarnOnce WARNINGS = new WarnOnce(CollectionList.class);

  private final MongoClient client;
  private final ClientSession session;
  private final Scope scope;
  private final PositionCollections positions;
  private final long after;
  private final long maxMillis;
  private final Map<Namespace, Entry> found = new ConcurrentHashMap<>();
  private final ConcurrentRequests requests;
  private final AtomicLong time;

  /**
   * @param positions identifies the collections in which Millrace stores resume positions; they are
   *     omitted
   * @param after a cluster time that the server must reach before it answers, or a stale primary
   *     could miss new collections
   */
  CollectionList(
      MongoClient client,
      ConcurrentRequests requests,
      ClientSession session,
      Scope scope,
      PositionCollections positions,
      long after,
      long maxMillis) {
    this.maxMillis = maxMillis;
    this.positions = positions;
    this.client = client;
    this.session = session;
    this.scope = scope;
    this.after = after;
    this.time = new AtomicLong(after);
    this.requests = requests;
  }

  Listing readListing() {
    return readListing(Map.of());
  }

  /**
   * @param copied the UUID of each collection whose size the caller does not need. The size is
   *     still read if the name now belongs to a collection with another UUID.
   */
  Listing readListing(Map<Namespace, UUID> copied) {
    List<Listed> unknown = new ArrayList<>();
    for (Listed each : all()) {
      Namespace name = each.name();
      BsonDocument info = each.info();
      if (!scope.includes(name)) {
        continue;
      }
      if (!isCollection(info)) {
        found.put(name, notCopyable(info, scope.named().contains(name)));
      } else if (uuid(info).equals(copied.get(name))) {
        found.put(name, copyable(info, -1, -1));
      } else {
        warnIfEncrypted(each);
        unknown.add(each);
      }
    }
    examine(unknown);
    for (Namespace name : scope.named()) {
      if (scope.includes(name)) {
        found.putIfAbsent(name, Entry.NotCopyable.ABSENT);
      }
    }
    return new Listing(Map.copyOf(found), time.get());
  }

  /** The names of all collections in the scope's databases, followed or not. */
  Set<Namespace> names() {
    return all().stream().map(Listed::name).collect(Collectors.toCollection(TreeSet::new));
  }

  private List<Listed> all() {
    List<String> databases = databases();
    if (databases.size() == 1) {
      return collections(session, databases.getFirst());
    }
    return requests
        .map(
            databases,
            database -> {
              try (ClientSession own = client.startSession(session.getOptions())) {
                return collections(own, database);
              }
            })
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  /** A collection with its entry from {@code listCollections}. */
  private record Listed(Namespace name, BsonDocument info) {}

  /**
   * Adds the collections to the result with their sizes, except those that store resume positions.
   * These requests must not advance the listing's cluster time: the names were read earlier, so the
   * listing lacks collections that were created since.
   */
  private void examine(List<Listed> collections) {
    Set<Namespace> withPositions =
        positions.among(collections.stream().map(Listed::name).toList(), requests);
    CollectionSizes sizes = new CollectionSizes(client, maxMillis);
    requests.forEach(
        collections.stream().filter(each -> !withPositions.contains(each.name())).toList(),
        each -> {
          CollectionSizes.Size size = sizes.of(each.name());
          found.put(each.name(), copyable(each.info(), size.rows(), size.bytes()));
        });
  }

  private static void warnIfEncrypted(Listed it) {
    if (it.info().getDocument("options", new BsonDocument()).containsKey("encryptedFields")) {
      WARNINGS.warn(
          uuid(it.info()),
          () ->
              Warning.of(
                      "MR-SOURCE-ENCRYPTED",
                      "the target gets the encrypted fields of {collection} as ciphertext, and no query there can search them, because the collection uses Queryable Encryption",
                      it.name())
                  .advice("To leave them and __safeContent__ out, set a `projection`"));
    }
  }

  private static boolean isCollection(BsonDocument info) {
    return info.getString("type").getValue().equals("collection");
  }

  private static UUID uuid(BsonDocument info) {
    return info.getDocument("info").getBinary("uuid").asUuid();
  }

  private List<String> databases() {
    String database = scope.database();
    if (database != null) {
      return List.of(database);
    }
    BsonDocument command =
        ReadCommands.listFirstPage("listDatabases", after, maxMillis)
            .append("nameOnly", BsonBoolean.TRUE);
    return run(session, "admin", command).getArray("databases").stream()
        .map(listed -> listed.asDocument().getString("name").getValue())
        .filter(scope::includesDatabase)
        .toList();
  }

  private List<Listed> collections(ClientSession in, String database) {
    List<BsonDocument> infos = new ArrayList<>();
    BsonDocument command =
        ReadCommands.listFirstPage("listCollections", after, maxMillis)
            .append("cursor", new BsonDocument());
    BsonDocument cursor = listing(in, database, command);
    cursor.getArray("firstBatch").forEach(info -> infos.add(info.asDocument()));
    for (long id = id(cursor); id != 0; id = id(cursor)) {
      cursor = run(in, database, ReadCommands.listNextPage(id)).getDocument("cursor");
      cursor.getArray("nextBatch").forEach(info -> infos.add(info.asDocument()));
    }
    return infos.stream()
        .map(info -> new Listed(new Namespace(database, info.getString("name").getValue()), info))
        .toList();
  }

  private BsonDocument listing(ClientSession in, String database, BsonDocument command) {
    try {
      return run(in, database, command).getDocument("cursor");
    } catch (MongoCommandException e) {
      if (e.getErrorCode() != MongoFailures.UNAUTHORIZED) {
        throw e;
      }
      throw Failure.fatal(
          "MR-SOURCE-PRIVILEGE",
          ("the MongoDB user may not list the collections of database %s (code 13), so Millrace cannot"
                  + " take a snapshot: grant the role `read` on database %s, or the action"
                  + " `listCollections`; or take no snapshot with `snapshot: never`")
              .formatted(database, database),
          e);
    }
  }

  private static long id(BsonDocument cursor) {
    return cursor.getInt64("id").getValue();
  }

  private BsonDocument run(ClientSession in, String database, BsonDocument command) {
    BsonDocument reply =
        client
            .getDatabase(database)
            .runCommand(in, command, ReadPreference.primary(), BsonDocument.class);
    long replyTime = reply.getTimestamp("operationTime", new BsonTimestamp(0)).getValue();
    time.accumulateAndGet(replyTime, ClusterTime::later);
    return reply;
  }

  private static Entry notCopyable(BsonDocument info, boolean isNamed) {
    return switch (info.getString("type").getValue()) {
      case "view" -> new Entry.NotCopyable(isNamed ? SkippedViews.MISTAKEN : SkippedViews.REASON);
      case "timeseries" ->
          new Entry.NotCopyable(
              Reason.other(
                  "a time-series collection, and MongoDB has no change streams for these: to copy it, add --scan, or set `source.scan: always`"));
      default ->
          new Entry.NotCopyable(
              Reason.other(
                  "has the type %s, which Millrace does not support"
                      .formatted(info.getString("type").getValue())));
    };
  }

  private static Entry copyable(BsonDocument info, long rows, long bytes) {
    BsonDocument options = info.getDocument("options", new BsonDocument());
    boolean capped = options.getBoolean("capped", BsonBoolean.FALSE).getValue();
    return new Entry.Copyable(uuid(info), !capped, rows, bytes, options.containsKey("collation"));
  }
}
