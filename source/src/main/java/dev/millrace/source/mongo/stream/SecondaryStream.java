package dev.millrace.source.mongo.stream;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.SecondaryMembers;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Supports a change stream that is read from a secondary. It asks the primary for two things that
 * the secondary cannot know: the newest cluster time, and whether history that the secondary's
 * oplog lacks is really lost. Only the thread that reads the stream uses this class.
 */
final class SecondaryStream {
  private static final long ASK_PRIMARY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A stream that has not advanced for this long counts as stuck. Even the stream of an idle
   * deployment advances every 10 s.
   */
  private static final long STANDSTILL_NANOS =
      TimeUnit.SECONDS.toNanos(SecondaryMembers.MAX_SECONDS_BEHIND);

  private final MongoClient client;
  private final MongoClient cursorClient;
  private final SecondaryMembers members;
  private final LongSupplier nanoClock;

  private long primaryTime = ClusterTime.NONE;

  /** When {@code primaryTime} was last requested from the primary, by {@code nanoClock}. */
  private long askedAt;

  private @Nullable Position lastPosition;
  private long lastProgressNanos;

  SecondaryStream(
      MongoClient client,
      MongoClient cursorClient,
      MongoSourceOptions options,
      LongSupplier nanoClock) {
    this.client = client;
    this.cursorClient = cursorClient;
    this.members = new SecondaryMembers(options.secondaries(), options.uri());
    this.nanoClock = nanoClock;
    this.askedAt = nanoClock.getAsLong() - ASK_PRIMARY_EVERY_NANOS;
  }

  /** The database, with the read preference of the stream. */
  MongoDatabase database(String name) {
    members.require(cursorClient);
    return cursorClient.getDatabase(name).withReadPreference(members.preference());
  }

  /**
   * If the stream is to start at the present, returns a start just after the primary's time. A
   * secondary would start at its own, earlier time, and report changes that the caller has already
   * seen. Through mongos the start stays unchanged, because mongos uses its own time.
   */
  From start(From from, ServerFacts facts) {
    return from instanceof From.Opening && !facts.isSharded()
        ? new From.Time(new BsonTimestamp(ServerFacts.newest(client).getValue() + 1))
        : from;
  }

  /**
   * Returns the cluster time against which the pipeline's lag is measured. It is at least the
   * primary's last known time, because the secondary's time would hide its own replication lag.
   *
   * @throws dev.millrace.model.MillraceException if the stream has not advanced for {@code
   *     STANDSTILL_NANOS}. Without this error, a cursor that was opened through mongos would stay
   *     on a member that no longer replicates.
   */
  BsonTimestamp sourceTime(RawReply reply, Position at) {
    long now = nanoClock.getAsLong();
    if (reply.hasDocuments() || !at.equals(lastPosition)) {
      lastPosition = at;
      lastProgressNanos = now;
    } else if (now - lastProgressNanos >= STANDSTILL_NANOS) {
      throw members.behind(null);
    }
    if (now - askedAt >= ASK_PRIMARY_EVERY_NANOS) {
      askedAt = now;
      primaryTime = ServerFacts.newest(client).getValue();
    }
    return new BsonTimestamp(ClusterTime.later(primaryTime, reply.operationTime().getValue()));
  }

  /**
   * Returns the error to throw for {@code e}. "History lost" becomes a transient error if the
   * primary still has that history. That can happen because each member has an oplog of its own,
   * which is short after an initial sync.
   *
   * @param from where the stream was opened
   */
  RuntimeException explained(
      MongoCommandException e, String database, StreamCommands commands, From from) {
    return e.getErrorCode() == MongoFailures.HISTORY_LOST
            && primaryHasHistory(database, commands, from)
        ? Failure.transientFailure(
            "MR-SOURCE-SECONDARY-OPLOG",
            "the oplog of the %s no longer reaches back to the resume position, but the primary's does: set `secondary_reads: snapshots` until the pipeline has caught up"
                .formatted(members.describe()),
            e)
        : members.explained(e);
  }

  private boolean primaryHasHistory(String name, StreamCommands commands, From from) {
    MongoDatabase primary = cursorClient.getDatabase(name);
    try (ClientSession session = cursorClient.startSession(MongoClients.PLAIN_SESSION)) {
      long cursor = RawReply.run(primary, session, commands.open(from, true)).cursorId;
      cursor = RawReply.run(primary, session, StreamCommands.getMore(cursor, 1, 1_000)).cursorId;
      if (cursor != 0) {
        primary.runCommand(
            session, ReadCommands.killCursor(new Namespace(name, "$cmd.aggregate"), cursor));
      }
      return true;
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      return e.getErrorCode() != MongoFailures.HISTORY_LOST;
    }
  }
}
