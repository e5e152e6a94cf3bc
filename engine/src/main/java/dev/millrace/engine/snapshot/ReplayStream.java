package dev.millrace.engine.snapshot;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A second change stream, which reads earlier events again for {@link CatchUp}. It has the scope of
 * the pipeline's stream, so both have the same events and positions. One reader thread uses it, but
 * any thread may close it.
 */
public final class ReplayStream implements AutoCloseable {
  private static final long POLL_MILLIS = 20;

  private final Function<Position, Source> opener;
  private final AtomicReference<@Nullable Source> source = new AtomicReference<>();
  private volatile boolean closed;

  /** The end of the last page. */
  private @Nullable Position reached;

  private @Nullable Reply unfinished;

  private record Reply(Batch batch, Iterator<Change.Streamed> changes) {}

  /**
   * The result of one read of this stream: all events about whole collections, and the document
   * events of the given collections.
   */
  record Page(
      Set<Namespace> collections, Position after, List<Change.Streamed> events, Position through) {}

  /**
   * @param opener opens a stream after a position
   */
  public ReplayStream(Function<Position, Source> opener) {
    this.opener = opener;
  }

  /** Reads the next events. Opens a new stream unless the last page ended at this position. */
  Page read(Set<Namespace> collections, Position after, long maxBytes) {
    Reply reply = nextReply(after);
    List<Change.Streamed> events = new ArrayList<>();
    Change.Streamed last = null;
    long bytes = 0;
    while (bytes <= maxBytes && reply.changes().hasNext()) {
      last = reply.changes().next();
      // Count skipped events too: looked-up documents share one array, which any kept event
      // retains.
      bytes += last instanceof Change.Upsert upsert ? upsert.document().length() : 0;
      if (!(last instanceof Change.OnDocument) || collections.contains(last.namespace())) {
        events.add(last);
      }
    }
    Position through = last == null ? after : last.event().position();
    unfinished = bytes > maxBytes ? reply : null;
    Position end = unfinished == null ? reply.batch().through() : null;
    if (end != null) {
      through = through.orLater(end);
    }
    reached = through;
    return new Page(collections, after, events, through);
  }

  private Reply nextReply(Position after) {
    Source open = source.get();
    if (open == null || !after.equals(reached)) {
      release();
      unfinished = null;
      open = opener.apply(after);
      source.set(open);
      if (closed) {
        release();
      }
    }
    if (unfinished != null) {
      return unfinished;
    }
    Batch batch = open.poll(POLL_MILLIS);
    return new Reply(batch, batch.changes());
  }

  /** Frees cursor and connections until the next {@link #read}. */
  void release() {
    Source open = source.getAndSet(null);
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() {
    closed = true;
    release();
  }
}
