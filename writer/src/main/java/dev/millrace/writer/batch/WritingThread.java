package dev.millrace.writer.batch;

import dev.millrace.model.MillraceException;
import dev.millrace.sink.batch.WrittenBeside;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a sink's calls in order on one background thread, so that the calling thread can prepare the
 * next batch meanwhile. After {@code close}, every caller that waits for a result gets an error at
 * once, even if the target does not respond. Thread-safe.
 */
public final class WritingThread implements AutoCloseable {
  private final ExecutorService thread;
  private final String target;
  private final Function<RuntimeException, MillraceException> closedError;
  private final List<Future<?>> unfinished = new ArrayList<>();
  private volatile @Nullable Thread worker;

  /**
   * @param target the target's name in messages
   * @param closedError creates the error for a call that was cancelled
   */
  public WritingThread(
      ExecutorService thread,
      String target,
      Function<RuntimeException, MillraceException> closedError) {
    this.thread = thread;
    this.target = target;
    this.closedError = closedError;
  }

  /** Starts a call after the earlier ones, and returns a function that waits for its result. */
  public synchronized <T> Supplier<T> start(Supplier<T> call) {
    unfinished.removeIf(Future::isDone);
    try {
      Future<T> result =
          thread.submit(() -> {
            worker = Thread.currentThread();
            return call.get();
          });
      unfinished.add(result);
      // await() is like Future.get(), but throws the call's own error, not an ExecutionException.
      return () -> WrittenBeside.await(result, target, closedError);
    } catch (RejectedExecutionException e) {
      throw closedError.apply(e);
    }
  }

  /** Runs a call after the earlier ones, and waits for its result. A nested call runs at once. */
  public <T> T call(Supplier<T> call) {
    return Thread.currentThread().equals(worker) ? call.get() : start(call).get();
  }

  public synchronized boolean isIdle() {
    return unfinished.stream().allMatch(Future::isDone);
  }

  @Override
  public synchronized void close() {
    unfinished.forEach(it -> it.cancel(true));
    thread.shutdownNow();
  }
}
