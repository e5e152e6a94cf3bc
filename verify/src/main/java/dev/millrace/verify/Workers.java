package dev.millrace.verify;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the steps of a comparison on a few threads, within a limit in bytes. One thread adds the
 * steps and receives their results.
 */
final class Workers implements AutoCloseable {
  /**
   * A reply of MongoDB can have 16 MB whatever was expected, so a small heap gets fewer threads.
   */
  static final int COUNT = Math.clamp(Runtime.getRuntime().maxMemory() / (100L << 20), 2, 4);

  /** The byte limit for all running steps together. A larger step runs alone. */
  private static final long MAX_BYTES = 8L << 20;

  private static final long STOP_SECONDS = 10;

  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          COUNT, LogContext.inheriting(Thread.ofPlatform().daemon().name("millrace-verify-", 1)));
  private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();
  private final Deque<Step<?>> waiting = new ArrayDeque<>();
  private int running;
  private long bytes;

  private record Step<T>(long bytes, Supplier<T> work, Consumer<T> then) {}

  /**
   * Adds a step at the front of the queue, so a page is compared before more are read.
   *
   * @param size the bytes that it holds
   * @param then runs within {@link #finish}, and may add steps
   */
  <T> void push(long size, Supplier<T> work, Consumer<T> then) {
    waiting.push(new Step<>(size, work, then));
  }

  /** Runs all steps, or throws the first error of one. */
  void finish() {
    while (running > 0 || !waiting.isEmpty()) {
      while (!waiting.isEmpty() && hasRoomFor(waiting.getFirst())) {
        start(waiting.pop());
      }
      try {
        results.take().run();
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }
  }

  private boolean hasRoomFor(Step<?> step) {
    return running == 0 || (running < COUNT && bytes + step.bytes() <= MAX_BYTES);
  }

  private <T> void start(Step<T> step) {
    running++;
    bytes += step.bytes();
    threads.execute(() -> {
      try {
        T result = step.work().get();
        results.add(() -> {
          running--;
          bytes -= step.bytes();
          step.then().accept(result);
        });
      } catch (RuntimeException | Error e) {
        results.add(() -> {
          throw e;
        });
      }
    });
  }

  static MillraceException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return Failure.transientFailure("MR-INTERRUPTED", "interrupted while comparing", e);
  }

  /** Waits for running steps, because their views are closed next. */
  @Override
  public void close() {
    threads.shutdownNow();
    try {
      threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
