package dev.millrace.source.mongo.stream;

import com.mongodb.MongoException;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.mongo.stream.Backlog.Share;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.bson.BsonTimestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one reply from further ahead in the change stream, on its own thread, to catch up faster.
 * It ignores errors, because the first cursor then reads these events.
 */
final class SecondCursor {
  private static final Logger LOG = LoggerFactory.getLogger(SecondCursor.class);
  private static final Executor OWN_THREAD =
      Executors.newThreadPerTaskExecutor(
          LogContext.inheriting(Thread.ofPlatform().daemon().name("millrace-catch-up")));

  /**
   * The longest wait for the reply. This cursor reads less than the first one, so it is rarely
   * late.
   */
  private static final long MAX_SECONDS_LATE = 5;

  private final Share share;
  private final HandoverSteps handoverSteps;
  private final CursorSession session;
  private final CompletableFuture<Optional<RawReply>> reply;

  /** Starts reading in the background. */
  SecondCursor(CursorSession session, StreamCommands commands, Share share) {
    this.share = share;
    this.handoverSteps = new HandoverSteps(share);
    this.session = session;
    this.reply =
        CompletableFuture.supplyAsync(() -> Optional.of(read(commands)), OWN_THREAD)
            .exceptionally(failure -> {
              LOG.debug("the second cursor failed; the first one reads its events", failure);
              return Optional.empty();
            });
  }

  private RawReply read(StreamCommands commands) {
    From from = new From.Time(new BsonTimestamp(share.from()));
    long cursor = session.open(commands.open(from, false)).cursorId;
    // Read fewer events than the first cursor reads meanwhile, so that both finish together: this
    // one has spent some of the time on opening.
    int maxEvents = Math.ceilDiv(share.events() * 3, 4);
    return session.more(cursor, maxEvents, 1);
  }

  /** Sizes the first cursor's requests up to the start of this one. */
  HandoverSteps handoverSteps() {
    return handoverSteps;
  }

  /** Closes the first cursor in the background, and returns the session of this one. */
  CursorSession replace(CursorSession first) {
    OWN_THREAD.execute(first::close);
    return session;
  }

  CursorSession session() {
    return session;
  }

  /**
   * Waits for this cursor's reply. Returns it only if it begins with this event and the cursor is
   * still open.
   */
  Optional<RawReply> replyFrom(Position event) {
    return reply
        .copy()
        .completeOnTimeout(Optional.empty(), MAX_SECONDS_LATE, TimeUnit.SECONDS)
        .join()
        .filter(it -> it.cursorId != 0 && it.hasDocuments())
        .filter(it -> ChangeDecoder.position(it.bytes, new ReplyOffsets(it).next()).equals(event));
  }

  /**
   * Refreshes the session if the read has ended and a refresh is due; returns false on an error.
   */
  boolean staysAlive() {
    try {
      if (reply.isDone()) {
        session.keepAlive();
      }
      return true;
    } catch (MongoException e) {
      LOG.debug("could not refresh the session of the second cursor", e);
      return false;
    }
  }

  /**
   * Closes the cursor and its session without waiting for a running read: they are closed when it
   * ends. If it has already ended, the calling thread closes them.
   */
  void discard() {
    var _ = reply.thenRun(session::close);
  }
}
