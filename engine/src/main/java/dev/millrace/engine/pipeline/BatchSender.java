package dev.millrace.engine.pipeline;

import dev.millrace.engine.snapshot.Sequencer;
import dev.millrace.engine.snapshot.SnapshotCoordinator;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.internal.time.Activity;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Position;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.Commits;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.Suspending;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends batches to the target, one at a time, and follows them until the target has stored them.
 *
 * <p>A position goes to the {@link SaveStage} only after the target has stored everything before
 * it. This is why no change is lost.
 */
final class BatchSender {
  private final Lead lead;
  private final SaveStage saver;
  private final MetricsRecorder metrics;
  private final Duration idleDelay;
  private final LongSupplier nanoClock;
  private final @Nullable Commits commits;
  private final Optional<Suspending> suspending;
  private final Sequencer sequencer;
  private final SnapshotCoordinator coordinator;
  private final MemoryShare memory;
  private final OldestEvent oldest;

  /** The newest checkpoint whose changes the target has stored. */
  private volatile Checkpoint acknowledged;

  /** Whether the target has stored any change or row since this start. */
  private volatile boolean delivered;

  /** Whether the target has accepted any change or row since this start, committed or not. */
  private boolean isWarm;

  /** What a sink with {@link Commits} has written since its last commit. */
  private @Nullable WrittenBatches uncommitted;

  /** The checkpoint of the last batch that was sent. */
  private Checkpoint sent;

  private @Nullable InFlight inFlight;

  /**
   * A batch that the target has not accepted yet.
   *
   * @param covered its checkpoint includes all events up to this cluster time
   * @param counted the number of its events and rows
   * @param hasTurn whether it holds one of the few permits for oversized batches
   */
  private record InFlight(
      Delivery delivery,
      long covered,
      int counted,
      long bytes,
      ChangeCounts.Tally tally,
      boolean hasTurn) {}

  BatchSender(
      PipelineStart opened,
      Sequencer sequencer,
      SnapshotCoordinator coordinator,
      SaveStage saver,
      MetricsRecorder metrics,
      MemoryShare memory,
      LongSupplier nanoClock) {
    this.lead = opened.lead();
    SinkParts parts = opened.sink().parts();
    this.commits = parts.commits().orElse(null);
    this.suspending = parts.suspending();
    this.idleDelay = opened.source().traits().idleDelay();
    this.acknowledged = opened.start();
    this.sent = opened.start();
    this.sequencer = sequencer;
    this.coordinator = coordinator;
    this.saver = saver;
    this.metrics = metrics;
    this.memory = memory;
    this.nanoClock = nanoClock;
    this.oldest = new OldestEvent(metrics);
    metrics.deliveryBeginsAt(acknowledged.position());
  }

  /** Notes that the next batch has an event of this cluster time, for the lag. */
  void eventWaits(long time) {
    oldest.added(time, sent);
  }

  /**
   * Starts to write a batch. No other one may be in flight. See {@link InFlight} for the arguments.
   */
  void send(Parcel batch, int counted, ChangeCounts.Tally tally, boolean hasTurn) {
    lead.confirm();
    if (sequencer.isInsideTransaction()) {
      metrics.transactionSplits.increment();
    }
    long bytes = batch.bytes();
    sent = sequencer.checkpoint();
    suspending.ifPresent(it -> it.continuesFrom(acknowledged, coordinator.toResume()));
    if (commits == null) {
      metrics.storing(
          new WrittenBatches(
              sent, sequencer.covered(), counted, bytes, tally, nanoClock.getAsLong()),
          acknowledged.position());
    }
    Delivery delivery = ActivityClock.call(Activity.WRITING, () -> batch.send(sent));
    inFlight = new InFlight(delivery, sequencer.covered(), counted, bytes, tally, hasTurn);
    oldest.batchSent();
  }

  /** Waits until the target has accepted the batch in flight, if there is one. */
  void awaitInFlight() {
    InFlight it = inFlight;
    if (it != null) {
      inFlight = null;
      Checkpoint through = ActivityClock.call(Activity.WRITING, it.delivery()::await);
      if (it.hasTurn()) {
        memory.endTurn();
      }
      isWarm |= it.counted() > 0;
      WrittenBatches batch =
          new WrittenBatches(
              through, it.covered(), it.counted(), it.bytes(), it.tally(), nanoClock.getAsLong());
      if (commits != null) {
        uncommitted = uncommitted == null ? batch : uncommitted.then(batch);
      } else {
        acknowledge(batch, through);
      }
    }
  }

  boolean isCommitDue() {
    WrittenBatches written = uncommitted;
    if (written == null || commits == null) {
      return false;
    }
    CopyState progress = written.checkpoint().copy();
    return commits.needsCommit()
        || nanoClock.getAsLong() - written.sinceNanos() >= commits.commitInterval().toNanos()
        || progress.consistent() != acknowledged.copy().consistent()
        || coordinator.waitsForCommit(progress);
  }

  /** Commits the batches that were sent to a sink with {@link Commits}, if there are any. */
  void commit() {
    awaitInFlight();
    WrittenBatches written = uncommitted;
    if (written != null && commits != null) {
      lead.confirm();
      metrics.storing(written, acknowledged.position());
      acknowledge(written, ActivityClock.call(Activity.WRITING, commits::commit));
      uncommitted = null;
    }
  }

  private void acknowledge(WrittenBatches batches, Checkpoint stored) {
    acknowledged = stored;
    sequencer.adoptMark(stored);
    delivered |= batches.changes() > 0;
    coordinator.acknowledged(stored, batches.covered());
    metrics.tablesReached(coordinator.freshness());
    metrics.stored(batches);
    metrics.delivered(stored.position());
    oldest.sentBatchesStored();
    saver.delivered(stored);
  }

  /** Advances over a part of the stream that has no changes for the target. */
  void reachWithoutBatch(Position position) {
    WrittenBatches written = uncommitted;
    if (written == null && position.compareTo(acknowledged.position()) > 0) {
      acknowledged = acknowledged.at(position);
      coordinator.moved(acknowledged, sequencer.covered());
      metrics.tablesReached(coordinator.freshness());
      saver.idle(
          acknowledged,
          coordinator.waitsForStream(sequencer.covered()) || coordinator.waitsForStore());
    }
    if (written == null) {
      metrics.drained(acknowledged.position(), idleDelay);
    } else if (written.changes() == 0) {
      // Only markers, such as commit points, are uncommitted. They do not count as lag.
      metrics.drained(position, idleDelay);
    }
  }

  Checkpoint lastSent() {
    return sent;
  }

  boolean hasBatchInFlight() {
    return inFlight != null;
  }

  boolean hasUnstoredBatches() {
    return inFlight != null || uncommitted != null;
  }

  boolean isWarm() {
    return isWarm;
  }

  /** Returns how far delivery has got. Thread-safe. */
  DeliverStage.Reached reached() {
    return new DeliverStage.Reached(acknowledged.position(), delivered);
  }
}
