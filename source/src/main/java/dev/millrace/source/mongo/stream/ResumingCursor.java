package dev.millrace.source.mongo.stream;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Batch;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.RemovedShards;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.mongo.protocol.UnsupportedQueryException;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one change stream with raw {@code aggregate} and {@code getMore} commands. The driver's
 * iterator is unsuitable: it resumes silently after some errors, and returns nothing for ever after
 * a filtered dropDatabase.
 *
 * <p>This class reopens the stream itself in these cases:
 *
 * <ul>
 *   <li>After an invalidate, or when a shard was added.
 *   <li>For an event over 16 MB, which it reads <em>slim</em>: the server removes its pre-image
 *       and, if necessary, other large parts.
 *   <li>If the server does not find the resume token, for example because it now splits that event
 *       differently. The stream then opens at the token's cluster time.
 *   <li>To ask for post-images, when the {@link ImageWatch} finds some.
 * </ul>
 *
 * <p>It throws all other errors, and the engine opens a new source.
 */
final class ResumingCursor {
  private static final Logger LOG = LoggerFactory.getLogger(ResumingCursor.class);

  /**
   * The maximum numbers of events in a cursor's first replies, unless a batch size is configured.
   * They are small, so that delivery of a backlog need not wait for a full reply of 16 MB.
   */
  private static final List<Integer> FIRST_BATCHES = List.of(10, 1_000, 4_000);

  /** A reply of this size may have met the server's limit, and is worth its request anyway. */
  private static final int LARGE_REPLY_BYTES = 1 << 20;

  /** Cluster times count whole seconds, so a difference of one is no sign of a backlog. */
  private static final int BACKLOG_SECONDS = 2;

  private final MongoClient client;
  private final StreamCursors cursors;
  private final DocumentLookup lookup;
  private final MongoSourceOptions options;
  private final ServerFacts facts;
  private final ChangeDecoder decoder;
  private final String databaseName;
  private final StreamCommands commands;
  private final ImageWatch images;
  private final ForeignTokens foreignTokens;

  /** Detects a stream that is silent because MongoDB cannot report changes. */
  private final StreamWatch watch;

  private final int batchSize;

  /** Null if the stream is read from the primary. */
  private final @Nullable SecondaryStream secondary;

  /**
   * Events up to this position were already delivered, and are skipped. MongoDB sends them again if
   * the stream was opened at a cluster time instead of a resume token, or if it now splits a large
   * event into more fragments than before. Null once the stream has passed this position.
   */
  private @Nullable Position skipThrough;

  /** The token with which the cursor was opened; null if it was opened without one. */
  private @Nullable Position resumedAfter;

  private From openedFrom = new From.Opening();
  private Stream stream;
  private PollEnd lastPollEnd = PollEnd.QUIET;
  private final ReplySizes replySizes = new ReplySizes();

  /** The fraction of its full size that a reply may have; below 1 while memory is short. */
  private DoubleSupplier memoryFraction = () -> 1;

  /**
   * If the last event belongs to a transaction of which more events may follow, its cluster time;
   * otherwise {@link ClusterTime#NONE}.
   */
  private long openTransactionTime = ClusterTime.NONE;

  /** The state of the cursor, with the position from which reading continues. */
  private sealed interface Stream {
    Position at();

    /** A cursor is open, and has returned {@code answers} replies. */
    record Open(long cursor, Position at, boolean slim, long answers) implements Stream {
      /**
       * Whether no {@code getMore} has been answered yet. If the start position is no longer in the
       * oplog, MongoDB reports that at the first {@code getMore}, not when it opens the cursor.
       */
      boolean fresh() {
        return answers == 0;
      }
    }

    /** No cursor: the next poll opens one. */
    record ToOpen(Position at, boolean slim) implements Stream {}
  }

  /**
   * What the cursor reads and decodes with.
   *
   * @param secondary null if the stream is read from the primary
   */
  record Readers(
      String databaseName,
      StreamCursors cursors,
      StreamCommands commands,
      ChangeDecoder decoder,
      DocumentLookup lookup,
      ImageWatch images,
      @Nullable SecondaryStream secondary) {}

  /**
   * Opens the cursor.
   *
   * @param skipThrough events up to this position are skipped; null skips none
   */
  ResumingCursor(
      MongoSource.Context context, Readers readers, From from, @Nullable Position skipThrough) {
    this.client = context.client();
    this.options = context.options();
    this.facts = context.facts();
    this.watch = context.watch();
    this.batchSize = options.batchSize();
    this.databaseName = readers.databaseName();
    this.cursors = readers.cursors();
    this.commands = readers.commands();
    this.decoder = readers.decoder();
    this.lookup = readers.lookup();
    this.images = readers.images();
    this.secondary = readers.secondary();
    this.stream = open(secondary == null ? from : secondary.start(from, facts), false);
    this.skipThrough = skipThrough != null ? skipThrough : resumedAfter;
    this.foreignTokens =
        new ForeignTokens(options.scope(), Objects.requireNonNullElse(skipThrough, stream.at()));
  }

  /** The position from which reading continues. */
  Position at() {
    return stream.at();
  }

  void limitMemory(DoubleSupplier fraction) {
    memoryFraction = fraction;
  }

  private Stream.Open open(From from, boolean slim) {
    RawReply reply = openCursor(from, slim);
    openedFrom = from;
    resumedAfter = from instanceof From.After after ? after.position() : null;
    Position at = from instanceof From.After after ? after.position() : reply.position();
    if (facts.isSharded()) {
      try {
        RemovedShards.requireNoneAfter(
            from instanceof From.Time(BsonTimestamp time) ? time.getValue() : at.clusterTime(),
            client);
      } catch (RuntimeException e) {
        cursors.close();
        throw e;
      }
    }
    return new Stream.Open(reply.cursorId, at, slim, 0);
  }

  private RawReply openCursor(From from, boolean slim) {
    try {
      return cursors.open(from, slim);
    } catch (UnsupportedQueryException e) {
      throw Failure.fatal("MR-CONFIG", String.valueOf(e.getMessage()), e);
    } catch (MongoCommandException e) {
      // Retry without the stage that splits large events. That cannot cure an authorization error,
      // because the stage needs no privilege of its own.
      if (MongoRefusals.isRefusal(e)
          && e.getCode() != MongoFailures.UNAUTHORIZED
          && commands.stopSplitting()) {
        RawReply reply = openCursor(from, slim);
        MongoRefusals.of(e, "$changeStreamSplitLargeEvent")
            .doWithout("a change of more than 16 MB arrives without its pre-image");
        return reply;
      }
      if (MongoRefusals.isUnsupported(e)) {
        Failure failure =
            MongoFailures.of(options.redacted(e), "opening the change stream").failure();
        throw Failure.fatal(
            failure.code(),
            failure.message()
                + ". To read all documents at an interval instead, add --scan, or set `source.scan: always`",
            options.redacted(e));
      }
      throw explained(e, from);
    }
  }

  /** Returns the error to throw: {@code e}, or a clearer one if the secondary is its cause. */
  private RuntimeException explained(MongoCommandException e, From from) {
    return secondary == null ? e : secondary.explained(e, databaseName, commands, from);
  }

  /** Makes the next poll reopen the stream with {@code fullDocument: "whenAvailable"}. */
  void reopenWithImages() {
    commands.preferImages();
    cursors.kill();
    stream = new Stream.ToOpen(stream.at(), false);
  }

  PollEnd lastPollEnd() {
    return lastPollEnd;
  }

  Batch next(long waitMillis) {
    lastPollEnd = PollEnd.UNFINISHED;
    try {
      return switch (stream) {
        case Stream.ToOpen closed -> {
          stream = open(new From.After(closed.at()), closed.slim());
          yield new EmptyBatch(reported(closed.at()), ClusterTime.NONE, facts.now());
        }
        case Stream.Open open ->
            images.findsImagesAtStart() ? readAgainWithImages() : read(open, waitMillis);
      };
    } catch (MongoCommandException e) {
      throw MongoFailures.ofStream(options.redacted(e), "reading the change stream");
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading the change stream");
    } catch (IllegalStateException closed) {
      throw MongoFailures.closed("reading the change stream", closed);
    }
  }

  private Batch read(Stream.Open open, long waitMillis) {
    double fraction = memoryFraction.getAsDouble();
    int limit = nextBatchSize(open, fraction);
    RawReply reply;
    try {
      reply = more(open, limit, fraction < 1, Math.min(waitMillis, longestWaitMillis()));
    } catch (MongoCommandException e) {
      return recoverOrThrow(open, e);
    }
    if (images.findsImagesIn(reply)) {
      return readAgainWithImages();
    }
    Position at = reply.position();
    BsonTimestamp sourceTime =
        secondary == null ? reply.newestTime() : secondary.sourceTime(reply, at);
    noteEvents(reply, at);
    boolean hasPassedLargeEvent = open.slim() && hasSlimmedEvent(reply);
    if (reply.cursorId == 0) {
      LOG.info(
          "MongoDB closed the change stream because a database was dropped; opening it again after that change");
      Position last =
          reply.hasDocuments() ? ChangeDecoder.position(reply.bytes, lastOffset(reply)) : at;
      stream = new Stream.ToOpen(last, open.slim() && !hasPassedLargeEvent);
    } else if (hasPassedLargeEvent) {
      cursors.kill();
      stream = new Stream.ToOpen(at, false);
    } else {
      stream = new Stream.Open(reply.cursorId, at, open.slim(), open.answers() + 1);
    }
    lastPollEnd = endOf(reply, limit);
    if (!reply.hasDocuments()) {
      watch.quiet(at, client);
      return new EmptyBatch(reported(at), frontier(at, reply.cursorId != 0), sourceTime);
    }
    Position through = stream.at();
    lookup.wasRead(reply);
    ReplyEvents events =
        new ReplyEvents(reply, reported(through), decoder, skipThrough, sourceTime);
    if (skipThrough != null
        && !ChangeDecoder.isAtOrBefore(reply.bytes, lastOffset(reply), skipThrough)) {
      skipThrough = null;
    }
    return events;
  }

  /** Reopens the stream after the last reply that was passed on. */
  private Batch readAgainWithImages() {
    reopenWithImages();
    return next(0);
  }

  private RawReply more(Stream.Open open, int limit, boolean isMemoryShort, long waitMillis) {
    if (!isMemoryShort) {
      return cursors.more(open.cursor(), limit, waitMillis);
    }
    cursors.postponeSecond();
    RawReply reply = cursors.more(open.cursor(), limit, waitMillis);
    replySizes.wasRead(reply);
    return reply;
  }

  /** MongoDB does not report whether more events wait, so this looks for the signs of it. */
  private PollEnd endOf(RawReply reply, int limit) {
    long time = stream.at().clusterTime();
    boolean isInsideTransaction =
        !facts.isSharded() && !ClusterTime.isAfter(time, openTransactionTime);
    if (isInsideTransaction || stream instanceof Stream.ToOpen || cursors.isReadingAhead()) {
      return PollEnd.UNFINISHED;
    }
    if (!reply.hasDocuments()) {
      return PollEnd.QUIET;
    }
    boolean hasBacklog =
        reply.bytes.length >= LARGE_REPLY_BYTES
            || (limit > 0 && ReplyOffsets.count(reply) >= limit)
            || ClusterTime.seconds(reply.newestTime().getValue()) - ClusterTime.seconds(time)
                >= BACKLOG_SECONDS;
    return hasBacklog ? PollEnd.UNFINISHED : PollEnd.CAUGHT_UP;
  }

  /** The most events that the next reply may have; 0 for no limit. */
  private int nextBatchSize(Stream.Open open, double fraction) {
    if (fraction < 1) {
      int eventsThatFit = replySizes.next(fraction);
      return batchSize == 0 ? eventsThatFit : Math.min(eventsThatFit, batchSize);
    }
    return batchSize == 0 && open.answers() < FIRST_BATCHES.size()
        ? FIRST_BATCHES.get((int) open.answers())
        : batchSize;
  }

  /**
   * Returns the resume position for a batch that ends at this token. It has no key of a foreign
   * document, and does not move back while MongoDB repeats events that were already delivered.
   */
  private Position reported(Position at) {
    Position position = foreignTokens.positionFor(at);
    return skipThrough == null ? position : position.orLater(skipThrough);
  }

  /**
   * Limits how long a poll waits for events. On a replica set, it is 1 ms after an event of a
   * transaction. The pipeline holds those events back until a later event or an empty reply shows
   * that the transaction has ended. A longer wait would delay that empty reply.
   */
  private long longestWaitMillis() {
    return openTransactionTime == ClusterTime.NONE || facts.isSharded() ? Long.MAX_VALUE : 1;
  }

  private void noteEvents(RawReply reply, Position at) {
    if (reply.hasDocuments()) {
      EventFields last = new EventFields(reply.bytes, lastOffset(reply));
      foreignTokens.read(reply, last);
      openTransactionTime = last.inTransaction ? last.token().clusterTime() : ClusterTime.NONE;
    } else if (ClusterTime.isAfter(frontier(at, reply.cursorId != 0), openTransactionTime)) {
      openTransactionTime = ClusterTime.NONE;
    }
  }

  /**
   * Returns, for a reply without events, the cluster time before which all events have arrived. For
   * a position with time t, that is normally t, because more events of t may follow.
   *
   * <p>It is t + 1 if the cursor is still open and the reply has the resume token of an event,
   * rather than a high-water token, which names only a time. Such a reply shows that all events of
   * t have arrived (measured on MongoDB 6.0.5), with two exceptions. On a sharded cluster, events
   * may be waiting for other shards. And a secondary that has not yet replicated t may merely
   * repeat the token with which the cursor was opened.
   */
  private long frontier(Position at, boolean isCursorOpen) {
    long time = at.clusterTime();
    boolean repeatsStartToken = secondary != null && at.equals(resumedAfter);
    return isCursorOpen && !at.isHighWater() && !facts.isSharded() && !repeatsStartToken
        ? time + 1
        : time;
  }

  private Batch recoverOrThrow(Stream.Open open, MongoCommandException e) {
    int code = e.getErrorCode();
    if (code == MongoFailures.SHARD_ADDED) {
      LOG.info("a shard was added to the cluster; opening the change stream again");
      stream = new Stream.ToOpen(open.at(), open.slim());
      return new EmptyBatch(reported(open.at()), ClusterTime.NONE, facts.now());
    }
    if (code == MongoFailures.BSON_OBJECT_TOO_LARGE && !open.slim()) {
      LOG.info(
          "a change after position {} is larger than 16 MB; reading it without its pre-image and post-image",
          open.at().withoutDocumentKey());
      stream = new Stream.ToOpen(open.at(), true);
      return new EmptyBatch(reported(open.at()), ClusterTime.NONE, facts.now());
    }
    if (code == MongoFailures.BSON_OBJECT_TOO_LARGE) {
      throw Failure.fatal(
          "MR-EVENT-TOO-LARGE",
          "the change after position "
              + open.at().withoutDocumentKey()
              + " is larger than 16 MB even without its pre-image and post-image, so MongoDB cannot"
              + " send it",
          e);
    }
    if (code == MongoFailures.CHANGE_STREAM_FATAL && open.at().equals(resumedAfter)) {
      LOG.info(
          "MongoDB does not find the resume token in this change stream; opening it at the cluster time of the token");
      skipThrough = reported(open.at());
      stream = open(new From.Time(new BsonTimestamp(open.at().clusterTime())), open.slim());
      return new EmptyBatch(reported(open.at()), ClusterTime.NONE, facts.now());
    }
    // MongoDB has removed oplog entries that the cursor had not read. Report a transient error,
    // because only a restart shows whether the stored resume position is lost too.
    if (code == MongoFailures.HISTORY_LOST && !open.fresh()) {
      throw Failure.transientFailure(
          "MR-SOURCE-CURSOR-LOST",
          "MongoDB removed oplog entries that the open cursor had not read yet; trying the stored resume position",
          e);
    }
    throw explained(e, openedFrom);
  }

  private static int lastOffset(RawReply reply) {
    int last = 0;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      last = at.next();
    }
    return last;
  }

  private static boolean hasSlimmedEvent(RawReply reply) {
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      if (new EventFields(reply.bytes, at.next()).slimmed) {
        return true;
      }
    }
    return false;
  }
}
