package dev.millrace.source.mongo.protocol;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.connection.ClusterType;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.SecondaryMembers;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents from secondaries. Each read names a cluster time, and the member waits until it
 * has applied that time. So it does not matter which member answers, or how far it lags;
 * source/DESIGN.md explains why that is correct.
 */
final class SecondaryReads implements DocumentReads {
  /** InvalidOptions, which a member also returns for a time that it has not heard of yet. */
  private static final int AHEAD_OF_CLOCK = 72;

  /**
   * The {@code maxTimeMS} for a command that does not set its own. It expires before the client's
   * timeout, whose error would not show that the secondary is behind.
   */
  private static final long COMMAND_MILLIS = 25_000;

  /**
   * The time limit of one request that waits for a secondary to catch up. The limit through mongos
   * is longer, because mongos needs 15 s to report that no member of a shard matches the read
   * preference.
   */
  private static final long WAIT_MILLIS = 5_000;

  private static final long WAIT_THROUGH_MONGOS_MILLIS = 20_000;

  /**
   * The total time to wait for a secondary to catch up. It slightly exceeds the lag at which the
   * read preference stops selecting that secondary.
   */
  private static final long ALL_WAITS_MILLIS =
      TimeUnit.SECONDS.toMillis(SecondaryMembers.MAX_SECONDS_BEHIND + 10);

  private static final long CURRENT_WITHIN_MILLIS = 1_000;

  private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final String AFTER = "afterClusterTime";
  private static final String AT = "atClusterTime";
  private static final ClientSessionOptions CAUSAL =
      ClientSessionOptions.builder().causallyConsistent(true).build();

  private final MongoClient client;
  private final SecondaryMembers members;
  private final boolean isForStream;

  /**
   * A read without {@code atClusterTime} must see the data of this cluster time or later. It is set
   * to the primary's time at the first such read, and each read advances it, so that no read sees
   * older data than an earlier one.
   */
  private final AtomicLong floor = new AtomicLong(ClusterTime.NONE);

  /**
   * The newest time that a secondary is known to have applied. For times up to this one, {@code
   * awaitApplied} sends no request. If a slower secondary then gets the read, the read concern
   * still makes that secondary wait.
   */
  private final AtomicLong applied = new AtomicLong(ClusterTime.NONE);

  private final AtomicLong warnedAt = new AtomicLong(System.nanoTime() - WARN_EVERY_NANOS);

  /**
   * @param isForStream true if the reads look up documents for change events, false for snapshots.
   *     The events come from a secondary, which has therefore applied their times. So a lookup does
   *     not call {@code awaitApplied} for the time of its event.
   */
  SecondaryReads(MongoClient client, SecondaryMembers members, boolean isForStream) {
    this.client = client;
    this.members = members;
    this.isForStream = isForStream;
  }

  @Override
  public MongoDatabase database(String name) {
    members.require(client);
    return client.getDatabase(name).withReadPreference(members.preference());
  }

  @Override
  public RawReply run(String database, @Nullable ClientSession session, BsonDocument command) {
    Namespace namespace =
        new Namespace(database, command.getString(command.getFirstKey()).getValue());
    BsonDocument concern = command.getDocument("readConcern");
    String level = concern.getString("level").getValue();
    if (concern.containsKey(AT)) {
      awaitApplied(namespace, session, time(concern, AT));
      return read(namespace, session, command);
    }
    boolean throughMongos = isThroughMongos();
    if (floor.get() == ClusterTime.NONE || (throughMongos && !level.equals("snapshot"))) {
      // Read no earlier than the present. A replica set needs this only for the first read.
      // Through mongos, every read needs it, unless its read concern is "snapshot": mongos then
      // chooses its newest time by itself.
      notBefore(ServerFacts.newest(client).getValue());
    }
    long after = ClusterTime.later(floor.get(), time(concern, AFTER));
    awaitApplied(namespace, session, isForStream ? floor.get() : after);
    if (throughMongos && !isForStream) {
      try {
        // Prefer the read concern "snapshot". With another level, the read could miss documents,
        // because a secondary deletes a chunk that has moved to another shard even while a query
        // reads it. If the server cannot read as of that time, use the original level below.
        return read(
            namespace, session, withReadConcern(command, ReadCommands.after("snapshot", after)));
      } catch (MongoCommandException e) {
        if (!MongoFailures.isNotAtThatTime(e)) {
          throw e;
        }
      }
    }
    return read(namespace, session, withReadConcern(command, ReadCommands.after(level, after)));
  }

  private boolean isThroughMongos() {
    members.require(client);
    return client.getClusterDescription().getType() != ClusterType.REPLICA_SET;
  }

  private static long time(BsonDocument concern, String name) {
    return concern.getTimestamp(name, new BsonTimestamp(ClusterTime.NONE)).getValue();
  }

  private static BsonDocument withReadConcern(BsonDocument command, BsonDocument concern) {
    return copy(command).append("readConcern", concern);
  }

  /** Makes a shallow copy, because a command can have thousands of ids. */
  private static BsonDocument copy(BsonDocument command) {
    BsonDocument copy = new BsonDocument();
    copy.putAll(command);
    return copy;
  }

  private RawReply read(
      Namespace namespace, @Nullable ClientSession session, BsonDocument command) {
    BsonDocument limited = copy(command);
    limited.putIfAbsent("maxTimeMS", new BsonInt64(COMMAND_MILLIS));
    RawReply reply;
    try {
      reply = send(namespace.database(), session, limited);
    } catch (MongoExecutionTimeoutException e) {
      if (command.containsKey("maxTimeMS")) {
        throw members.behind(e);
      }
      // The timeout can mean a lagging member or a slow read. The wait below throws if the member
      // stays behind. Otherwise, retry with only the client's timeout, which adapts to slow reads.
      BsonDocument concern = command.getDocument("readConcern");
      awaitMember(namespace, session, ClusterTime.later(time(concern, AT), time(concern, AFTER)));
      reply = send(namespace.database(), session, command);
    }
    notBefore(reply.readAt());
    applied.accumulateAndGet(reply.readAt(), ClusterTime::later);
    return reply;
  }

  /**
   * Sends a command. If the secondary rejects its cluster time as unknown, this fetches the
   * primary's time and retries once. That helps because the driver sends the newest cluster time
   * that it has seen with each command, and so the secondary learns of that time.
   */
  private RawReply send(String database, @Nullable ClientSession session, BsonDocument command) {
    try {
      return sendOnce(database, session, command);
    } catch (MongoCommandException e) {
      if (e.getErrorCode() != AHEAD_OF_CLOCK) {
        throw e;
      }
      ServerFacts.newest(client);
      return sendOnce(database, session, command);
    }
  }

  private RawReply sendOnce(
      String database, @Nullable ClientSession session, BsonDocument command) {
    try {
      return session == null
          ? RawReply.run(database(database), command)
          : RawReply.run(database(database), session, command);
    } catch (MongoCommandException e) {
      throw members.explained(e);
    }
  }

  /**
   * Waits until the secondary has applied a time. The read itself would wait too, but it would log
   * no warning, and the wait would count against its time limit. With a constant lag above that
   * limit, no read would ever succeed.
   */
  private void awaitApplied(Namespace namespace, @Nullable ClientSession session, long time) {
    if (!ClusterTime.isAfter(time, applied.get())) {
      return;
    }
    awaitMember(namespace, session, time);
  }

  private void awaitMember(Namespace namespace, @Nullable ClientSession session, long time) {
    long millisPerWait = isThroughMongos() ? WAIT_THROUGH_MONGOS_MILLIS : WAIT_MILLIS;
    BsonDocument waitCommand = ReadCommands.awaitMajorityOn(namespace, time, millisPerWait);
    for (long waited = millisPerWait; ; waited += millisPerWait) {
      try {
        long cursor = send(namespace.database(), session, waitCommand).cursorId;
        if (cursor != 0) {
          close(namespace, session, cursor);
        }
        applied.accumulateAndGet(time, ClusterTime::later);
        return;
      } catch (MongoExecutionTimeoutException e) {
        if (waited >= ALL_WAITS_MILLIS) {
          throw members.behind(e);
        }
        warn(namespace);
      } catch (MongoCommandException e) {
        // Ignore the error here. The actual read fails in the same way, and its caller handles
        // that.
        MongoFailures.throwIfWorthRetrying(e);
        return;
      }
    }
  }

  /** Whether the secondary has the primary's present state, after a very short wait. */
  boolean isCurrent(String database) {
    long present = ServerFacts.newest(client).getValue();
    try {
      send(database, null, ReadCommands.awaitMajority(present, CURRENT_WITHIN_MILLIS));
      return true;
    } catch (MongoExecutionTimeoutException | MongoCommandException e) {
      return false;
    }
  }

  private void warn(Namespace namespace) {
    long now = System.nanoTime();
    long before = warnedAt.get();
    if (now - before >= WARN_EVERY_NANOS && warnedAt.compareAndSet(before, now)) {
      Warning.of(
              "MR-SOURCE-SECONDARY-BEHIND",
              "Millrace waits to read {collection}, because the {} is behind its primary: check it with rs.printSecondaryReplicationInfo()",
              namespace,
              members.describe())
          .log(SecondaryReads.class);
    }
  }

  @Override
  public void close(Namespace namespace, @Nullable ClientSession session, long cursor) {
    sendOnce(namespace.database(), session, ReadCommands.killCursor(namespace, cursor));
  }

  /** Runs a read on a secondary, which sees all that the primary had at the time of this call. */
  @Override
  public <T extends @Nullable Object> T current(
      Namespace namespace, BiFunction<MongoDatabase, ClientSession, T> read) {
    members.require(client);
    BsonTimestamp present = ServerFacts.newest(client);
    awaitApplied(namespace, null, present.getValue());
    try (ClientSession session = client.startSession(CAUSAL)) {
      session.advanceOperationTime(present);
      return read.apply(database(namespace.database()), session);
    } catch (MongoCommandException e) {
      throw members.explained(e);
    }
  }

  /** Returns the command with a read concern that sees all that the primary has committed. */
  @Override
  public BsonDocument ofPresent(Namespace namespace, BsonDocument command) {
    members.require(client);
    long present = ServerFacts.newest(client).getValue();
    awaitApplied(namespace, null, present);
    return withReadConcern(command, ReadCommands.after("majority", present));
  }

  /**
   * Makes later calls of {@code run} see every write up to this cluster time, even if the secondary
   * is lagging.
   */
  @Override
  public void notBefore(long time) {
    floor.accumulateAndGet(time, ClusterTime::later);
  }

  /** Sends this {@code killSessions} command to a matching secondary, if the client knows one. */
  @Override
  public void kill(BsonDocument killSessions) {
    if (members.isKnown(client)) {
      client.getDatabase("admin").runCommand(killSessions, members.preference());
    }
  }
}
