package dev.millrace.targets.iceberg.catalog;

import dev.millrace.internal.log.LogContext;
import dev.millrace.sink.batch.WrittenBeside;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * Runs calls on other threads, so that their callers can stop waiting. Neither an interrupt nor a
 * close ends a request to S3 or JDBC. Thread-safe.
 */
public final class BackgroundCalls implements AutoCloseable {
  private final Set<FutureTask<?>> running = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public <T> T call(Supplier<T> work) {
    FutureTask<T> task = new FutureTask<>(work::get);
    running.add(task);
    try {
      if (closed) {
        task.cancel(false);
      }
      start(task);
      return WrittenBeside.await(task, "Iceberg", e -> IcebergFailures.closed());
    } finally {
      running.remove(task);
    }
  }

  /** Runs work on another thread, and waits for it up to the limit. The work is not cancelled. */
  public static void awaitAtMost(Duration limit, Runnable work) {
    try {
      start(work).join(limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread start(Runnable work) {
    return Thread.ofPlatform()
        .daemon()
        .name("millrace-iceberg-call")
        .start(LogContext.inherited(work));
  }

  /** Fails all present and future calls. */
  @Override
  public void close() {
    closed = true;
    running.forEach(it -> it.cancel(true));
  }
}
