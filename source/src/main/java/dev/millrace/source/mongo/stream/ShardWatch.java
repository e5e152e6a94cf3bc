package dev.millrace.source.mongo.stream;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.jspecify.annotations.Nullable;

/**
 * Notices a shard that hangs. mongos sorts the events of all shards, so it then reports no change
 * of any shard, and no error. An idle cluster looks the same for up to 20 s; a command that needs
 * every shard distinguishes the two cases.
 */
public final class ShardWatch implements StreamWatch {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A command that reaches every shard and needs no privilege. */
  private static final String ASK_EVERY_SHARD = "{listDatabases: 1, nameOnly: true}";

  private static final long FIRST_LIMIT_MILLIS = 5_000;

  private final LongSupplier nanoClock;
  private volatile boolean hangs;

  /**
   * The time limit for the shards. It is twice the time of the last request, so that a slow shard
   * is not taken for a hanging one.
   */
  private volatile long limitMillis = FIRST_LIMIT_MILLIS;

  private @Nullable Position quietAt;
  private long quietSince;

  public ShardWatch(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  @Override
  public void opening(MongoClient client) {
    if (hangs) {
      ask(client);
    }
  }

  @Override
  public void quiet(Position at, MongoClient client) {
    long now = nanoClock.getAsLong();
    if (!at.equals(quietAt)) {
      quietAt = at;
      quietSince = now;
    } else if (now - quietSince >= QUIET_NANOS) {
      quietSince = now;
      ask(client);
    }
  }

  private void ask(MongoClient client) {
    long began = nanoClock.getAsLong();
    try {
      client
          .getDatabase("admin")
          .runCommand(
              BsonDocument.parse(ASK_EVERY_SHARD).append("maxTimeMS", new BsonInt64(limitMillis)));
    } catch (MongoExecutionTimeoutException | MongoCommandException e) {
      if (MongoFailures.isTransient(e)) {
        hangs = true;
        throw Failure.transientFailure(
            "MR-SOURCE-SHARD-SILENT",
            "a shard or the config server does not answer, so MongoDB reports no changes of any shard: check each of them with rs.status()",
            e);
      }
    } finally {
      limitMillis =
          Math.max(
              FIRST_LIMIT_MILLIS, 2 * TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - began));
    }
    hangs = false;
  }
}
