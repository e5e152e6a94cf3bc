package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.ReadPreference;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.connection.ClusterType;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.source.CollectionEnd;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.OplogState;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.RequestTimes;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.IdOrder;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists and reads collections for snapshots, with raw commands. Each call has its own session, so
 * that {@link #close} can kill it.
 */
public final class MongoSnapshotSource implements CopySource {
  private static final Logger LOG = LoggerFactory.getLogger(MongoSnapshotSource.class);

  /** The usual timeout of a read: well below the five minutes of history that the server keeps. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

  /** The timeout with a filter, because a read may then scan its whole range. */
  private static final Duration FILTERED_READ_TIMEOUT = Duration.ofMinutes(4);

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORT_COMMAND_TIMEOUT = Duration.ofSeconds(10);

  private final MongoClient client;
  private final DocumentReads reads;
  private final SnapshotQueries queries;

  /**
   * For reads that the stream waits for, which a lagging secondary for snapshots must not delay.
   */
  private final SnapshotQueries queriesOfStream;

  private final ConcurrentRequests requests;
  private final OplogReader oplog;
  private final Scope scope;
  private final MongoSourceOptions options;

  private final Duration readTimeout;
  private final RequestTimes times;

  private final Set<ClientSession> activeSessions = ConcurrentHashMap.newKeySet();

  /**
   * The collections in which Millrace stores resume positions, as found by the last call of {@code
   * list}. They are not replicated.
   */
  private volatile Set<Namespace> positions = Set.of();

  /**
   * On a sharded cluster, the cluster time at which {@code list} first found each collection. A
   * snapshot never reads it at an earlier time: {@code movePrimary} or resharding may still have
   * been filling it then, and no change event reports the remaining documents.
   */
  private volatile Map<UUID, Long> completeSince = Map.of();

  private volatile boolean closed;

  /** Connects on first use. */
  public MongoSnapshotSource(MongoSourceOptions options, RequestTimes times) {
    this.times = times;
    this.options = options;
    this.readTimeout =
        options.subset().filtersAny() || options.rules().filtersSnapshots()
            ? FILTERED_READ_TIMEOUT
            : READ_TIMEOUT;
    this.client =
        MongoClients.connect(options.uri(), times.limit(readTimeout).plusSeconds(15), times);
    this.reads = DocumentReads.ofSnapshots(client, options);
    this.queries = new SnapshotQueries(client, reads, options, this::isSharded);
    this.requests = new ConcurrentRequests(client, options.uri());
    DocumentReads ofStream = DocumentReads.ofStream(client, options);
    this.queriesOfStream = new SnapshotQueries(client, ofStream, options, this::isSharded);
    this.oplog = new OplogReader(ofStream, () -> times.limit(SHORT_COMMAND_TIMEOUT));
    this.scope = options.scope();
  }

  /**
   * Returns a cluster time at or after all acknowledged writes. It runs a linearizable read, which
   * writes an oplog entry, and returns the time just before that entry. So even an idle change
   * stream advances beyond the returned time, as soon as it reaches the entry.
   */
  @Override
  public long now() {
    return call(
        "reading the current cluster time",
        session -> {
          RawReply reply =
              readingNothing(
                  session, ReadCommands.linearizableNoop(limitMillis(SHORT_COMMAND_TIMEOUT)));
          return ClusterTime.before(reply.operationTime().getValue());
        });
  }

  /** Runs a read of which only the read concern matters. */
  private RawReply readingNothing(ClientSession session, BsonDocument command) {
    String database = scope.database();
    if (database != null) {
      return RawReply.run(client.getDatabase(database), session, command);
    }
    try {
      // The pipeline names no single database, so use admin, which always exists.
      return RawReply.run(client.getDatabase("admin"), session, command);
    } catch (MongoCommandException e) {
      if (!MongoRefusals.isForbidden(e)) {
        throw e;
      }
      // Atlas Free and Flex clusters deny reads of the admin database.
      return RawReply.run(client.getDatabase("millrace"), session, command);
    }
  }

  @Override
  public boolean follows(Namespace namespace) {
    return scope.includes(namespace) && !positions.contains(namespace);
  }

  @Override
  public boolean filters(Namespace namespace) {
    return options.subset().of(namespace).isFiltering();
  }

  @Override
  public Listing list(long after) {
    return list(after, Map.of());
  }

  @Override
  public Listing list(long after, Map<Namespace, UUID> copied) {
    return call(
        "listing the collections",
        session -> {
          BsonValue primary = electionId(session);
          Listing listing = listing(session, after, copied);
          // Wait until the listed state is majority-committed, or it could be rolled back. This
          // also covers the documents of a cloneCollectionAsCapped that ended during the listing.
          BsonTimestamp shown = ServerFacts.newest(client);
          readingNothing(
              session,
              ReadCommands.awaitMajority(
                  ClusterTime.later(listing.time(), shown.getValue()),
                  limitMillis(SHORT_COMMAND_TIMEOUT)));
          reads.notBefore(shown.getValue());
          if (!primary.equals(electionId(session))) {
            throw Failure.transientFailure(
                "MR-SOURCE-ELECTION",
                "another member became primary while Millrace listed the collections",
                null);
          }
          return listing;
        });
  }

  @Override
  public Set<Namespace> existing() {
    return call(
        "listing the collections",
        session ->
            new CollectionList(
                    client,
                    requests,
                    session,
                    scope,
                    new PositionCollections(reads, scope, true),
                    ClusterTime.NONE,
                    limitMillis(LIST_TIMEOUT))
                .names());
  }

  @Override
  public Set<String> shards() {
    return isSharded() ? call("listing the shards", this::shardNames) : Set.of();
  }

  private Set<String> shardNames(ClientSession session) {
    try {
      return client
          .getDatabase("config")
          .getCollection("shards")
          .distinct(session, "_id", String.class)
          .maxTime(limitMillis(SHORT_COMMAND_TIMEOUT), TimeUnit.MILLISECONDS)
          .into(new HashSet<>());
    } catch (MongoCommandException notAllowed) {
      MongoRefusals.doWithout(
          notAllowed, "reads of config.shards", "a snapshot cannot notice a removed shard");
      return Set.of();
    }
  }

  private Listing listing(ClientSession session, long after, Map<Namespace, UUID> copied) {
    try {
      PositionCollections found = new PositionCollections(reads, scope, true);
      Listing listing =
          new CollectionList(
                  client, requests, session, scope, found, after, limitMillis(LIST_TIMEOUT))
              .readListing(copied);
      positions = found.all();
      if (isSharded()) {
        noteComplete(listing);
      }
      return listing;
    } catch (MongoCommandException e) {
      if (MongoFailures.isNotAtThatTime(e)) {
        throw Failure.transientFailure(
            "MR-SOURCE-BEHIND",
            "the primary has not yet reached a cluster time that the change stream has already reported",
            e);
      }
      throw e;
    }
  }

  private boolean isSharded() {
    ClusterType type = client.getClusterDescription().getType();
    return type == ClusterType.SHARDED || type == ClusterType.LOAD_BALANCED;
  }

  private void noteComplete(Listing listing) {
    Map<UUID, Long> since = new HashMap<>();
    for (Entry entry : listing.collections().values()) {
      if (entry instanceof Entry.Copyable it) {
        since.put(it.uuid(), completeSince.getOrDefault(it.uuid(), listing.time()));
      }
    }
    completeSince = since;
  }

  /** The primary's election id; BSON null on mongos. */
  private BsonValue electionId(ClientSession session) {
    return client
        .getDatabase("admin")
        .runCommand(
            session,
            new BsonDocument("hello", new BsonInt32(1)),
            ReadPreference.primary(),
            BsonDocument.class)
        .getOrDefault("electionId", BsonNull.VALUE);
  }

  /** Returns no keys if sampling is denied or times out. The range is then read unsplit. */
  @Override
  public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
    return sampled(namespace, sample -> sample.cuts(options.range().cut(span), parts));
  }

  @Override
  public List<BsonValue> roughCuts(Namespace namespace, Span span, int parts) {
    return sampled(namespace, sample -> sample.roughCuts(options.range().cut(span), parts));
  }

  private List<BsonValue> sampled(Namespace namespace, Function<IdSample, List<BsonValue>> cuts) {
    String doing = "sampling " + namespace;
    return call(
        doing,
        session -> {
          try {
            return cuts.apply(new IdSample(client, reads, session, namespace));
          } catch (MongoCommandException | MongoExecutionTimeoutException e) {
            MongoRefusals.doWithout(e, "a sample of ids", "it reads each collection in one range");
            if (!MongoRefusals.isRefusal(e)) {
              LOG.info(
                  "Millrace reads collection {} in one range, because it could not divide it: {}",
                  namespace,
                  MongoFailures.of(e, doing).failure().message());
            }
            return List.of();
          }
        });
  }

  @Override
  public List<Outcome> readAll(List<Chunk> chunks) {
    try {
      return requests.map(chunks, this::read);
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading documents");
    }
  }

  /**
   * Limits a chunk to the pipeline's range of ids, and to times at which the collection is whole.
   */
  private Chunk limited(Chunk wanted) {
    return new Chunk(
        wanted.namespace(),
        wanted.uuid(),
        options.range().cut(wanted.span()),
        ClusterTime.later(wanted.at(), completeSince.getOrDefault(wanted.uuid(), ClusterTime.NONE)),
        wanted.exact(),
        wanted.rows());
  }

  @Override
  public Optional<CollectionEnd> end(Chunk wanted) {
    Chunk chunk = limited(wanted);
    return switch (lastId(chunk, new BsonDocument())) {
      case Outcome.Rows found ->
          Optional.ofNullable(found.last()).map(greatest -> endAt(greatest, found.readAt(), chunk));
      case Outcome.Refused refused -> Optional.of(CollectionEnd.NEVER);
      default -> Optional.empty();
    };
  }

  @Override
  public Optional<CollectionEnd> adopt(CollectionEnd earlier, Chunk chunk) {
    return Optional.ofNullable(earlier.greatest())
        .map(greatest -> endAt(greatest, earlier.readAt(), limited(chunk)));
  }

  private CollectionEnd endAt(BsonValue greatest, long readAt, Chunk chunk) {
    // The comparison reads the present, because the server soon forgets the chunk's time.
    Chunk later = new Chunk(chunk.namespace(), chunk.uuid(), chunk.span(), chunk.at(), false, 1);
    Predicate<BsonDocument> hasAny =
        ids -> lastId(later, ids) instanceof Outcome.Rows found && found.count() > 0;
    return new CollectionEnd(readAt, id -> IdOrder.isAtOrAfter(id, greatest, hasAny), greatest);
  }

  private Outcome lastId(Chunk of, BsonDocument ids) {
    Chunk whole =
        new Chunk(of.namespace(), of.uuid(), new Span(null, null, null), of.at(), of.exact(), 1);
    return call(
        "reading " + of.namespace(),
        session -> {
          try {
            return queries.read(
                session,
                whole,
                ReadCommands.lastId(whole, ids, limitMillis(SHORT_COMMAND_TIMEOUT)),
                true);
          } catch (MongoExecutionTimeoutException e) {
            return new Outcome.Refused("the server takes too long to find the greatest id");
          }
        });
  }

  @Override
  public Outcome read(Chunk wanted) {
    Chunk chunk = limited(wanted);
    BsonDocument later =
        wanted.replaces()
            ? options.rules().laterSnapshotOf().apply(chunk.namespace())
            : new BsonDocument();
    if (later.equals(EventRules.NO_DOCUMENT)
        || options.rules().snapshotOf().apply(chunk.namespace()).equals(EventRules.NO_DOCUMENT)) {
      return new Outcome.Rows(List.of(), 0, null, true, chunk.at(), 0);
    }
    Subset subset = options.rules().ofSnapshot(options.subset(), chunk.namespace(), later);
    return call(
        "reading " + chunk.namespace(),
        session -> {
          Outcome read =
              queries.read(
                  session,
                  chunk,
                  ReadCommands.read(chunk, subset, limitMillis(readTimeout)),
                  false);
          return read instanceof Outcome.Rows rows
                  && rows.count() == 0
                  && ReadCommands.endsBeforeGreatest(chunk.span())
              ? queries.read(
                  session,
                  chunk,
                  ReadCommands.greatest(chunk, subset, limitMillis(readTimeout)),
                  true,
                  rows.sharedIds())
              : read;
        });
  }

  /**
   * Looks up documents by their ids. It checks the collection's UUID only if the request has one:
   * if another collection has got the name meanwhile, the change stream reports that.
   */
  @Override
  public Outcome find(Wanted wanted) {
    Namespace namespace = wanted.namespace();
    Subset subset = options.rules().ofSnapshot(options.subset(), namespace);
    SnapshotQueries chosen = wanted.ofEvents() == null ? queries : queriesOfStream;
    return call(
        "looking up documents of " + namespace,
        session -> chosen.find(session, wanted, subset, limitMillis(readTimeout)));
  }

  @Override
  public Optional<Long> oldest() {
    return call("reading the oldest entry of the oplog", oplog::oldest);
  }

  @Override
  public Optional<OplogState> oplog() {
    return call("measuring the oplog", oplog::state);
  }

  private long limitMillis(Duration usual) {
    return times.limit(usual).toMillis();
  }

  private <T> T call(String doing, Function<ClientSession, T> body) {
    try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION)) {
      activeSessions.add(session);
      try {
        if (closed) {
          throw MongoFailures.closed("reading documents", null);
        }
        return body.apply(session);
      } finally {
        activeSessions.remove(session);
      }
    } catch (MongoException e) {
      throw closed ? MongoFailures.closed("reading documents", e) : MongoFailures.of(e, doing);
    } catch (IllegalStateException e) {
      throw MongoFailures.closed("reading documents", e);
    }
  }

  /** Kills running commands, which closing the client would not end. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    MongoClients.closePromptly(this::disconnect);
  }

  private void disconnect() {
    try {
      BsonArray sessions = new BsonArray();
      activeSessions.forEach(session -> sessions.add(session.getServerSession().getIdentifier()));
      if (!sessions.isEmpty()) {
        reads.kill(new BsonDocument("killSessions", sessions));
      }
    } catch (MongoException | IllegalStateException e) {
      LOG.debug("could not end the running reads; they end by themselves", e);
    } finally {
      client.close();
    }
  }
}
