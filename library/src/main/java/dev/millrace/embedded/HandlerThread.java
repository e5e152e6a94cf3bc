package dev.millrace.embedded;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.batch.WrittenBeside;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls the program's handler, always on the same thread, which outlives the connections to
 * MongoDB. So a restart asks for the last position only after a running handler has returned, and
 * cannot miss the position that it stored.
 */
final class HandlerThread implements AutoCloseable {
  private final String name;
  private final BatchHandler handler;
  private final @Nullable Callable<@Nullable String> lastPosition;
  private final ExecutorService executor;

  /** The checkpoint of the last handled batch. The program may have stored an older one. */
  private volatile @Nullable Checkpoint handled;

  /** The last exception of the program's code; null if a call has succeeded since. */
  private volatile @Nullable Throwable lastError;

  /**
   * Whether a batch has failed since the last call of {@link #last}. The program may have committed
   * it, or left half of it uncommitted. An empty batch would then set the position back, or commit
   * that half. Only the handler's thread uses this field.
   */
  private boolean isBatchInDoubt;

  private volatile @Nullable Thread threadInHandler;
  private volatile boolean closing;

  private record Batch(List<ChangeEvent> events, Checkpoint through) implements ChangeBatch {
    /** Builds the text on demand: it lists every collection, and most programs never need it. */
    @Override
    public String position() {
      return through.toJson();
    }

    @Override
    public int size() {
      return events.size();
    }

    @Override
    public Iterator<ChangeEvent> iterator() {
      return events.iterator();
    }
  }

  /**
   * @param lastPosition null if the program does not store positions
   */
  HandlerThread(
      String name, BatchHandler handler, @Nullable Callable<@Nullable String> lastPosition) {
    this.name = name;
    this.handler = handler;
    this.lastPosition = lastPosition;
    this.executor = LogContext.singleThread("millrace-" + name + "-handler");
  }

  /** Whether the program stores the positions, together with its data. */
  boolean storesPositions() {
    return lastPosition != null;
  }

  /** Whether the calling thread is running the program's handler. */
  boolean isCurrent() {
    return Thread.currentThread().equals(threadInHandler);
  }

  @Nullable Throwable lastError() {
    return lastError;
  }

  /** Passes a batch to the handler. The result completes when the handler has returned. */
  Future<Checkpoint> handle(List<ChangeEvent> events, Checkpoint through) {
    return submit(() -> {
      isBatchInDoubt = true;
      handleNow(events, through);
      isBatchInDoubt = false;
      return through;
    });
  }

  /**
   * Sends an empty batch so that the program stores this position, and waits for the handler. Does
   * nothing if the program has this or a later position, if the last batch has failed, or if the
   * replication is closing.
   */
  void store(Checkpoint position) {
    if (!closing && !isHandled(position)) {
      await(
          submit(() ->
              isBatchInDoubt || isHandled(position) ? position : handleNow(List.of(), position)));
    }
  }

  /**
   * Returns the checkpoint that the program has stored. If the program stores no positions, returns
   * that of the last batch that this thread handled.
   */
  Optional<Checkpoint> last() {
    return await(
        submit(() -> {
          if (lastPosition != null) {
            String text = call(lastPosition);
            handled = text == null ? null : Checkpoint.ofJson(text);
          }
          isBatchInDoubt = false;
          return Optional.ofNullable(handled);
        }));
  }

  /** Waits for the result, with the contract of {@link dev.millrace.sink.batch.Delivery#await}. */
  static <T> T await(Future<T> result) {
    return WrittenBeside.await(result, "the handler of the changes", HandlerThread::closed);
  }

  static MillraceException closed(@Nullable RuntimeException cause) {
    return Failure.transientFailure("MR-NOT-RUNNING", "the pipeline was closed", cause);
  }

  private boolean isHandled(Checkpoint position) {
    Checkpoint last = handled;
    return last != null && (last.equals(position) || last.supersedes(position));
  }

  private Checkpoint handleNow(List<ChangeEvent> events, Checkpoint through) {
    if (closing) {
      throw ended();
    }
    if (storesPositions() || !events.isEmpty()) {
      Batch batch = new Batch(events, through);
      call(() -> {
        handler.handle(batch);
        return batch;
      });
    }
    handled = through;
    return through;
  }

  private <T extends @Nullable Object> T call(Callable<T> code) {
    threadInHandler = Thread.currentThread();
    try {
      T result = code.call();
      lastError = null;
      return result;
    } catch (StopReplicationException e) {
      lastError = e;
      throw Failure.fatal(
          "MR-HANDLER-STOPPED", "the program ended the replication: " + e.getMessage(), e);
    } catch (OutOfMemoryError e) {
      lastError = e;
      throw Failure.outOfMemory(e);
    } catch (Exception e) {
      if (lastError == null && !closing) {
        Warning.of("MR-HANDLER-FAILED", "pipeline {}: the handler of the changes failed", name)
            .log(HandlerThread.class, e);
      }
      lastError = e;
      throw Failure.transientFailure(
          "MR-HANDLER-FAILED", "the handler of the changes failed: " + e, e);
    } catch (Error e) {
      lastError = e;
      throw Failure.fatal("MR-HANDLER-STOPPED", "the handler of the changes failed: " + e, e);
    } finally {
      threadInHandler = null;
    }
  }

  private <T> Future<T> submit(Callable<T> work) {
    try {
      return executor.submit(work);
    } catch (RejectedExecutionException e) {
      throw ended();
    }
  }

  private static MillraceException ended() {
    return new MillraceException(
        new Failure.Again("MR-NOT-RUNNING", "the program closes the replication"), null);
  }

  /** Rejects further batches, but lets the handler finish the current one. */
  void endAfterBatch() {
    closing = true;
  }

  /** Interrupts the handler if it is still busy. */
  @Override
  public void close() {
    closing = true;
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(1, TimeUnit.SECONDS)) {
        Warning.of(
                "MR-HANDLER-FAILED",
                "pipeline {}: the handler of the changes ignores that it was interrupted, and continues",
                name)
            .log(HandlerThread.class);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
