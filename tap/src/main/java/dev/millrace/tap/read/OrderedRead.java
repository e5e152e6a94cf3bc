package dev.millrace.tap.read;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.connection.KeepAlive;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a sorted query through one cursor, and keeps its session alive. Not thread-safe. */
public final class OrderedRead implements Tables.Ordered {
  private static final Logger LOG = LoggerFactory.getLogger(OrderedRead.class);
  private static final int ROWS = 5_000;

  private final MongoDatabase database;
  private final ClientSession session;
  private final KeepAlive keepAlive;
  private final Namespace namespace;
  private @Nullable BsonDocument next;

  /** The cursor's id; 0 while no cursor is open. */
  private long cursor;

  public OrderedRead(
      MongoDatabase database,
      ClientSession session,
      KeepAlive keepAlive,
      BsonDocument find,
      Namespace namespace) {
    this.database = database;
    this.session = session;
    this.keepAlive = keepAlive;
    this.namespace = namespace;
    this.next = find.append("batchSize", new BsonInt32(ROWS));
  }

  @Override
  public boolean hasNext() {
    return next != null;
  }

  @Override
  public Iterable<Row> read() {
    BsonDocument command = next;
    if (command == null) {
      return List.of();
    }
    try {
      RawReply reply = RawReply.run(database, session, command);
      keepAlive.used();
      cursor = reply.cursorId;
      next = reply.cursorId == 0 ? null : ReadCommands.more(namespace, reply.cursorId, ROWS);
      return new ReplyRows(reply, ROWS, null, UnaryOperator.identity());
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading " + namespace);
    } catch (IllegalStateException e) {
      throw MongoFailures.closed("reading " + namespace, e);
    }
  }

  @Override
  public void keepAlive() {
    try {
      keepAlive.whenDue();
    } catch (MongoException e) {
      throw MongoFailures.of(e, "keeping the session alive");
    } catch (IllegalStateException e) {
      throw MongoFailures.closed("keeping the session alive", e);
    }
  }

  @Override
  public void close() {
    try (session) {
      if (cursor != 0) {
        RawReply.run(database, session, ReadCommands.killCursor(namespace, cursor));
      }
    } catch (MongoException | IllegalStateException e) {
      LOG.debug("could not close a cursor; it ends with its session", e);
    }
  }
}
