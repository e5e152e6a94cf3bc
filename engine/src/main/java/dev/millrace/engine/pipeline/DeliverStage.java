package dev.millrace.engine.pipeline;

import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.ReadRequests;
import dev.millrace.engine.snapshot.Sequencer;
import dev.millrace.engine.snapshot.SnapshotCoordinator;
import dev.millrace.internal.time.Activity;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.sink.Sink;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes from the {@link Sequencer} into batches and sends them to the target. It fills
 * one batch while the previous one is in flight, and sends it when it is full or no further change
 * is waiting. So latency is low under low load, and throughput is high under high load. A target
 * can ask for a minimum interval between small batches ({@link BatchPace}).
 *
 * <p>{@link BatchFiller} decides what a batch contains, and {@link BatchSender} sends the batch and
 * tracks it until the target has stored it. This class decides which of them acts next.
 *
 * <p>Some targets buffer several batches, and store them only when this stage <em>commits</em>.
 */
public final class DeliverStage implements Stage {

  private final Sink sink;
  private final EventQueue queue;
  private final ReadRequests reads;
  private final Sequencer sequencer;
  private final SnapshotCoordinator coordinator;

  private final MetricsRecorder metrics;
  private final BatchSender sender;
  private final BatchFiller batch;
  private final @Nullable OwnerWatch owners;
  private boolean finished;

  DeliverStage(
      PipelineStart start,
      EventQueue queue,
      ReadRequests reads,
      Sequencer sequencer,
      SnapshotCoordinator coordinator,
      SaveStage saver,
      MetricsRecorder metrics,
      PipelinePlan plan,
      LongSupplier nanoClock) {
    this.sink = start.sink();
    this.queue = queue;
    this.reads = reads;
    this.metrics = metrics;
    this.owners = start.ownership().map(it -> new OwnerWatch(it, nanoClock)).orElse(null);
    this.sequencer = sequencer;
    this.coordinator = coordinator;
    this.sender =
        new BatchSender(start, sequencer, coordinator, saver, metrics, plan.memory(), nanoClock);
    this.batch = new BatchFiller(sink, queue, sequencer, coordinator, sender, plan, nanoClock);
    // Make each checkpoint record whether it is exact: whether it covers all events up to the time
    // of the newest delivered document.
    start.documentTimes().ifPresent(sequencer::trackExactness);
  }

  @Override
  public Progress step() {
    if (finished) {
      return Progress.DONE;
    }
    if (sender.isCommitDue()) {
      sender.commit();
    }
    if (owners != null) {
      owners.checkIfDue(sender, coordinator);
    }
    batch.fill();
    batch.reportMemory();
    // An unfinished batch must not be sent yet, because the target would show a state that the
    // source never had. Either it ends inside a transaction, or it has documents that were looked
    // up as of some cluster time, and still lacks events up to that time.
    boolean unfinished = batch.isUnfinished();
    if (batch.hasChanges() && !unfinished) {
      if (!sender.hasBatchInFlight() && batch.waitsForInterval()) {
        // The target's minimum interval between batches has not passed, so keep filling.
        return sequencer.hasUnfinishedRun() ? Progress.WORKED : Progress.IDLE;
      }
      // Changes that arrive while the previous batch is in flight can still join this one.
      boolean takesMore = sender.hasBatchInFlight() && batch.takesMore();
      if (sender.hasBatchInFlight() && !takesMore) {
        // Let the target prepare this batch while it still writes the previous one.
        batch.sendAhead();
      }
      sender.awaitInFlight();
      if (!takesMore) {
        batch.send();
      }
      return Progress.WORKED;
    }
    if (sender.hasBatchInFlight()) {
      sender.awaitInFlight();
      return Progress.WORKED;
    }
    MillraceException failure = batch.failure();
    if (failure != null) {
      sender.commit();
      throw failure;
    }
    if (unfinished) {
      return awaitRest();
    }
    // From here on, the batch is empty and no batch is in flight.
    coordinator.setBacklog(false);
    Checkpoint current = sequencer.checkpoint();
    if (current.copy().revision() != sender.lastSent().copy().revision() || sink.needsParcel()) {
      // There are no changes, but the snapshot progress has changed or the sink has asked for a
      // batch. Send an empty batch, which carries the checkpoint to the target.
      batch.send();
      return Progress.WORKED;
    }
    // When stopping, do not wait for queued events that are withheld until a snapshot completes.
    // The next start reads them again.
    boolean isDrained = queue.isDrained() || (queue.isClosed() && coordinator.holdsStream());
    if (isDrained || coordinator.isFinished()) {
      sender.commit();
    }
    // Advance the resume position over a part of the stream that had no changes for the target.
    sender.reachWithoutBatch(current.position());
    if (coordinator.isFinished()) {
      coordinator.logFinish();
      finished = true;
      return Progress.DONE;
    }
    if (sequencer.hasUnfinishedRun()) {
      return Progress.WORKED;
    }
    return isDrained ? Progress.DONE : Progress.IDLE;
  }

  /**
   * Returns {@code IDLE} while the rest of an unfinished batch can still arrive. Once the queue is
   * closed and empty, discards the unsent batch and ends the stage. The next start reads those
   * changes again.
   */
  private Progress awaitRest() {
    if (!queue.isDrained()) {
      return Progress.IDLE;
    }
    batch.discard();
    sender.commit();
    finished = true;
    return Progress.DONE;
  }

  @Override
  public void awaitWork() throws InterruptedException {
    // The stream cannot advance during the reader's pause, and the poll after it wakes this thread.
    boolean watchesStream = !queue.isPausing() && waitsForStream();
    long millis = batch.limitWait(watchesStream ? 20 : LONGEST_WAIT_MILLIS);
    ActivityClock.during(
        waitsForSource() ? Activity.READING : Activity.IDLE,
        () -> {
          if (coordinator.defersEvents()) {
            queue.awaitWake(millis);
          } else {
            queue.awaitItem(millis);
          }
        });
  }

  /**
   * Whether MongoDB has more to send. A pause that the pipeline makes to gather changes is no wait
   * for MongoDB.
   */
  private boolean waitsForSource() {
    boolean gathers = queue.isPausing() || (batch.hasChanges() && !batch.isUnfinished());
    return reads.hasOpenChunks()
        || !(metrics.isCurrent() || gathers || sender.hasUnstoredBatches());
  }

  /**
   * Whether other work, such as a snapshot, waits for the change stream to advance. {@code
   * covered()} is the cluster time up to which the checkpoint covers all events.
   */
  private boolean waitsForStream() {
    return coordinator.waitsForStream(sequencer.covered());
  }

  /** Returns how far delivery has got. Thread-safe. */
  Reached reached() {
    return sender.reached();
  }

  /**
   * The progress of one start of a pipeline.
   *
   * @param position the target has everything up to here
   * @param delivered whether this start has delivered any change or row
   */
  public record Reached(Position position, boolean delivered) {}

  /** Whether any change has left the queue, but is not yet acknowledged by the target. */
  boolean hasOpenWork() {
    return sender.hasUnstoredBatches() || batch.hasChanges() || sequencer.hasUnfinishedRun();
  }
}
