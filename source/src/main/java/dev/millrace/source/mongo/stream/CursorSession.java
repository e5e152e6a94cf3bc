package dev.millrace.source.mongo.stream;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.KeepAlive;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.EventDatabase;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.StreamCommands;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server session of a change stream's cursor. One thread at a time uses it. */
public final class CursorSession implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CursorSession.class);

  private final MongoClient client;
  private final MongoDatabase database;
  private final ClientSession session;
  private final Duration timeout;
  private final KeepAlive keepAlive;
  private final Request getMore;
  private final EventDatabase names;

  /** The cursor's id; 0 while no cursor is open. */
  private final AtomicLong openCursor = new AtomicLong();

  private volatile boolean closed;

  /** Sends a command and waits for its reply. */
  @FunctionalInterface
  public interface Request {
    RawReply run(MongoDatabase database, ClientSession session, BsonDocument command);
  }

  /**
   * @param timeout the time after which the server ends an unused session
   */
  public CursorSession(
      MongoClient client,
      MongoDatabase database,
      ClientSession session,
      Duration timeout,
      Request getMore) {
    this.getMore = getMore;
    this.names = new EventDatabase(database.getName());
    this.client = client;
    this.database = database;
    this.session = session;
    this.timeout = timeout;
    this.keepAlive = new KeepAlive(client, session, timeout);
  }

  /** Starts another session with the same options. */
  CursorSession another() {
    return new CursorSession(
        client, database, client.startSession(session.getOptions()), timeout, getMore);
  }

  RawReply open(BsonDocument aggregate) {
    return trackCursor(RawReply.run(database, session, aggregate));
  }

  RawReply more(long cursor, int batchSize, long waitMillis) {
    return trackCursor(
        getMore.run(database, session, StreamCommands.getMore(cursor, batchSize, waitMillis)));
  }

  private RawReply trackCursor(RawReply reply) {
    keepAlive.used();
    openCursor.set(reply.cursorId);
    if (closed) {
      killCursor();
      throw MongoFailures.closed("reading the change stream", null);
    }
    return names.corrected(reply);
  }

  /**
   * Kills the cursor, which also ends a running {@code getMore}. It uses another session, because
   * that request may occupy this one.
   */
  void killCursor() {
    long cursor = openCursor.getAndSet(0);
    if (cursor == 0) {
      return;
    }
    try {
      RawReply.run(
          database,
          ReadCommands.killCursor(new Namespace(database.getName(), "$cmd.aggregate"), cursor));
    } catch (MongoException | IllegalStateException e) {
      LOG.debug("could not close a cursor; it ends with its session", e);
    }
  }

  void keepAlive() {
    keepAlive.whenDue();
  }

  /** Closes the cursor and the session, and ignores errors. Thread-safe. */
  @Override
  public void close() {
    closed = true;
    killCursor();
    session.close();
  }
}
