package dev.millrace.source.mongo.snapshot;

import com.mongodb.MongoCommandException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.lookup.SharedIds;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries that read documents for {@link MongoSnapshotSource}, and converts each reply or
 * error of the server to an {@link Outcome}. Several threads may use it at once.
 */
final class SnapshotQueries {
  private static final Set<Integer> GONE =
      Set.of(
          361, // CollectionUUIDMismatch
          175, // QueryPlanKilled: dropped or renamed while it was read
          26); // NamespaceNotFound

  /**
   * MongoDB's error code for equal lower and upper index bounds, as for a range of ids that begins
   * after MaxKey. Such a range is treated as empty.
   */
  private static final int NOTHING_BETWEEN = 51175;

  private final MongoClient client;
  private final DocumentReads reads;
  private final MongoSourceOptions options;
  private final BooleanSupplier isSharded;
  private final SharedIds sharedIds = new SharedIds();

  SnapshotQueries(
      MongoClient client,
      DocumentReads reads,
      MongoSourceOptions options,
      BooleanSupplier isSharded) {
    this.client = client;
    this.reads = reads;
    this.options = options;
    this.isSharded = isSharded;
  }

  /** Looks up documents by their ids, with the filter and projection of {@code subset}. */
  Outcome find(ClientSession session, Wanted wanted, Subset subset, long maxMillis) {
    Namespace namespace = wanted.namespace();
    RawReply reply;
    try {
      boolean oneByOne = wanted.ids().size() > 1 && IdQuery.shouldReadOneByOne(client, namespace);
      reply =
          reads.run(
              namespace.database(),
              session,
              ReadCommands.byIds(wanted, subset, oneByOne, maxMillis));
    } catch (MongoCommandException e) {
      return refusal(namespace, wanted.at(), wanted.exact(), e);
    }
    if (reply.cursorId != 0) {
      reads.close(namespace, session, reply.cursorId);
    }
    ReplyRows rows = rows(namespace, reply, wanted.ids().size() + 1, null);
    // Check at which time the server has read. If the collection did not exist at the
    // requested time, the server reads at the present instead.
    boolean asOf = wanted.exact() && reply.atClusterTime == wanted.at();
    return new Outcome.Rows(
        rows,
        rows.count(),
        null,
        reply.cursorId == 0,
        asOf ? wanted.at() : reply.readAt(),
        reply.bytes.length);
  }

  /**
   * Runs a command that reads a chunk: the next documents of a range of ids.
   *
   * @param greatest whether the command reads only the greatest id, so that nothing can follow it
   */
  Outcome read(ClientSession session, Chunk chunk, BsonDocument command, boolean greatest) {
    return read(session, chunk, command, greatest, List.of());
  }

  /** As the other {@code read}, after a read of the same chunk that has found only shared ids. */
  Outcome read(
      ClientSession session,
      Chunk chunk,
      BsonDocument command,
      boolean greatest,
      List<BsonValue> found) {
    List<BsonValue> shared = new ArrayList<>(found);
    RawReply reply;
    try {
      reply = reads.run(chunk.namespace().database(), session, command);
    } catch (MongoCommandException e) {
      return refusal(chunk.namespace(), chunk.at(), chunk.exact(), e);
    }
    if (chunk.exact() && reply.atClusterTime != chunk.at()) {
      // The collection did not exist at the requested time. The server then returns no error, but
      // reads at another time.
      return new Outcome.Gone(reply.operationTime().getValue());
    }
    ReplyRows rows = rows(chunk.namespace(), reply, ReadCommands.rows(chunk), chunk.span().after());
    if (reply.cursorId != 0) {
      reads.close(chunk.namespace(), session, reply.cursorId);
    }
    if (isSharded.getAsBoolean()) {
      rows.leaveOutRepeats(id -> {
        sharedIds.found(chunk.namespace(), id);
        shared.add(ExactBson.value(id));
      });
    }
    BsonValue after = chunk.span().after();
    if (after != null
        && rows.count() == 0
        && rows.sent() > 0
        && (reply.cursorId != 0 || rows.sent() == ReadCommands.rows(chunk))
        && !greatest) {
      // A read starts at the last document of the previous read, and this reply had room for no
      // other. Read again without that document, or the snapshot would not advance.
      return read(session, chunk, ReadCommands.without(after, command), false, shared);
    }

    // The range of ids has ended only if the reply reached neither the row limit nor the size
    // limit. An open cursor means that it reached the size limit.
    boolean ended = reply.cursorId == 0 && rows.sent() < ReadCommands.rows(chunk);
    return new Outcome.Rows(
        rows,
        rows.count(),
        rows.last(),
        greatest || (ended && !ReadCommands.endsBeforeGreatest(chunk.span())),
        chunk.exact() ? chunk.at() : reply.readAt(),
        reply.bytes.length,
        shared);
  }

  private ReplyRows rows(
      Namespace namespace, RawReply reply, int maxRows, @Nullable BsonValue after) {
    PrivateFieldRewriter privateFields = options.newRewriter();
    return new ReplyRows(
        reply,
        maxRows,
        after,
        privateFields == null
            ? UnaryOperator.identity()
            : document -> privateFields.document(namespace, document));
  }

  private Outcome refusal(
      Namespace namespace, long at, boolean exact, MongoCommandException refused) {
    MongoCommandException e = options.redacted(refused, namespace);
    int code = e.getErrorCode();
    if (MongoFailures.isNotAtThatTime(e)) {
      return new Outcome.NotAtThatTime();
    }
    if (GONE.contains(code)) {
      return new Outcome.Gone(replyTime(e, at));
    }
    if (code == NOTHING_BETWEEN) {
      long readAt = exact ? at : replyTime(e, at);
      return new Outcome.Rows(List.of(), 0, null, true, readAt, 0);
    }
    if (code == MongoFailures.UNAUTHORIZED) {
      return new Outcome.Refused(
          "the MongoDB user may not read this collection (code 13): grant the role `read` on database %s, or the action `find`"
              .formatted(namespace.database()));
    }
    if (MongoFailures.isTransient(e)) {
      throw e;
    }
    return new Outcome.Refused(MongoFailures.of(e, "reading " + namespace).failure().message());
  }

  private static long replyTime(MongoCommandException e, long at) {
    BsonTimestamp replyTime = e.getResponse().getTimestamp("operationTime", new BsonTimestamp(0));
    return ClusterTime.later(replyTime.getValue(), at);
  }
}
