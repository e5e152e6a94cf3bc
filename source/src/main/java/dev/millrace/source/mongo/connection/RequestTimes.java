package dev.millrace.source.mongo.connection;

import com.mongodb.connection.ConnectionId;
import com.mongodb.event.ConnectionCheckedInEvent;
import com.mongodb.event.ConnectionCheckedOutEvent;
import com.mongodb.event.ConnectionPoolClosedEvent;
import com.mongodb.event.ConnectionPoolListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures how long requests to MongoDB take, and derives time limits from that. A limit is at
 * least twice the slowest recent request, answered or not. So it doubles each time that it is
 * reached, and a slow request succeeds in the end. Successive clients share one instance.
 * Thread-safe.
 *
 * <p>It measures how long connections are in use, because a command listener would get a copy of
 * every reply.
 */
public final class RequestTimes implements ConnectionPoolListener {
  private static final Duration REMEMBERED = Duration.ofMinutes(30);

  private final LongSupplier nanoClock;
  private final Map<ConnectionId, Long> beganAtNanos = new HashMap<>();
  private long slowestNanos;
  private long slowestAtNanos;

  public RequestTimes(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** The time limit for a request that gets {@code usual} from a fast server. */
  public synchronized Duration limit(Duration usual) {
    return Duration.ofNanos(Math.max(usual.toNanos(), 2 * recentSlowestNanos()));
  }

  /** The age of the oldest request without an answer. */
  public synchronized Duration longestWait() {
    long now = nanoClock.getAsLong();
    return Duration.ofNanos(
        beganAtNanos.values().stream().mapToLong(at -> now - at).max().orElse(0));
  }

  private long recentSlowestNanos() {
    return nanoClock.getAsLong() - slowestAtNanos < REMEMBERED.toNanos() ? slowestNanos : 0;
  }

  @Override
  public synchronized void connectionCheckedOut(ConnectionCheckedOutEvent event) {
    beganAtNanos.put(event.getConnectionId(), nanoClock.getAsLong());
  }

  @Override
  public synchronized void connectionCheckedIn(ConnectionCheckedInEvent event) {
    ended(event.getConnectionId());
  }

  /**
   * Forgets the requests of a closed client. They may still wait, but their replies are not needed.
   */
  @Override
  public synchronized void connectionPoolClosed(ConnectionPoolClosedEvent event) {
    beganAtNanos.keySet().stream()
        .filter(connection -> connection.getServerId().equals(event.getServerId()))
        .toList()
        .forEach(this::ended);
  }

  private void ended(ConnectionId connection) {
    Long began = beganAtNanos.remove(connection);
    long now = nanoClock.getAsLong();
    if (began != null && now - began >= recentSlowestNanos()) {
      slowestNanos = now - began;
      slowestAtNanos = now;
    }
  }
}
