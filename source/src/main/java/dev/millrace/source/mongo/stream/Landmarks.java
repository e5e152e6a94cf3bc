package dev.millrace.source.mongo.stream;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.MillraceException;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.RemovedShards;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the source was restored from a backup. This class finds a {@link Landmark}, and
 * checks at a later start that MongoDB's history still has it. If not, the source was restored.
 *
 * <p>Nothing else shows a restore. The replica set keeps its id, and its election counter grows as
 * after any restart. MongoDB does not check a resume token that names only a time. If the token
 * names an event that is missing, MongoDB reports that only when a later event arrives, and with
 * the same error as after a change of the stream's filter.
 *
 * <p>All reads are of majority-committed data, which an election cannot change. The change streams
 * that this class opens have no filter, so they do not depend on the pipeline's settings.
 */
public final class Landmarks {
  /**
   * The time limit of a search for a landmark, which delays the pipeline's start. At the limit, the
   * search returns the newest event that it has found so far.
   */
  private static final Duration SEARCH_LIMIT = Duration.ofSeconds(2);

  /**
   * The time limit of a search that has no earliest time, and so may cover the whole oplog. A
   * pipeline normally needs such a search only once.
   */
  private static final Duration FIRST_SEARCH_LIMIT = Duration.ofSeconds(10);

  /**
   * How long the check of a stored landmark waits for a majority of the replica set, or for every
   * shard, to reach the landmark's time.
   */
  private static final Duration CHECK_LIMIT = Duration.ofSeconds(30);

  private static final int EVENTS_AT_ONCE = 200;
  private static final long POLL_MILLIS = 50;

  /** One second in cluster time, whose upper 32 bits are the seconds. */
  private static final long SECOND = 1L << 32;

  private final MongoSource.Context context;
  private final MongoClient client;
  private final boolean isSharded;

  public Landmarks(MongoSource.Context context) {
    this.context = context;
    // Behind a load balancer, only this client reaches the same mongos for each getMore.
    this.client = context.cursorClient();
    this.isSharded = context.facts().isSharded();
  }

  /**
   * The first events of a short-lived change stream.
   *
   * @param isComplete whether {@code events} has all events up to the requested end time
   */
  private record Probe(List<Landmark> events, boolean isComplete) {}

  /**
   * Returns the newest oplog entry up to {@code until} or, if the user may not read the oplog, the
   * newest event of the database.
   *
   * @param floor events before this time are not needed
   * @param database null for all databases
   */
  Landmark newest(long floor, long until, @Nullable String database) {
    BsonDocument upTo = new BsonDocument("$lte", new BsonTimestamp(until));
    Optional<BsonDocument> entry =
        isSharded
            ? Optional.empty()
            : ifAvailable(
                "reads of local.oplog.rs",
                "it uses the change stream to notice a restored backup, which delays a start",
                () -> oplogEntry(new BsonDocument("ts", upTo), -1, until));
    return entry
        .map(it -> new Landmark(timeOf(it), Landmark.OPLOG))
        .orElseGet(() -> newestEvent(floor, until, database));
  }

  /**
   * Searches for the newest event between {@code floor} and {@code until}. A change stream reads
   * only forwards, so this opens streams at ever earlier times. It changes to a binary search once
   * a stream has too many events, or would begin before the oplog does.
   */
  private Landmark newestEvent(long floor, long until, @Nullable String database) {
    Duration limit = floor == ClusterTime.NONE ? FIRST_SEARCH_LIMIT : SEARCH_LIMIT;
    long deadline = System.nanoTime() + limit.toNanos();
    Landmark newest = Landmark.NOT_FOUND;
    // The times from low (inclusive) to high (exclusive) remain to be searched.
    long low = ClusterTime.later(floor, SECOND);
    long high = until + 1;
    long step = EVENTS_AT_ONCE / 2;
    boolean bisects = false;
    while (ClusterTime.isAfter(high, low) && System.nanoTime() - deadline < 0) {
      long from = bisects ? low + (high - low) / 2 : high - Math.min(step, high - low);
      Optional<Probe> probe =
          ifAvailable(
              "a search of the change stream",
              "it may not notice a restored backup",
              () -> Optional.of(probe(database, from, until, EVENTS_AT_ONCE, deadline)));
      if (probe.isEmpty()) {
        // The probe has failed, usually because it started before the oldest oplog entry. Skip
        // well ahead: finding the exact start of the oplog would take many probes, and each may
        // scan to the oplog's end.
        low = from + Math.max(SECOND, (until - from) / 16);
        bisects = true;
      } else if (probe.get().events().isEmpty()) {
        high = from;
        step = Math.max(SECOND, 4 * step);
      } else {
        newest = probe.get().events().getLast();
        low = probe.get().isComplete() ? high : newest.time() + 1;
        bisects = true;
      }
    }
    return newest;
  }

  /**
   * Checks that the source's history still has the landmark. The check also passes if that cannot
   * be known, because the oplog has rolled over or the user has lost a privilege.
   *
   * @throws MillraceException {@code PositionLost} if the source was restored
   */
  public void require(Landmark landmark) {
    if (landmark.time() != ClusterTime.NONE && isKnownToBeMissing(landmark)) {
      throw new MillraceException(
          new Failure.PositionLost(
              "MR-SOURCE-RESTORED",
              "the target may have data that MongoDB no longer has: its history lacks a write of %s that Millrace has seen, so it was restored from a backup or replaced"
                  .formatted(ClusterTime.iso(landmark.time()))),
          null);
    }
  }

  private boolean isKnownToBeMissing(Landmark landmark) {
    try {
      return isMissing(landmark);
    } catch (MongoCommandException e) {
      if (MongoFailures.ofStream(e, "").failure() instanceof Failure.Transient) {
        throw e;
      }
      MongoRefusals.doWithout(e, "a read of its history", "it cannot notice a restored backup");
      return false;
    }
  }

  private boolean isMissing(Landmark landmark) {
    long time = landmark.time();
    if (landmark.database().equals(Landmark.OPLOG)) {
      return isEntryMissing(time);
    }
    long deadline = System.nanoTime() + CHECK_LIMIT.toNanos();
    Probe probe = probe(landmark.database(), time, time + 1, 1, deadline);
    if (probe.events().isEmpty() && !probe.isComplete()) {
      throw notReached(time);
    }
    return probe.events().stream().noneMatch(it -> it.time() == time) && !mayBeOfRemovedShard(time);
  }

  private boolean isEntryMissing(long time) {
    BsonDocument from = new BsonDocument("ts", new BsonDocument("$gte", new BsonTimestamp(time)));
    if (timeOf(oplogEntry(from, 1, ClusterTime.NONE).orElseThrow(() -> notReached(time))) == time) {
      return false;
    }
    // The entry is absent. That proves a restore only if the entry has not expired: the oplog must
    // have an older entry, or still begin with the creation of the replica set. The oldest entry
    // is read second, because the oplog may roll over between the two reads.
    return oplogEntry(new BsonDocument(), 1, ClusterTime.NONE)
        .filter(oldest -> ClusterTime.isAfter(time, timeOf(oldest)) || beginsReplicaSet(oldest))
        .isPresent();
  }

  private static boolean beginsReplicaSet(BsonDocument entry) {
    return new BsonString("initiating set")
        .equals(entry.getDocument("o", new BsonDocument()).get("msg"));
  }

  /** Whether an event of this time may be missing only because its shard was removed since. */
  private boolean mayBeOfRemovedShard(long time) {
    return isSharded && RemovedShards.areAnyAfter(time, client);
  }

  private static MillraceException notReached(long time) {
    return Failure.transientFailure(
        "MR-SOURCE-BEHIND",
        "MongoDB has not yet reached the time of a write that Millrace has seen, %s"
            .formatted(ClusterTime.iso(time)),
        null);
  }

  /**
   * Returns the first matching entry of the oplog.
   *
   * @param direction -1 to begin with the newest
   * @param after the cluster time that the server must reach before it reads; {@code
   *     ClusterTime.NONE} for no such wait
   */
  private Optional<BsonDocument> oplogEntry(BsonDocument filter, int direction, long after) {
    Duration limit = after == ClusterTime.NONE ? CHECK_LIMIT : SEARCH_LIMIT;
    BsonDocument find =
        new BsonDocument("find", new BsonString("oplog.rs"))
            .append("filter", filter)
            .append("sort", new BsonDocument("$natural", new BsonInt32(direction)))
            .append("projection", BsonDocument.parse("{ts: 1, 'o.msg': 1}"))
            .append("limit", new BsonInt32(1))
            .append("readConcern", ReadCommands.after("majority", after))
            .append("maxTimeMS", new BsonInt64(limit.toMillis()));
    return documents(RawReply.run(client.getDatabase(Landmark.OPLOG), find)).stream().findFirst();
  }

  /**
   * Reads the first events at or after {@code from}, until the stream has reached {@code until}.
   *
   * @param limit the maximum number of events. It is 1 when a stored landmark is checked, and the
   *     request then waits as long as the server scans its oplog
   */
  private Probe probe(@Nullable String database, long from, long until, int limit, long deadline) {
    BsonDocument stage =
        new BsonDocument("startAtOperationTime", StreamCommands.startAt(from))
            .append("showExpandedEvents", BsonBoolean.TRUE)
            .append("allChangesForCluster", BsonBoolean.valueOf(database == null));
    BsonDocument aggregate =
        StreamCommands.aggregate(
            new BsonArray(
                List.of(
                    new BsonDocument("$changeStream", stage),
                    BsonDocument.parse("{$project: {clusterTime: 1, 'ns.db': 1}}"))));
    if (limit > 1) {
      // Ask for events in the aggregate command itself. A replica set stops scanning its oplog at
      // maxTimeMS only there, not in a getMore.
      long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
      aggregate
          .append("cursor", new BsonDocument("batchSize", new BsonInt32(limit)))
          .append("readConcern", ReadCommands.after("majority", until))
          .append("maxTimeMS", new BsonInt64(millis));
    }
    MongoDatabase streamDatabase = client.getDatabase(database == null ? "admin" : database);
    try (CursorSession cursor =
        new CursorSession(
            client,
            streamDatabase,
            client.startSession(MongoClients.PLAIN_SESSION),
            context.facts().sessionTimeout(),
            MongoSource.getMore(context))) {
      List<Landmark> events = new ArrayList<>();
      RawReply reply = cursor.open(aggregate);
      for (boolean hasRead = limit > 1 && !isSharded; ; hasRead = true) {
        documents(reply).stream()
            .filter(it -> it.isDocument("ns"))
            .forEach(it ->
                events.add(
                    new Landmark(
                        it.getTimestamp("clusterTime").getValue(),
                        it.getDocument("ns").getString("db").getValue())));
        if (events.size() >= limit || reply.cursorId == 0 || System.nanoTime() - deadline >= 0) {
          return new Probe(events, false);
        }
        if (hasRead && !ClusterTime.isAfter(until, reply.position().clusterTime())) {
          return new Probe(events, true);
        }
        reply = cursor.more(reply.cursorId, limit - events.size(), POLL_MILLIS);
      }
    }
  }

  private static List<BsonDocument> documents(RawReply reply) {
    List<BsonDocument> documents = new ArrayList<>();
    for (ReplyOffsets offsets = new ReplyOffsets(reply); offsets.hasNext(); ) {
      int at = offsets.next();
      documents.add(new RawBsonDocument(reply.bytes, at, reply.bytes.length - at));
    }
    return documents;
  }

  private static long timeOf(BsonDocument oplogEntry) {
    return oplogEntry.getTimestamp("ts").getValue();
  }

  /**
   * Runs the read. Returns empty if MongoDB denies it, lacks that part of its history, or takes too
   * long.
   *
   * @param request names the read in the message that reports a denial
   * @param consequence what a denial means for Millrace, for the same message
   */
  private static <T> Optional<T> ifAvailable(
      String request, String consequence, Supplier<Optional<T>> read) {
    try {
      return read.get();
    } catch (MongoCommandException | MongoExecutionTimeoutException e) {
      MongoRefusals.doWithout(e, request, consequence);
      return Optional.empty();
    }
  }
}
