package dev.millrace.views.query;

import com.mongodb.client.MongoClient;
import com.mongodb.connection.ServerDescription;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.function.Supplier;

/**
 * Adds up how long MongoDB has worked for each thread. A step of a view runs on one thread, so the
 * difference of two readings is its cost, without the time for locks, files and the network.
 */
public final class ServerTime {
  private static final ThreadLocal<Long> NANOS = ThreadLocal.withInitial(() -> 0L);

  private ServerTime() {}

  public static long nanosOfThisThread() {
    return NANOS.get();
  }

  /** Sends one request, and counts its time, also if it fails. */
  static RawReply counting(MongoClient client, Supplier<RawReply> request) {
    long began = System.nanoTime();
    try {
      return request.get();
    } finally {
      NANOS.set(NANOS.get() + withoutRoundTrip(client, System.nanoTime() - began));
    }
  }

  /** Subtracts the shortest round trip. The average also has the waits of a busy server. */
  static long withoutRoundTrip(MongoClient client, long elapsedNanos) {
    long roundTrip =
        client.getClusterDescription().getServerDescriptions().stream()
            .filter(ServerDescription::isPrimary)
            .mapToLong(ServerDescription::getMinRoundTripTimeNanos)
            .min()
            .orElse(0);
    // A request never counts as free, because a round without cost gets no pause.
    return Math.max(1, elapsedNanos - roundTrip);
  }
}
