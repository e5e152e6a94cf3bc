package dev.millrace.connect.task;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.connect.offsets.ResumedOpener;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

/** One pipeline of a task, which runs from its construction to {@link #close}. */
final class TaskPipeline implements AutoCloseable {
  private static final int READERS = 4;
  private static final long BUFFER_BYTES = 32L << 20;
  private static final long TRANSACTION_BYTES = 16L << 20;
  private static final Duration SAVE_EVERY = Duration.ofSeconds(1);

  /** Must stay below the 5 s that the worker gives a task to stop. */
  private static final Duration STOP_WITHIN = Duration.ofSeconds(3);

  /**
   * The default interval of heartbeats, the records that only carry an offset. While nothing
   * changes, the engine normally saves its position only this often, so more heartbeats would add
   * nothing.
   */
  private static final long HEARTBEAT_MILLIS = 10_000;

  private final RecordQueue queue;
  private final Supervisor supervisor;
  private final UnreadableCollections unreadable = new UnreadableCollections();

  /**
   * Starts the pipeline.
   *
   * @param connector the connector's name, for logs
   * @param task the task's number
   * @param pipelines the number of pipelines that share the task's memory
   * @param limiter shared by all snapshots of the task
   * @param arrived called when there may be something to {@link #poll}
   */
  TaskPipeline(
      String connector,
      int task,
      CapturePlan plan,
      PipelineScope scope,
      ConnectorState state,
      int pipelines,
      ScanLimiter limiter,
      Runnable arrived) {
    long bufferBytes = BUFFER_BYTES / pipelines;
    long everyMillis = plan.heartbeat().everyMillis();
    queue =
        new RecordQueue(
            plan.heartbeats(),
            everyMillis == 0 ? HEARTBEAT_MILLIS : everyMillis,
            System::nanoTime,
            arrived);
    MongoSourceOptions source = scope.of(plan.source());
    OffsetCheckpointStore positions =
        new OffsetCheckpointStore(task, plan, scope, source, state, queue);
    if (scope instanceof PipelineScope.OfRange it) {
      plan.format().limit(it.range().range());
    }
    plan.format().begin(positions, source.scope()::includes);
    supervisor =
        new Supervisor(
            new PipelinePlan(
                scope instanceof PipelineScope.OfRange it
                    ? "%s-%s (%s)".formatted(connector, task, it.range())
                    : connector + "-" + task,
                limiter.ofSnapshots(new ResumedOpener(source, positions::resumption)),
                SinkOpener.of(
                    TargetTraits.USUAL,
                    _ -> new RecordSink(plan.format(), queue, positions::resumption)),
                () -> positions,
                plan.first(),
                source.operations(),
                bufferBytes,
                TRANSACTION_BYTES,
                SAVE_EVERY,
                STOP_WITHIN,
                plan.snapshot()
                    ? new CopyPlan(
                        Snapshot.INITIAL, READERS, bufferBytes, false, HistoryLost.RESNAPSHOT)
                    : CopyPlan.none()),
            new SoloLeadership(),
            new Owner(UUID.randomUUID().toString(), ""));
    supervisor.start();
  }

  /**
   * Returns the next records, if any, without waiting.
   *
   * @throws ConnectException if the pipeline has stopped with an error that the user must fix
   */
  List<SourceRecord> poll() {
    List<SourceRecord> records = queue.poll();
    queue.last().ifPresent(unreadable::report);
    if (records.isEmpty()
        && supervisor.end().getNow(null) instanceof PipelineState.Stopped stopped) {
      throw new ConnectException(ConnectAdvice.explain(stopped.failure()));
    }
    return records;
  }

  /** Stops without delivering queued records. The next task resumes from the last stored offset. */
  @Override
  public void close() {
    queue.close();
    supervisor.close();
  }
}
