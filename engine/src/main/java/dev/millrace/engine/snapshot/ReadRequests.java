package dev.millrace.engine.snapshot;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Wanted;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes read requests from the delivering thread to the reader threads, and their results back.
 * Chunks have a queue of their own, so that they do not delay short requests. The delivering thread
 * limits the number of requests.
 */
public final class ReadRequests {
  // Each of these two queues is its own lock.
  private final Queue<Request<?>> chunks = new ArrayDeque<>();
  private final Queue<Request<?>> others = new ArrayDeque<>();
  private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();
  private final Runnable whenDone;
  private final @Nullable CopySource source;
  private volatile boolean closed;
  private int openChunks;

  /**
   * @param whenDone called on a reader thread when a result is ready to {@link #collect}
   * @param source null if the pipeline takes no snapshots
   */
  public ReadRequests(Runnable whenDone, @Nullable CopySource source) {
    this.source = source;
    this.whenDone = whenDone;
  }

  /**
   * A read for a reader thread, with callbacks for the delivering thread.
   *
   * @param failed called after a transient error
   */
  public record Request<T>(
      Function<CopySource, T> read, Consumer<T> done, Consumer<MillraceException> failed) {
    /**
     * Reads, and returns the callback to run.
     *
     * @throws MillraceException if the error is not transient
     */
    public Runnable run(CopySource source) {
      try {
        T result = read.apply(source);
        return () -> done.accept(result);
      } catch (MillraceException e) {
        if (!(e.failure() instanceof Failure.Transient)) {
          throw e;
        }
        return () -> failed.accept(e);
      }
    }
  }

  /**
   * Reads on the delivering thread itself, so that no event is emitted meanwhile, and no busy
   * reader delays the stream. A pipeline that is stopping gets no rows.
   */
  Outcome findNow(Wanted wanted) {
    return closed ? new Outcome.NotAtThatTime() : Objects.requireNonNull(source).find(wanted);
  }

  <T> void submitChunk(Request<T> request) {
    openChunks++;
    submit(
        new Request<>(
            request.read(),
            request.done().andThen(any -> openChunks--),
            request.failed().andThen(any -> openChunks--)),
        chunks);
  }

  /** Whether the delivering thread expects the rows of a chunk. Only that thread may ask. */
  public boolean hasOpenChunks() {
    return openChunks > 0;
  }

  /** Submits a request other than a chunk. One reader executes these in order. */
  void submit(Request<?> request) {
    submit(request, others);
  }

  private void submit(Request<?> request, Queue<Request<?>> queue) {
    synchronized (queue) {
      queue.add(request);
      queue.notifyAll();
    }
  }

  /** Returns the next request of one of the two queues, or null. Does not block. */
  public @Nullable Request<?> take(boolean ofChunks) {
    Queue<Request<?>> queue = ofChunks ? chunks : others;
    synchronized (queue) {
      return queue.poll();
    }
  }

  /** Waits for a request. May return early. */
  @SuppressWarnings("WaitNotInLoop") // Pipeline.run repeats the wait after an early wake-up.
  public void await(boolean ofChunks, long millis) throws InterruptedException {
    Queue<Request<?>> queue = ofChunks ? chunks : others;
    synchronized (queue) {
      if (queue.isEmpty() && !closed) {
        queue.wait(millis);
      }
    }
  }

  public void complete(Runnable result) {
    done.add(result);
    whenDone.run();
  }

  /** Returns the callback of the next finished request, or null. Does not block. */
  @Nullable Runnable collect() {
    return done.poll();
  }

  public void close() {
    closed = true;
    for (Queue<Request<?>> queue : List.of(chunks, others)) {
      synchronized (queue) {
        queue.notifyAll();
      }
    }
  }

  public boolean isClosed() {
    return closed;
  }
}
