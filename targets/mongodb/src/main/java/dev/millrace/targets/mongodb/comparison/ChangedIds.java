package dev.millrace.targets.mongodb.comparison;

import com.mongodb.MongoServerException;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.table.Proofs;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ids of changed documents from the change stream of one database, in the source or the
 * target. It ignores the pipeline's filters, and receives no field but {@code _id}. Collection
 * names are those of the deployment that it reads.
 */
final class ChangedIds {
  private static final Set<String> DOCUMENT_OPERATIONS =
      Set.of("insert", "update", "replace", "delete");

  /** ChangeStreamHistoryLost and CappedPositionLost. */
  private static final Set<Integer> HISTORY_LOST = Set.of(286, 136);

  private static final int WIRE_VERSION_OF_7_0 = 21;
  private static final int EVENTS_AT_ONCE = 5_000;
  private static final long POLL_MILLIS = 20;

  /**
   * How long the stream may stand still. An idle shard advances it every 10 to 20 seconds, and a
   * hanging shard causes no error.
   */
  private static final Duration STALL_LIMIT = Duration.ofMinutes(2);

  private final MongoClient client;
  private final String side;
  private final String database;

  /** Receives the changed ids. Its {@code add} returns false to stop tracking a collection. */
  private final Proofs.Changes changes;

  /** Receives the collections that must be compared completely, each with the reason. */
  private final Proofs.Doubts doubts;

  /** The collections that are still tracked, each with the cluster time from which to read. */
  private final Map<Namespace, Long> since = new HashMap<>();

  /**
   * @param side "the source" or "the target"
   */
  ChangedIds(
      MongoClient client,
      String side,
      String database,
      Proofs.Changes changes,
      Proofs.Doubts doubts) {
    this.client = client;
    this.side = side;
    this.database = database;
    this.changes = changes;
    this.doubts = doubts;
  }

  /**
   * Reports each collection's changed ids, from the cluster time in its {@code HistoryMark}, which
   * the last comparison recorded, up to the cluster time {@code until}. Throws the driver's
   * exception if the server does not answer.
   */
  void read(List<HistoryMark> marks, long until) {
    marks.forEach(it -> since.put(it.name(), it.time()));
    while (!since.isEmpty()) {
      long oldest = Collections.min(since.values(), Long::compareUnsigned);
      try {
        checkHiddenWrites(oldest);
        follow(oldest, until);
        return;
      } catch (MongoServerException e) {
        if (HISTORY_LOST.contains(e.getCode())) {
          // The oplog does not reach back to the oldest start time. Request a comparison of all
          // documents for the collections with that start time, and try again with the others.
          requireFullComparison(
              name -> Objects.equals(since.get(name), oldest),
              "the oplog of %s no longer reaches back to the last comparison".formatted(side));
        } else {
          requireFullComparison(any -> true, refusal(e, side, "`read` on database " + database));
        }
      }
    }
  }

  /**
   * Explains an error without the server's text, which can quote a value. If the error is
   * transient, throws it instead, because a retry is much faster than comparing all documents.
   */
  static String refusal(MongoServerException e, String side, String role) {
    MongoFailures.throwIfWorthRetrying(e);
    return MongoRefusals.isForbidden(e)
        ? "the user of %s may not see all its changes: grant the role %s".formatted(side, role)
        : "%s does not show its changes (error code %d)".formatted(side, e.getCode());
  }

  /**
   * Searches the oplog for {@code applyOps} writes, which MongoDB 6.0 leaves out of change streams.
   * Skips sharded clusters, because mongos has no such command.
   */
  private void checkHiddenWrites(long from) {
    BsonDocument hello = HistoryMarker.hello(client);
    if (!hello.containsKey("setName")
        || hello.getNumber("maxWireVersion").intValue() >= WIRE_VERSION_OF_7_0) {
      return;
    }
    Bson hidden =
        Filters.and(
            Filters.gte("ts", new BsonTimestamp(from)),
            Filters.exists("lsid", false),
            Filters.in("o.applyOps.ns", since.keySet().stream().map(Namespace::toString).toList()));
    try {
      if (client
              .getDatabase("local")
              .getCollection("oplog.rs")
              .find(hidden)
              .projection(Projections.include("ts"))
              .first()
          != null) {
        requireFullComparison(any -> true, side + " was written to with `applyOps`");
      }
    } catch (MongoServerException e) {
      requireFullComparison(any -> true, refusal(e, side, "`read` on database local"));
    }
  }

  private void follow(long from, long until) {
    try (MongoChangeStreamCursor<RawBsonDocument> events = open(from)) {
      long reached = ClusterTime.NONE;
      long advancedAt = System.nanoTime();
      while (!since.isEmpty() && !ClusterTime.isAfter(reached, until)) {
        RawBsonDocument event = events.tryNext();
        long time = event == null ? timeOf(events.getResumeToken()) : recordChange(event);
        if (event != null || time != reached) {
          reached = time;
          advancedAt = System.nanoTime();
        } else if (System.nanoTime() - advancedAt > STALL_LIMIT.toNanos()) {
          requireFullComparison(
              any -> true, "the change stream of %s does not advance".formatted(side));
        }
      }
    }
  }

  private static long timeOf(@Nullable BsonDocument token) {
    return token == null ? ClusterTime.NONE : Position.of(token).clusterTime();
  }

  private MongoChangeStreamCursor<RawBsonDocument> open(long from) {
    List<String> names = since.keySet().stream().map(Namespace::collection).toList();
    List<Bson> pipeline =
        List.of(
            Aggregates.match(
                Filters.or(
                    Filters.in("ns.coll", names),
                    Filters.in("to.coll", names),
                    Filters.in("operationType", "dropDatabase", "invalidate"))),
            Aggregates.project(
                Projections.include(
                    "operationType", "clusterTime", "ns.coll", "to.coll", "documentKey._id")));
    // Read the events as raw BSON, because the driver's own class for events would alter an _id
    // that is not UTF-8.
    return (MongoChangeStreamCursor<RawBsonDocument>)
        client
            .getDatabase(database)
            .watch(pipeline)
            .startAtOperationTime(new BsonTimestamp(from))
            .batchSize(EVENTS_AT_ONCE)
            .maxAwaitTime(POLL_MILLIS, TimeUnit.MILLISECONDS)
            .withDocumentClass(RawBsonDocument.class)
            .cursor();
  }

  /** Records the change of an event, and returns its cluster time. */
  private long recordChange(RawBsonDocument event) {
    long time = event.getTimestamp("clusterTime").getValue();
    Predicate<Namespace> isAfterMark =
        it -> since.containsKey(it) && ClusterTime.isAfter(time, since.get(it));
    Namespace name = collection(event, "ns");
    if (name == null) {
      // The database was dropped, which ends the stream.
      requireFullComparison(any -> true, HistoryMark.replaced(side));
    } else if (!DOCUMENT_OPERATIONS.contains(event.getString("operationType").getValue())) {
      Namespace to = collection(event, "to");
      requireFullComparison(
          isAfterMark.and(it -> it.equals(name) || it.equals(to)), HistoryMark.replaced(side));
    } else if (isAfterMark.test(name)
        && !changes.add(name, ExactBson.id(ExactBson.encode(event.getDocument("documentKey"))))) {
      since.remove(name);
    }
    return time;
  }

  private @Nullable Namespace collection(BsonDocument event, String field) {
    return event.get(field) instanceof BsonDocument name
            && name.get("coll") instanceof BsonString collection
        ? new Namespace(database, collection.getValue())
        : null;
  }

  private void requireFullComparison(Predicate<Namespace> which, String why) {
    for (Namespace name : since.keySet().stream().filter(which).toList()) {
      since.remove(name);
      doubts.add(name, why);
    }
  }
}
