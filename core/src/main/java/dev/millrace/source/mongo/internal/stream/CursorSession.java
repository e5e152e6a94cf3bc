package dev.millrace.source.mongo.internal.stream;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.internal.connection.KeepAlive;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReadCommands;
import java.time.Duration;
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

  /**
   * @param timeout after which the server forgets an unused session
   */
  public CursorSession(
      MongoClient client, MongoDatabase database, ClientSession session, Duration timeout) {
    this.client = client;
    this.database = database;
    this.session = session;
    this.timeout = timeout;
    this.keepAlive = new KeepAlive(client, session, timeout);
  }

  /** A new session like this one. */
  CursorSession another() {
    return new CursorSession(client, database, client.startSession(session.getOptions()), timeout);
  }

  RawReply run(BsonDocument command) {
    RawReply reply = RawReply.run(database, session, command);
    keepAlive.used();
    return reply;
  }

  void kill(long cursor) {
    run(ReadCommands.closing(new Namespace(database.getName(), "$cmd.aggregate"), cursor));
  }

  /** Closes the session, and the cursor unless it is 0. Ignores errors. */
  void discard(long cursor) {
    try (session) {
      if (cursor != 0) {
        kill(cursor);
      }
    } catch (MongoException | IllegalStateException e) {
      LOG.debug("could not close a cursor; it ends after the client is closed", e);
    }
  }

  void keepAlive() {
    keepAlive.whenDue();
  }

  /** Thread-safe. */
  @Override
  public void close() {
    session.close();
  }
}
