package dev.millrace.engine.internal.pipeline;

import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Batch;
import dev.millrace.source.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change stream into the {@link EventQueue}. While the queue is full, it holds one batch
 * and keeps the source's session alive.
 */
final class ReadStage implements Stage {
  private final Source source;
  private final EventQueue queue;
  private final MetricsRecorder metrics;
  private final MemoryShare memory;
  private @Nullable Batch unqueued;
  private volatile boolean stopping;

  ReadStage(Source source, EventQueue queue, MetricsRecorder metrics, MemoryShare memory) {
    this.memory = memory;
    this.source = source;
    this.queue = queue;
    this.metrics = metrics;
  }

  @Override
  public Progress step() {
    if (stopping) {
      return Progress.DONE;
    }
    Batch batch = unqueued;
    if (batch == null) {
      if (memory.pausesReading()) {
        source.keepAlive();
        return Progress.IDLE;
      }
      batch = source.poll(queue.pollMillis());
      metrics.read(batch.bytes(), batch.sourceTime());
    }
    if (queue.offer(batch)) {
      unqueued = null;
      return Progress.WORKED;
    }
    unqueued = batch;
    source.keepAlive();
    return Progress.IDLE;
  }

  @Override
  public void awaitWork() throws InterruptedException {
    queue.awaitSpace(LONGEST_WAIT_MILLIS);
  }

  /** Prevents further polls, but does not interrupt a running one. */
  void stop() {
    stopping = true;
    queue.close();
  }
}
