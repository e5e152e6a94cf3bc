package dev.millrace.engine.pipeline;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens a pipeline on a thread of its own, so that its supervisor can give up waiting. A driver
 * that logs in to a frozen server ignores an interrupt, and has no connection to close yet.
 */
public final class PendingStart {
  private final CompletableFuture<@Nullable Pipeline> opened = new CompletableFuture<>();
  private final Thread thread;

  public PendingStart(String pipeline, Supplier<Pipeline> opener) {
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("millrace-" + pipeline + "-start")
            .start(LogContext.inherited(() -> open(opener)));
  }

  private void open(Supplier<Pipeline> opener) {
    try {
      Pipeline pipeline = opener.get();
      if (!opened.complete(pipeline)) {
        pipeline.close();
      }
    } catch (RuntimeException | Error e) {
      opened.completeExceptionally(e);
    }
  }

  /** Returns the opened pipeline, or throws the error of the start. */
  public Pipeline await() throws InterruptedException {
    try {
      opened.get();
    } catch (ExecutionException e) {
      // outcome() throws the cause.
    }
    return outcome();
  }

  /**
   * Interrupts the start, and gives it up after the limit. The caller must then close its
   * connections, so that it cannot write later.
   *
   * @return the pipeline, if the start has succeeded nevertheless
   */
  public Pipeline interrupt(Duration limit) {
    thread.interrupt();
    opened.completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS);
    return outcome();
  }

  private Pipeline outcome() {
    Pipeline pipeline;
    try {
      pipeline = opened.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    if (pipeline == null) {
      throw Failure.transientFailure("MR-INTERRUPTED", "the start was given up", null);
    }
    return pipeline;
  }
}
