package dev.millrace.source.mongo.connection;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import java.time.Duration;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;

/**
 * Refreshes the session of an idle cursor. The server closes a cursor when its session expires,
 * whatever the cursor's options are. {@code refreshSessions} needs no privilege.
 */
public final class KeepAlive {
  private final MongoClient client;
  private final ClientSession session;
  private final long everyNanos;
  private long usedAt = System.nanoTime();

  public KeepAlive(MongoClient client, ClientSession session, Duration sessionTimeout) {
    this.client = client;
    this.session = session;
    this.everyNanos = refreshEvery(sessionTimeout).toNanos();
  }

  /** Notes that a command ran in the session, which refreshes it as well. */
  public void used() {
    usedAt = System.nanoTime();
  }

  public void whenDue() {
    if (System.nanoTime() - usedAt < everyNanos) {
      return;
    }
    BsonDocument id = session.getServerSession().getIdentifier();
    client
        .getDatabase("admin")
        .runCommand(session, new BsonDocument("refreshSessions", new BsonArray(List.of(id))));
    used();
  }

  /** The interval between refreshes: a fifth of the session timeout, but at most ten minutes. */
  public static Duration refreshEvery(Duration sessionTimeout) {
    Duration fifth = Duration.ofMillis(sessionTimeout.toMillis() / 5);
    Duration longest = Duration.ofMinutes(10);
    return fifth.compareTo(longest) < 0 ? fifth : longest;
  }
}
