package dev.millrace.tap;

import dev.millrace.model.Failure;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next page on a background thread while the caller writes the current one. Between
 * reads, the same thread keeps the server session alive, so no two threads use the session.
 */
final class ReadAhead<T> implements AutoCloseable {
  private final ScheduledExecutorService thread;
  private final Callable<T> step;
  private Future<T> reading;

  /**
   * Starts the first read.
   *
   * @param step reads once; {@link #next} rethrows its exception
   * @param keepAlive called about once a second between reads
   */
  ReadAhead(Callable<T> step, Runnable keepAlive) {
    this.step = step;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("millrace-tap-read").daemon(true).factory());
    thread.scheduleWithFixedDelay(keepAlive, 1, 1, TimeUnit.SECONDS);
    this.reading = thread.submit(step);
  }

  /** Waits for the current read, starts the next one, and returns the result. */
  T next() throws InterruptedException {
    try {
      return handOver(reading.get());
    } catch (ExecutionException e) {
      throw failed(e);
    }
  }

  /** Like {@link #next()}, but returns null after the timeout. */
  @Nullable T next(long millis) throws InterruptedException {
    try {
      return handOver(reading.get(millis, TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      return null;
    } catch (ExecutionException e) {
      throw failed(e);
    }
  }

  private T handOver(T read) {
    reading = thread.submit(step);
    return read;
  }

  private static RuntimeException failed(ExecutionException e) {
    return switch (e.getCause()) {
      case RuntimeException cause -> cause;
      case Error cause -> throw cause;
      case null, default -> Failure.fatal("MR-INTERNAL", "reading failed: " + e.getCause(), e);
    };
  }

  /** Does not wait for the current read. The caller must close its source. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
