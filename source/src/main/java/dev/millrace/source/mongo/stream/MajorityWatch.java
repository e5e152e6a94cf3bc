package dev.millrace.source.mongo.stream;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.ServerFacts;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Detects a replica set without a majority, such as a primary and an arbiter whose secondary is
 * down. The primary accepts writes, but change streams report only majority-committed ones, so the
 * source looks idle.
 */
public final class MajorityWatch implements StreamWatch {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long ASK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A healthy majority commits pending writes within this time. */
  private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoClock;

  /**
   * The time of the last majority-committed write when a stall was detected; null if there is no
   * stall.
   */
  private volatile @Nullable BsonTimestamp stalledAt;

  private @Nullable Position quietAt;
  private long quietSince;
  private long askedAt;

  /**
   * The time of the last majority-committed write when the primary was first seen ahead of it; null
   * if the primary is not ahead.
   */
  private @Nullable BsonTimestamp behindAt;

  private long behindSince;

  public MajorityWatch(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** The times of the primary's last write and of the last majority-committed write. */
  public record Writes(BsonTimestamp primary, BsonTimestamp majority) {
    /** Returns null on mongos, which does not report these times. */
    static @Nullable Writes ask(MongoClient client) {
      BsonDocument last = ServerFacts.hello(client).getDocument("lastWrite", new BsonDocument());
      return last.containsKey("opTime") && last.containsKey("majorityOpTime")
          ? new Writes(time(last, "opTime"), time(last, "majorityOpTime"))
          : null;
    }

    private static BsonTimestamp time(BsonDocument last, String name) {
      return last.getDocument(name).getTimestamp("ts");
    }

    boolean isMajorityBehindAt(BsonTimestamp time) {
      return majority.equals(time) && primary.compareTo(majority) > 0;
    }
  }

  /** Fails if an earlier stream detected a stall, and the majority has committed nothing since. */
  @Override
  public void opening(MongoClient client) {
    BsonTimestamp before = stalledAt;
    if (before == null) {
      return;
    }
    Writes now = Writes.ask(client);
    if (now != null && now.isMajorityBehindAt(before)) {
      throw noMajority();
    }
    stalledAt = null;
  }

  @Override
  public void quiet(Position at, MongoClient client) {
    long now = nanoClock.getAsLong();
    if (!at.equals(quietAt)) {
      quietAt = at;
      quietSince = now;
      behindAt = null;
    } else if (now - quietSince >= QUIET_NANOS && now - askedAt >= ASK_EVERY_NANOS) {
      askedAt = now;
      failIfStalled(Writes.ask(client), now);
    }
  }

  /** Fails if the majority has not advanced for too long while the primary is ahead. */
  public void failIfStalled(@Nullable Writes writes, long now) {
    BsonTimestamp before = behindAt;
    if (writes == null || writes.primary().equals(writes.majority())) {
      behindAt = null;
    } else if (before == null || !writes.isMajorityBehindAt(before)) {
      behindAt = writes.majority();
      behindSince = now;
    } else if (now - behindSince >= STANDSTILL_NANOS) {
      behindAt = null;
      stalledAt = before;
      throw noMajority();
    }
  }

  private static RuntimeException noMajority() {
    return Failure.transientFailure(
        "MR-SOURCE-NO-MAJORITY",
        "no majority of the replica set stores the primary's newest writes, so MongoDB reports no changes: start the secondaries that are down (see rs.status())",
        null);
  }
}
