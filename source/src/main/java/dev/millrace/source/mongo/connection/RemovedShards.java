package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a change stream lacks the oplog of a shard that was removed. MongoDB 8.0.23 refuses
 * to resume from before {@code removeShard}. 6.0.16 and 7.0.34 resume, and leave that shard's
 * changes out without an error.
 */
public final class RemovedShards {
  public static final String MISSING_PRIVILEGE_WARNING =
      "the target can become wrong without an error, because the MongoDB user may not read the database config: Millrace then notices neither a URI of another cluster nor, before MongoDB 8.0, changes that are lost with a removed shard. Grant the role `clusterMonitor`";

  private RemovedShards() {}

  /** Whether the user may read what {@link #requireNoneAfter} needs. */
  public static boolean areVisible(MongoClient client) {
    try {
      for (String name : List.of("shards", "changelog")) {
        client.getDatabase("config").getCollection(name).find().first();
      }
      return true;
    } catch (MongoCommandException notAllowed) {
      MongoFailures.throwIfWorthRetrying(notAllowed);
      return false;
    }
  }

  /**
   * Throws if a shard was removed after this time. Call it after the stream was opened: an open
   * stream keeps reading a shard that is removed later.
   *
   * @param time from which the stream reads
   */
  public static void requireNoneAfter(long time, MongoClient client) {
    if (areAnyAfter(time, client)) {
      throw historyLost(null);
    }
  }

  /** Whether a shard was removed after this time; false if the user may not read that. */
  public static boolean areAnyAfter(long time, MongoClient client) {
    MongoDatabase config = client.getDatabase("config");
    try {
      // Both addShard and removeShard store their cluster time as a topologyTime in config.shards.
      // So if n times are newer, look for a removal among the last n of these commands.
      int changed =
          (int)
              config
                  .getCollection("shards")
                  .countDocuments(Filters.gt("topologyTime", new BsonTimestamp(time)));
      return changed > 0
          && config
              .getCollection("changelog")
              .find(Filters.in("what", "addShard", "removeShard"))
              .sort(Sorts.descending("time"))
              .limit(changed)
              .map(entry -> entry.getString("what"))
              .into(new ArrayList<>())
              .contains("removeShard");
    } catch (MongoCommandException notAllowed) {
      MongoFailures.throwIfWorthRetrying(notAllowed);
      Warning.of("MR-SOURCE-CLUSTER-UNKNOWN", "{}", MISSING_PRIVILEGE_WARNING)
          .log(RemovedShards.class);
      return false;
    }
  }

  static MillraceException historyLost(@Nullable MongoException cause) {
    return new MillraceException(
        new Failure.PositionLost(
            "MR-HISTORY-LOST",
            "changes may be lost: a shard was removed from the cluster after the resume position, and its oplog with it"),
        cause);
  }
}
