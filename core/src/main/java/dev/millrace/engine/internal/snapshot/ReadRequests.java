package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where the delivering thread lays down what is to be read, and finds what came of it. It bounds
 * what lies here; readers take one errand at a time.
 */
public final class ReadRequests {
  // Each of these two queues is its own lock.
  private final Queue<Errand<?>> chunks = new ArrayDeque<>();
  private final Queue<Errand<?>> others = new ArrayDeque<>();
  private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();
  private final Runnable whenDone;
  private volatile boolean closed;

  /**
   * @param whenDone called by a reader when something can be {@link #collect}ed
   */
  public ReadRequests(Runnable whenDone) {
    this.whenDone = whenDone;
  }

  /**
   * Something to be read, by a reader's thread, and what the delivering thread does then.
   *
   * @param failed what it does where reading failed by something that passes
   */
  public record Errand<T>(
      Function<CopySource, T> read, Consumer<T> done, Consumer<MillraceException> failed) {
    /**
     * Reads.
     *
     * @return what the delivering thread is to do
     * @throws MillraceException where reading failed by something that does not pass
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

  /** Has a chunk read, by any of several readers. */
  void orderChunk(Errand<?> errand) {
    order(errand, chunks);
  }

  /** Has something else read, by the one reader for all that. */
  void order(Errand<?> errand) {
    order(errand, others);
  }

  private void order(Errand<?> errand, Queue<Errand<?>> lane) {
    synchronized (lane) {
      lane.add(errand);
      lane.notifyAll();
    }
  }

  /**
   * The next errand; null when there is none. Never waits.
   *
   * @param ofChunks whether chunks are wanted, or all the rest
   */
  public @Nullable Errand<?> take(boolean ofChunks) {
    Queue<Errand<?>> lane = ofChunks ? chunks : others;
    synchronized (lane) {
      return lane.poll();
    }
  }

  /** Waits until there may be an errand, or it is closed, or for so long. */
  @SuppressWarnings("WaitNotInLoop") // The loop is in Pipeline.run.
  public void await(boolean ofChunks, long millis) throws InterruptedException {
    Queue<Errand<?>> lane = ofChunks ? chunks : others;
    synchronized (lane) {
      if (lane.isEmpty() && !closed) {
        lane.wait(millis);
      }
    }
  }

  public void lay(Runnable result) {
    done.add(result);
    whenDone.run();
  }

  /** What is to be done next with what was read; null when there is nothing. Never waits. */
  @Nullable Runnable collect() {
    return done.poll();
  }

  public void close() {
    closed = true;
    for (Queue<Errand<?>> lane : List.of(chunks, others)) {
      synchronized (lane) {
        lane.notifyAll();
      }
    }
  }

  public boolean isClosed() {
    return closed;
  }
}
