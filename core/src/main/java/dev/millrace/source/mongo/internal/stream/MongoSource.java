package dev.millrace.source.mongo.internal.stream;

import com.mongodb.ConnectionString;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import dev.millrace.source.mongo.internal.connection.RemovedShards;
import dev.millrace.source.mongo.internal.connection.ServerFacts;
import dev.millrace.source.mongo.internal.lookup.CollectionLookahead;
import dev.millrace.source.mongo.internal.lookup.CollectionReader;
import dev.millrace.source.mongo.internal.lookup.DocumentLookup;
import dev.millrace.source.mongo.internal.lookup.PositionCollections;
import dev.millrace.source.mongo.internal.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.internal.protocol.EventFields;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReplyOffsets;
import dev.millrace.source.mongo.internal.protocol.StreamCommands;
import dev.millrace.source.mongo.internal.protocol.StreamCommands.From;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One change stream, read with raw {@code aggregate} and {@code getMore} commands in an explicit
 * session. Not with the driver's iterator: that one resumes from some errors silently, throws on
 * others, and after a dropDatabase that a filter hides it returns nothing for ever.
 *
 * <p>Three things it does by itself, because no position could get past them otherwise: it opens
 * again after an invalidate; it reads an event that exceeds 16 MB with a slimmed pipeline; and it
 * opens by cluster time where the server does not find the token to resume after. A server that
 * splits such an event finds the token only while it splits the event the same way, which depends
 * on the images asked for, and on the document as it is by then. Every other failure is thrown;
 * recovery is a new source at the stored position.
 */
public final class MongoSource implements Source {
  private static final Logger LOG = LoggerFactory.getLogger(MongoSource.class);

  /**
   * The events of a cursor's first replies. A stream that was behind has something to deliver at
   * once, and enough to do while the server fills 16 MB.
   */
  private static final List<Integer> FIRST_BATCHES = List.of(10, 1_000, 4_000);

  private final MongoClient client;
  private final MongoClient ofCursor;
  private final StreamCursors cursors;
  private final ChangeDecoder decoder;
  private final DocumentLookup lookup;

  /** Both are null unless the source is a sharded cluster. */
  private final @Nullable CollectionLookahead future;

  private final @Nullable ShardTransactions transactions;

  private final MongoSourceOptions options;
  private final ServerFacts facts;
  private final StreamWatch watch;
  private final String fingerprint;
  private final int batchSize;
  private final Position opened;

  /**
   * Events at or before it were delivered already. They come again where the stream was opened by
   * time; and where a large event is split into more parts than before, the new ones come. Null
   * once the stream is past it.
   */
  private @Nullable Position skipThrough;

  /**
   * The token that the open cursor resumes after; null where it was opened by time or by nothing.
   */
  private @Nullable Position resumedAfter;

  private Stream stream;

  /** Why the stream has ended; thrown when no batch is held back any more. */
  private @Nullable MillraceException failure;

  /**
   * The time of the transaction that the last event belongs to, until the stream is known to be
   * past it; {@link ClusterTime#NONE} where there is none.
   */
  private long insideTransaction = ClusterTime.NONE;

  /** The stream's condition; the position in it is where reading goes on. */
  private sealed interface Stream {
    Position at();

    /** A cursor is open, and has answered so often. */
    record Open(long cursor, Position at, boolean slim, long answers) implements Stream {
      /** Old history shows with the first answer. */
      boolean fresh() {
        return answers == 0;
      }
    }

    /** No cursor: the next poll opens one. */
    record ToOpen(Position at, boolean slim) implements Stream {}
  }

  /**
   * Opens.
   *
   * @param skipThrough drop events up to here, which opening by time brings again; null drops none
   * @throws MongoException as the server answers
   */
  public MongoSource(Context context, From from, @Nullable Position skipThrough) {
    this.client = context.client;
    this.facts = context.facts;
    this.watch = context.watch;
    this.ofCursor = context.ofCursor;
    Scope scope = context.options.scope();
    this.options = context.options;
    this.fingerprint = context.options.fingerprint();
    this.batchSize = context.options.batchSize();
    MongoDatabase database =
        ofCursor.getDatabase(scope.database() == null ? "admin" : scope.database());
    this.future = facts.isSharded() ? new CollectionLookahead(client, options.uri()) : null;
    this.transactions = facts.isSharded() ? new ShardTransactions() : null;
    this.lookup = new DocumentLookup(new CollectionReader(client, options, future), options);
    MongoSourceOptions ofServer =
        DocumentLookup.replacesThatOfServer(client, options) ? options.withoutLookup() : options;
    StreamCommands commands = new StreamCommands(ofServer, facts.splitsLargeEvents());
    this.decoder =
        new ChangeDecoder(
            scope,
            context.options.operations(),
            context.options.fullDocument(),
            new CollectionChanges(client, future),
            lookup,
            new PositionCollections(client, scope, context.options.subset().isAll()),
            PrivateFieldRewriter.of(context.options),
            context.options.rules());
    this.cursors =
        new StreamCursors(
            new CursorSession(ofCursor, database, context.session, facts.sessionTimeout()),
            commands,
            allowsSecondCursor(ofServer, facts) ? new Backlog() : StreamCursors.Planner.ONE_CURSOR);
    Stream.Open open = open(from, false);
    this.stream = open;
    this.skipThrough = skipThrough != null ? skipThrough : resumedAfter;
    // Opened by time or by nothing, the server's own first token is the only position there is; one
    // to skip through lies at or behind it.
    this.opened = skipThrough != null ? skipThrough : open.at();
  }

  /**
   * What a stream is opened with.
   *
   * @param ofCursor the client that the session belongs to; it may be the other one
   */
  public record Context(
      MongoClient client,
      MongoClient ofCursor,
      ClientSession session,
      ServerFacts facts,
      MongoSourceOptions options,
      StreamWatch watch) {
    public Context remembering(String deployment) {
      return new Context(client, ofCursor, session, facts.remembering(deployment), options, watch);
    }
  }

  /**
   * Not behind mongos, where each new cursor is one on every shard. Not if the server looks up the
   * documents of updates: a later event could get an older document than an earlier one. Not if the
   * URI leaves no connection for it, beside those of the first cursor and of lookups.
   */
  private static boolean allowsSecondCursor(MongoSourceOptions options, ServerFacts facts) {
    Integer connections = new ConnectionString(options.uri()).getMaxConnectionPoolSize();
    return !facts.isSharded()
        && options.fullDocument() != FullDocument.LOOKUP
        && (connections == null || connections == 0 || connections > 2)
        && options.batchSize() == 0;
  }

  private Stream.Open open(From from, boolean slim) {
    RawReply reply = cursors.open(from, slim);
    resumedAfter = from instanceof From.After after ? after.position() : null;
    Position at = from instanceof From.After after ? after.position() : reply.position();
    if (facts.isSharded()) {
      RemovedShards.requireNoneAfter(
          from instanceof From.Time(BsonTimestamp time) ? time.getValue() : at.clusterTime(),
          client);
    }
    return new Stream.Open(reply.cursorId, at, slim, 0);
  }

  @Override
  public Position opened() {
    return opened;
  }

  @Override
  public String deployment() {
    return facts.deployment();
  }

  @Override
  public String scope() {
    return fingerprint;
  }

  @Override
  public Batch poll(long waitMillis) {
    return transactions == null ? next(waitMillis) : nextWhole(transactions, waitMillis);
  }

  private Batch nextWhole(ShardTransactions held, long waitMillis) {
    if (failure == null && !held.isReady()) {
      try {
        Batch read = next(waitMillis);
        held.add(read, stream.at().clusterTime());
        if (!held.isReady()) {
          return new Nothing(null, ClusterTime.NONE, read.sourceTime());
        }
      } catch (MillraceException e) {
        if (e.failure() instanceof Failure.Transient) {
          throw e;
        }
        // A person may skip the change that stops the pipeline, so all earlier ones come first.
        failure = e;
      }
    }
    if (failure != null && held.isEmpty()) {
      throw failure;
    }
    return held.take();
  }

  private Batch next(long waitMillis) {
    try {
      return switch (stream) {
        case Stream.ToOpen closed -> {
          stream = open(new From.After(closed.at()), closed.slim());
          yield new Nothing(closed.at(), ClusterTime.NONE, facts.now());
        }
        case Stream.Open open -> read(open, waitMillis);
      };
    } catch (MongoCommandException e) {
      throw MongoFailures.ofStream(options.shown(e), "reading the change stream");
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the change stream");
    } catch (IllegalStateException closed) {
      throw MongoFailures.closed("reading the change stream", closed);
    }
  }

  private Batch read(Stream.Open open, long waitMillis) {
    RawReply reply;
    try {
      reply =
          cursors.more(open.cursor(), nextBatchSize(open), Math.min(waitMillis, patienceMillis()));
    } catch (MongoCommandException e) {
      return afterRefusal(open, e);
    }
    Position at = reply.position();
    noteTransaction(reply, at);
    boolean pastTheLargeOne = open.slim() && slimmedIn(reply);
    if (reply.cursorId == 0) {
      LOG.info(
          "MongoDB closed the change stream because a database was dropped; opening it again after that change");
      Position last =
          reply.hasDocuments() ? ChangeDecoder.position(reply.bytes, lastOffset(reply)) : at;
      stream = new Stream.ToOpen(last, open.slim() && !pastTheLargeOne);
    } else if (pastTheLargeOne) {
      cursors.kill(reply.cursorId);
      stream = new Stream.ToOpen(at, false);
    } else {
      stream = new Stream.Open(reply.cursorId, at, open.slim(), open.answers() + 1);
    }
    if (!reply.hasDocuments()) {
      watch.quiet(at, client);
      return new Nothing(orSkipped(at), frontier(at, reply.cursorId != 0), reply.operationTime());
    }
    Position through = stream.at();
    lookup.wasRead(reply);
    ReplyEvents events = new ReplyEvents(reply, orSkipped(through), decoder, skipThrough);
    if (skipThrough != null
        && !ChangeDecoder.isThrough(reply.bytes, lastOffset(reply), skipThrough)) {
      skipThrough = null;
    }
    return events;
  }

  private int nextBatchSize(Stream.Open open) {
    return batchSize == 0 && open.answers() < FIRST_BATCHES.size()
        ? FIRST_BATCHES.get((int) open.answers())
        : batchSize;
  }

  /** Opened by time, a stream begins before what was delivered already. */
  private Position orSkipped(Position at) {
    Position skipped = skipThrough;
    return skipped != null && skipped.compareTo(at) > 0 ? skipped : at;
  }

  /**
   * Who wants transactions whole waits for the answer that says that one is over, and that is the
   * next one without events: it is not to wait for news.
   */
  private long patienceMillis() {
    return insideTransaction == ClusterTime.NONE || facts.isSharded() ? Long.MAX_VALUE : 1;
  }

  private void noteTransaction(RawReply reply, Position at) {
    if (reply.hasDocuments()) {
      EventFields last = new EventFields(reply.bytes, lastOffset(reply));
      insideTransaction = last.inTransaction ? last.token().clusterTime() : ClusterTime.NONE;
    } else if (ClusterTime.isAfter(frontier(at, reply.cursorId != 0), insideTransaction)) {
      insideTransaction = ClusterTime.NONE;
    }
  }

  /**
   * A high-water token of time t is exclusive: t itself may still come. An answer without events
   * that carries an event's token of time t says that all of t is out. (Not the answer to {@code
   * aggregate}, which is empty by request, and not one that closes the cursor; measured on 6.0.5.)
   * Not on a sharded cluster: an event of t may wait there until the other shards have passed it.
   *
   * @param waited whether the server had nothing more to give and the cursor stays open
   */
  private long frontier(Position at, boolean waited) {
    long time = at.clusterTime();
    return waited && !at.isHighWater() && !facts.isSharded() ? time + 1 : time;
  }

  private Batch afterRefusal(Stream.Open open, MongoCommandException e) {
    int code = e.getErrorCode();
    if (code == MongoFailures.SHARD_ADDED) {
      LOG.info("a shard was added to the cluster; opening the change stream again");
      stream = new Stream.ToOpen(open.at(), open.slim());
      return new Nothing(orSkipped(open.at()), ClusterTime.NONE, facts.now());
    }
    if (code == MongoFailures.BSON_OBJECT_TOO_LARGE && !open.slim()) {
      LOG.info(
          "a change after position {} is larger than 16 MB; reading it without its pre-image and post-image",
          open.at());
      stream = new Stream.ToOpen(open.at(), true);
      return new Nothing(open.at(), ClusterTime.NONE, facts.now());
    }
    if (code == MongoFailures.BSON_OBJECT_TOO_LARGE) {
      throw Failure.fatal(
          "MR-EVENT-TOO-LARGE",
          "the change after position "
              + open.at()
              + " is larger than 16 MB even without its pre-image and post-image, so MongoDB cannot"
              + " send it",
          e);
    }
    if (code == MongoFailures.CHANGE_STREAM_FATAL && open.at().equals(resumedAfter)) {
      LOG.info(
          "MongoDB does not find the resume token in this change stream; opening it at the cluster time of the token");
      skipThrough = open.at();
      stream = open(new From.Time(new BsonTimestamp(open.at().clusterTime())), open.slim());
      return new Nothing(open.at(), ClusterTime.NONE, facts.now());
    }
    // An open cursor overtaken by the end of the oplog is gone, but what is stored may still be
    // there; opening at the stored position decides.
    if (code == MongoFailures.HISTORY_LOST && !open.fresh()) {
      throw Failure.transientFailure(
          "MR-SOURCE-CURSOR-LOST",
          "MongoDB removed oplog entries that the open cursor had not read yet; trying the stored resume position",
          e);
    }
    throw e;
  }

  private static int lastOffset(RawReply reply) {
    int last = 0;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      last = at.next();
    }
    return last;
  }

  private static boolean slimmedIn(RawReply reply) {
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      if (new EventFields(reply.bytes, at.next()).slimmed) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void keepAlive() {
    try {
      cursors.keepAlive();
    } catch (MongoException e) {
      throw MongoFailures.of(e, "keeping the session alive");
    }
  }

  /** Closes the clients too: they are this source's own. */
  @Override
  public void close() {
    try (client;
        ofCursor;
        future) {
      cursors.close();
    }
  }

  private record Nothing(@Nullable Position through, long frontier, BsonTimestamp sourceTime)
      implements Batch {
    @Override
    public Iterator<Change.Streamed> changes() {
      return Collections.emptyIterator();
    }

    @Override
    public long bytes() {
      return 64;
    }
  }
}
