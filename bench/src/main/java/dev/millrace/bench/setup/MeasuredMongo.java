package dev.millrace.bench.setup;

import dev.millrace.lab.MongoServers;
import dev.millrace.lab.MongoServersBuilder;
import dev.millrace.lab.Poll;
import java.time.Duration;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** Starts the MongoDB that speed is measured with: set up as in production, not as for tests. */
public final class MeasuredMongo {
  public static final long CACHE_MEBIBYTES = 6_144;

  private MeasuredMongo() {}

  public static MongoServers start() {
    return start(MongoServers.builder());
  }

  public static MongoServers start(MongoServersBuilder builder) {
    // With test commands the server parses each of its replies again (validateCursorResponse).
    MongoServers mongo = builder.parameter("enableTestCommands", "0").start();
    // The lab's cache is small; here reading is measured, not the disk.
    setCache(mongo, CACHE_MEBIBYTES);
    return mongo;
  }

  /** Returns when the cache holds no more than its new size. */
  public static void setCache(MongoServers mongo, long mebibytes) {
    mongo.runOnPrimary(
        new BsonDocument("setParameter", new BsonInt32(1))
            .append(
                "wiredTigerEngineRuntimeConfig", new BsonString("cache_size=" + mebibytes + "M")));
    Poll.until(
        Duration.ofMinutes(2),
        () -> cachedBytes(mongo) <= mebibytes << 20,
        () -> new IllegalStateException("MongoDB's cache does not shrink"));
  }

  private static long cachedBytes(MongoServers mongo) {
    return mongo
        .runOnPrimary(new BsonDocument("serverStatus", new BsonInt32(1)))
        .getDocument("wiredTiger")
        .getDocument("cache")
        .getNumber("bytes currently in the cache")
        .longValue();
  }

  /** Flushes new data to disk. Otherwise the server does that during the first round. */
  public static void settle(MongoServers mongo) {
    mongo.runOnPrimary(new BsonDocument("fsync", new BsonInt32(1)));
  }
}
