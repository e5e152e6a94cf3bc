package dev.millrace.source.mongo.stream;

import dev.millrace.model.Position;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.mongo.stream.Backlog.Share;
import org.jspecify.annotations.Nullable;

/**
 * Manages the cursor of a change stream. It adds a {@link SecondCursor} while the stream is far
 * behind and the target keeps up. This helps because MongoDB produces the events of a cursor on one
 * core, and pauses while it sends them.
 *
 * <p>When the first cursor reaches exactly the event with which the second one began, the second
 * replaces it. So the replies follow each other as if from one cursor. If the second cursor begins
 * with another event or fails, the first one continues.
 */
public final class StreamCursors implements AutoCloseable {
  /**
   * If this many bytes are read without waiting for the target, the target is fast enough for a
   * second cursor. The amount exceeds the default size of the event queue plus one reply, so
   * buffers cannot have absorbed it all: the target must have taken events meanwhile.
   */
  private static final long BYTES_THAT_SHOW_A_FAST_TARGET = 64 << 20;

  private final StreamCommands commands;
  private final Planner planner;

  private volatile CursorSession session;
  private volatile @Nullable SecondCursor second;

  /**
   * Whether the cursor was opened to get past an event over 16 MB. It is closed as soon as it has
   * passed that event, so it gets no second cursor.
   */
  private boolean isSlim;

  /** The bytes to read without waiting for the target, before a second cursor may start. */
  private long bytesToReadAlone;

  /**
   * Where a second cursor should start, as estimated from the last reply; null if none is needed.
   */
  private @Nullable Share planned;

  /**
   * The first reply of the second cursor, which {@code more} must still return after that cursor
   * has replaced the first one (the <em>handover</em>). Null if there is none.
   */
  private @Nullable RawReply pendingReply;

  /** Decides after each reply whether to start a second cursor. */
  @FunctionalInterface
  public interface Planner {
    Planner ONE_CURSOR = reply -> null;

    /** Where a second cursor is to begin; null if one cursor is enough. */
    @Nullable Share after(RawReply reply);
  }

  public StreamCursors(CursorSession session, StreamCommands commands, Planner planner) {
    this.planner = planner;
    this.session = session;
    this.commands = commands;
  }

  /**
   * Opens the first cursor, and discards any second one.
   *
   * @param slim whether the server must remove large parts, such as the pre-image, from an event
   *     that exceeds 16 MB
   */
  public RawReply open(From from, boolean slim) {
    discardSecond();
    planned = null;
    pendingReply = null;
    isSlim = slim;
    return session.open(commands.open(from, slim));
  }

  /**
   * Returns the next reply. After a handover it has another cursor id, which the caller must use
   * next.
   *
   * @param batchSize the maximum number of events; 0 for no limit
   */
  public RawReply more(long cursor, int batchSize, long waitMillis) {
    RawReply reply = pendingReply;
    pendingReply = null;
    if (reply == null) {
      if (planned != null && second == null && bytesToReadAlone <= 0) {
        second = new SecondCursor(session.another(), commands, planned);
      }
      SecondCursor ahead = second;
      reply =
          ahead == null
              ? session.more(cursor, batchSize, waitMillis)
              : stepTowards(ahead, cursor, waitMillis);
    }
    bytesToReadAlone -= reply.bytes.length;
    planned = isSlim ? null : planner.after(reply);
    return reply;
  }

  /**
   * Reads the next reply of the first cursor, and tries the handover if that reply reaches the
   * start time of the second cursor, {@code ahead}.
   */
  private RawReply stepTowards(SecondCursor ahead, long cursor, long waitMillis) {
    HandoverSteps handoverSteps = ahead.handoverSteps();
    RawReply reply = session.more(cursor, handoverSteps.step(), waitMillis);
    if (!reply.hasDocuments() || reply.cursorId == 0) {
      discardSecond();
      return reply;
    }
    int previousOffset = 0;
    for (ReplyOffsets events = new ReplyOffsets(reply); events.hasNext(); ) {
      int at = events.next();
      EventFields event = new EventFields(reply.bytes, at);
      if (handoverSteps.advanceTo(event.clusterTime())) {
        return handOver(ahead, event.token(), reply, previousOffset);
      }
      previousOffset = at;
    }
    if (handoverSteps.shouldGiveUp()) {
      discardSecond();
    }
    return reply;
  }

  /**
   * Switches to the second cursor if its reply begins with {@code handoverEvent}; otherwise
   * discards that cursor.
   *
   * @param handoverEvent the first event of {@code reply} at or after the second cursor's start
   *     time
   * @param previousOffset the byte offset in {@code reply} of the event before {@code
   *     handoverEvent}; 0 if there is none
   */
  private RawReply handOver(
      SecondCursor ahead, Position handoverEvent, RawReply reply, int previousOffset) {
    RawReply secondReply = ahead.replyFrom(handoverEvent).orElse(null);
    if (secondReply == null) {
      discardSecond();
      return reply;
    }
    session = ahead.replace(session);
    second = null;
    if (previousOffset == 0) {
      return secondReply;
    }
    // Cut the first cursor's reply off where the second's begins, so that no event comes twice.
    pendingReply = secondReply;
    reply.endWith(previousOffset, secondReply.cursorId);
    return reply;
  }

  /** Whether a second cursor has events that {@link #more} has not returned yet. */
  boolean isReadingAhead() {
    return second != null || pendingReply != null;
  }

  private void discardSecond() {
    SecondCursor unused = second;
    second = null;
    if (unused != null) {
      unused.discard();
    }
  }

  /**
   * Discards the second cursor, if any, and starts no other until {@code
   * BYTES_THAT_SHOW_A_FAST_TARGET} more bytes have been read.
   */
  void postponeSecond() {
    bytesToReadAlone = BYTES_THAT_SHOW_A_FAST_TARGET;
    discardSecond();
  }

  public void kill() {
    session.killCursor();
  }

  /**
   * Refreshes the sessions. It is called only while the target is slower than the stream, so it
   * also postpones a second cursor.
   */
  public void keepAlive() {
    bytesToReadAlone = BYTES_THAT_SHOW_A_FAST_TARGET;
    session.keepAlive();
    SecondCursor ahead = second;
    if (ahead != null && !ahead.staysAlive()) {
      discardSecond();
    }
  }

  /** Closes both cursors. Thread-safe. */
  @Override
  public void close() {
    SecondCursor ahead = second;
    if (ahead != null) {
      ahead.session().close();
    }
    session.close();
  }
}
