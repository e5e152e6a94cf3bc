package dev.millrace.source.mongo.lookup;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;

/**
 * Finds out whether a collection of a sharded cluster was created, dropped, renamed or resharded
 * after the change event that the pipeline is processing. To look ahead, this class briefly opens a
 * second change stream that reports only such events, and caches them. Thread-safe.
 */
public final class CollectionLookahead implements AutoCloseable {
  private static final int WAIT_MILLIS = 200;

  private final MongoClient client;
  private final Supplier<MongoClient> cursorClients;
  private final Consumer<Position> checkShards;
  private final Map<String, CachedEvents> byDatabase = new HashMap<>();
  private final Lock lock = new ReentrantLock();
  private volatile boolean closed;

  /** The collection events of a database from {@code from} to {@code until}, exclusive. */
  private static final class CachedEvents {
    final List<CollectionEvent> events = new ArrayList<>();
    final long from;
    long until;

    CachedEvents(long from) {
      this.from = from;
      this.until = from;
    }
  }

  /**
   * @param client is asked for the current cluster time, up to which a search must read
   * @param cursorClients creates a client for each second change stream; this class closes it
   * @param checkShards is called with that stream's position after each reply, and throws if a
   *     shard keeps the stream from advancing
   */
  public CollectionLookahead(
      MongoClient client, Supplier<MongoClient> cursorClients, Consumer<Position> checkShards) {
    this.client = client;
    this.cursorClients = cursorClients;
    this.checkShards = checkShards;
  }

  /** The first wanted event after a time; empty if there is none up to the present. */
  public Optional<CollectionEvent> first(
      String database, long after, Predicate<CollectionEvent> wanted) {
    lock.lock();
    try {
      return search(database, after, wanted);
    } finally {
      lock.unlock();
    }
  }

  private Optional<CollectionEvent> search(
      String database, long after, Predicate<CollectionEvent> wanted) {
    CachedEvents cached =
        byDatabase.compute(
            database,
            (name, old) ->
                old == null
                        || ClusterTime.isAfter(old.from, after)
                        || ClusterTime.isAfter(after, old.until)
                    ? new CachedEvents(after)
                    : old);
    Supplier<Optional<CollectionEvent>> answer =
        () ->
            cached.events.stream()
                .filter(event -> ClusterTime.isAfter(event.time(), after))
                .filter(wanted)
                .findFirst();
    long present = ServerFacts.newest(client).getValue();
    BooleanSupplier isAnswered =
        () -> ClusterTime.isAfter(cached.until, present) || answer.get().isPresent();
    while (!isAnswered.getAsBoolean()) {
      readFurtherEvents(database, cached, isAnswered);
    }
    return answer.get();
  }

  private void readFurtherEvents(String name, CachedEvents cached, BooleanSupplier isAnswered) {
    try (MongoClient cursorClient = cursorClients.get();
        ClientSession session = cursorClient.startSession(MongoClients.PLAIN_SESSION)) {
      MongoDatabase database = cursorClient.getDatabase(name);
      long cursor = RawReply.run(database, session, openCommand(cached.until)).cursorId;
      try {
        while (cursor != 0 && !isAnswered.getAsBoolean()) {
          if (closed) {
            throw MongoFailures.closed("reading the change stream", null);
          }
          RawReply reply =
              RawReply.run(database, session, StreamCommands.getMore(cursor, 0, WAIT_MILLIS));
          for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
            cached.events.add(CollectionEvent.of(new EventFields(reply.bytes, at.next())));
          }
          cursor = reply.cursorId;
          long reached = reply.position().clusterTime();
          // The server closes the cursor when the database is dropped. Add 1 to the time in that
          // case, so that the next cursor begins after the drop.
          cached.until = ClusterTime.later(cached.until, cursor == 0 ? reached + 1 : reached);
          checkShards.accept(reply.position());
        }
      } finally {
        if (cursor != 0) {
          database.runCommand(
              session, ReadCommands.killCursor(new Namespace(name, "$cmd.aggregate"), cursor));
        }
      }
    }
  }

  private static BsonDocument openCommand(long time) {
    BsonDocument stream =
        new BsonDocument("showExpandedEvents", BsonBoolean.TRUE)
            .append("startAtOperationTime", StreamCommands.startAt(time));
    BsonDocument types =
        Filters.in(
                "operationType",
                CollectionEvent.CREATE,
                CollectionEvent.DROP,
                CollectionEvent.RENAME,
                CollectionEvent.RESHARD,
                "invalidate")
            .toBsonDocument();
    return StreamCommands.aggregate(
        new BsonArray(
            List.of(new BsonDocument("$changeStream", stream), new BsonDocument("$match", types))));
  }

  @Override
  public void close() {
    closed = true;
  }
}
