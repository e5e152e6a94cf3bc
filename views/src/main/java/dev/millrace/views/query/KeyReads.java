package dev.millrace.views.query;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.ReplyRows;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.Topology;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * Reads the {@linkplain Input#keys keys} of documents, as they are now or as they were before a
 * change. Not thread-safe.
 */
public final class KeyReads implements AutoCloseable {
  private static final int PAGE_SIZE = 2_000;

  private final MongoClient client;
  private final MongoDatabase database;
  private final ClientSession presentSession;
  private final boolean isSharded;
  private final Aggregations aggregations;

  public KeyReads(MongoClient client, ResolvedViews views) {
    this.database = client.getDatabase(views.database());
    this.client = client;
    this.presentSession = client.startSession(MongoClients.PLAIN_SESSION);
    this.isSharded = views.topology() == Topology.SHARDED;
    this.aggregations = new Aggregations(client, views, new ViewRules().queryLimit());
  }

  /** Whether {@link #past} can succeed. */
  boolean knowsPast() {
    return !isSharded;
  }

  /** Returns those of the documents that match, without reading a collection. */
  List<BsonDocument> matching(BsonArray documents, BsonDocument filter) {
    List<BsonDocument> found = new ArrayList<>();
    aggregations.onDocuments(
        documents, List.of(Bson.of("$match", filter)), it -> found.add(ExactBson.document(it)));
    return found;
  }

  /**
   * Reads the keys of the matching documents as of cluster time {@code after} or later. The
   * iterator fetches them page by page. It may miss a document that changes meanwhile. That is
   * harmless, because the change stream reports that change, which is then handled separately.
   */
  public Iterator<BsonDocument> present(Input input, BsonDocument filter, long after) {
    return new Cursor(presentSession, input, filter, ReadCommands.concern(after, false));
  }

  /**
   * Reads the keys that the matching documents had at exactly the cluster time {@code at}.
   *
   * @throws AffectedRowsUnknownException if MongoDB cannot read at that time. The affected rows are
   *     then unknown, and the whole view must be read.
   */
  List<BsonDocument> past(Input input, BsonDocument filter, long at) {
    // Do not try this on a sharded cluster. A transaction can be visible there before the time of
    // its events, so a read just before an event could already return the new key.
    if (knowsPast()) {
      // Use a new session, because the driver allows only one atClusterTime for each session.
      try (ClientSession session = client.startSession(MongoClients.PLAIN_SESSION)) {
        Cursor cursor = new Cursor(session, input, filter, ReadCommands.concern(at, true));
        if (cursor.reply.atClusterTime == at) {
          List<BsonDocument> documents = new ArrayList<>();
          cursor.forEachRemaining(documents::add);
          return documents;
        }
      } catch (MongoCommandException e) {
        if (!MongoFailures.isNotAtThatTime(e) && !MongoRefusals.isUnsupported(e)) {
          throw e;
        }
      }
    }
    throw new AffectedRowsUnknownException(
        "MongoDB cannot tell the former %s of a document in %s. A replica set keeps that for five minutes. To keep it longer, and on shards, run %s"
            .formatted(input.keys.getFirst(), input.collection, enablingImages(input)));
  }

  /** Returns the mongosh command that enables pre- and post-images for the input's collection. */
  public static String enablingImages(Input input) {
    return "db.runCommand({collMod: %s, changeStreamPreAndPostImages: {enabled: true}})"
        .formatted(Mongosh.quoted(input.collection));
  }

  private RawReply find(
      ClientSession session, Input input, BsonDocument filter, BsonDocument concern) {
    // Project whole top-level fields. A projection of a nested key could hide array elements that
    // lack the key, and those affect a join too.
    BsonDocument projection = new BsonDocument();
    input.keys.forEach(it -> projection.put(it.first(), Bson.ONE));
    return run(
        session,
        new BsonDocument("find", new BsonString(input.collection))
            .append("filter", filter)
            .append("projection", projection)
            .append("batchSize", new BsonInt32(PAGE_SIZE))
            .append("readConcern", concern));
  }

  private RawReply run(ClientSession session, BsonDocument command) {
    return ServerTime.counting(client, () -> RawReply.run(database, session, command));
  }

  private final class Cursor implements Iterator<BsonDocument> {
    private final ClientSession session;
    private final Namespace collection;
    private RawReply reply;
    private ReplyOffsets offsets;

    Cursor(ClientSession session, Input input, BsonDocument filter, BsonDocument concern) {
      this.session = session;
      collection = new Namespace(database.getName(), input.collection);
      reply = find(session, input, filter, concern);
      offsets = new ReplyOffsets(reply);
    }

    @Override
    public boolean hasNext() {
      while (!offsets.hasNext() && reply.cursorId != 0) {
        reply = run(session, ReadCommands.more(collection, reply.cursorId, PAGE_SIZE));
        offsets = new ReplyOffsets(reply);
      }
      return offsets.hasNext();
    }

    @Override
    public BsonDocument next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return ExactBson.document(ReplyRows.row(reply.bytes, offsets.next()).document());
    }
  }

  @Override
  public void close() {
    presentSession.close();
  }
}
