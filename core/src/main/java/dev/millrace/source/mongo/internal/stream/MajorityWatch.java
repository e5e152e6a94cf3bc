package dev.millrace.source.mongo.internal.stream;

import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a replica set has no majority, as with a primary and an arbiter whose secondary is
 * down: the primary accepts writes, but a change stream only ever reports those of the majority, so
 * it is silent as if nothing happened.
 */
public final class MajorityWatch implements StreamWatch {
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long ASK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A majority that has work to do is never without any progress for so long. */
  private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoClock;

  /** The majority's time when it was found to stand still; null while it moves. */
  private volatile @Nullable BsonTimestamp lost;

  private @Nullable Position quietAt;
  private long quietSince;
  private long askedAt;

  /** What the majority had when the primary was first seen ahead of it; null while it is not. */
  private @Nullable BsonTimestamp behindAt;

  private long behindSince;

  public MajorityWatch(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** What the primary has written, and how much of that a majority has. */
  public record Writes(BsonTimestamp primary, BsonTimestamp majority) {
    /** Null behind mongos, which does not tell. */
    static @Nullable Writes ask(MongoClient client) {
      BsonDocument last =
          client
              .getDatabase("admin")
              .runCommand(
                  new BsonDocument("hello", new BsonInt32(1)),
                  ReadPreference.primaryPreferred(),
                  BsonDocument.class)
              .getDocument("lastWrite", new BsonDocument());
      return last.containsKey("opTime") && last.containsKey("majorityOpTime")
          ? new Writes(time(last, "opTime"), time(last, "majorityOpTime"))
          : null;
    }

    private static BsonTimestamp time(BsonDocument last, String name) {
      return last.getDocument(name).getTimestamp("ts");
    }

    boolean waitsAt(BsonTimestamp time) {
      return majority.equals(time) && primary.compareTo(majority) > 0;
    }
  }

  /** A stream is opened: fails if the majority stands where it was found to stand still. */
  @Override
  public void opening(MongoClient client) {
    BsonTimestamp before = lost;
    if (before == null) {
      return;
    }
    Writes now = Writes.ask(client);
    if (now != null && now.waitsAt(before)) {
      throw noMajority();
    }
    lost = null;
  }

  /**
   * The stream had nothing to tell.
   *
   * @param at its position
   */
  @Override
  public void quiet(Position at, MongoClient client) {
    long now = nanoClock.getAsLong();
    if (!at.equals(quietAt)) {
      quietAt = at;
      quietSince = now;
      behindAt = null;
    } else if (now - quietSince >= QUIET_NANOS && now - askedAt >= ASK_EVERY_NANOS) {
      askedAt = now;
      look(Writes.ask(client), now);
    }
  }

  /** Fails once the majority has stood still while the primary was ahead of it. */
  public void look(@Nullable Writes writes, long now) {
    BsonTimestamp before = behindAt;
    if (writes == null || writes.primary().equals(writes.majority())) {
      behindAt = null;
    } else if (before == null || !writes.waitsAt(before)) {
      behindAt = writes.majority();
      behindSince = now;
    } else if (now - behindSince >= STANDSTILL_NANOS) {
      behindAt = null;
      lost = before;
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
