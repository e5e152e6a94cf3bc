package dev.millrace.connect.task;

import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.source.internal.ScanLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The pipelines of one task: one for its undivided collections, and one for each range, so that a
 * range can move to another task unchanged. Only {@link #close} is thread-safe.
 */
public final class TaskPipelines implements AutoCloseable {
  private final Semaphore arrived = new Semaphore(0);
  private final List<TaskPipeline> pipelines = new ArrayList<>();
  private int lastPolled;

  /**
   * Starts the pipelines.
   *
   * @param connector the connector's name, for logs
   * @param plan creates a plan for each pipeline, because pipelines cannot share a record format
   */
  public TaskPipelines(
      String connector, TaskShare share, Supplier<CapturePlan> plan, OffsetStorageReader offsets) {
    CapturePlan configured = plan.get();
    ConnectorState state = new ConnectorState(configured, offsets);
    List<PipelineScope> scopes =
        share.pipelines(state.appliedTo(configured).source().scope(), state.offsets());
    ScanLimiter limiter = new ScanLimiter(configured.scanLimit());
    try {
      for (PipelineScope each : scopes) {
        pipelines.add(
            new TaskPipeline(
                connector,
                share.number(),
                state.appliedTo(plan.get()),
                each,
                state,
                scopes.size(),
                limiter,
                arrived::release));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Polls the pipelines round-robin, and returns the records of one; none after the timeout.
   *
   * @throws ConnectException if a pipeline has stopped with an error that the user must fix
   */
  public List<SourceRecord> poll(long millis) throws InterruptedException {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    do {
      arrived.drainPermits();
      for (int i = 0; i < pipelines.size(); i++) {
        lastPolled = (lastPolled + 1) % pipelines.size();
        List<SourceRecord> records = pipelines.get(lastPolled).poll();
        if (!records.isEmpty()) {
          return records;
        }
      }
    } while (arrived.tryAcquire(until - System.nanoTime(), TimeUnit.NANOSECONDS));
    return List.of();
  }

  /** Stops all pipelines in parallel. The next task resumes from the last stored offsets. */
  @Override
  public void close() {
    List<Thread> closing =
        pipelines.stream().map(each -> Thread.ofVirtual().start(each::close)).toList();
    try {
      for (Thread each : closing) {
        each.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
