package dev.millrace.engine.pipeline;

import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.Sequencer;
import dev.millrace.engine.snapshot.SnapshotCoordinator;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.internal.time.Activity;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fills the next batch with changes from the {@link Sequencer}, and decides where it may end.
 *
 * <p>A transaction of the source stays in one batch, unless it exceeds {@code transactionBytes} or
 * the number of changes that a batch can hold. So do the events whose documents the source has
 * looked up as of one time, and the rows of a small view.
 *
 * <p>The <em>share of memory</em> is this pipeline's part of the heap that all pipelines use.
 */
final class BatchFiller {
  /** A transaction starts a new batch unless the current one has room for this many changes. */
  private static final int ROOM_FOR_TRANSACTION = 500;

  /**
   * The batch size until the first delivery. A cold JVM is slow, and a small batch ends a failover
   * sooner.
   */
  private static final int FIRST_BATCH_CHANGES = 10;

  /**
   * The size of the largest batches that targets prefer. While the share of memory is reduced, a
   * batch is limited to the corresponding fraction of this size.
   */
  private static final long FULL_BYTES = 8L << 20;

  /**
   * A batch of this size no longer waits for the rest of a lookup. The source keeps lookups far
   * smaller, but cannot know how much the target's format adds.
   */
  private static final long MAX_BYTES_WITH_LOOKUP = 8 * FULL_BYTES;

  private final Sink sink;
  private final EventQueue queue;
  private final Sequencer sequencer;
  private final SnapshotCoordinator coordinator;
  private final BatchSender sender;
  private final long transactionBytes;
  private final MemoryShare memory;
  private final BatchPace pace;
  private Parcel filling;

  /** The bytes in {@link #filling} before its last transaction began. */
  private long bytesBeforeTransaction;

  /** The number of events and rows in {@link #filling}, without announcements. */
  private int counted;

  private ChangeCounts.Tally tally = new ChangeCounts.Tally();

  /** Whether {@link #filling} may exceed the share of memory. */
  private boolean hasTurn;

  /** Whether {@link #filling} has a document so large that the heap holds no other batch. */
  private boolean goesAlone;

  /** The error of the next change. It is thrown after the changes before it are stored. */
  private @Nullable MillraceException failure;

  BatchFiller(
      Sink sink,
      EventQueue queue,
      Sequencer sequencer,
      SnapshotCoordinator coordinator,
      BatchSender sender,
      PipelinePlan plan,
      LongSupplier nanoClock) {
    this.sink = sink;
    this.queue = queue;
    this.sequencer = sequencer;
    this.coordinator = coordinator;
    this.sender = sender;
    this.transactionBytes = plan.transactionBytes();
    this.memory = plan.memory();
    this.pace = new BatchPace(sink.traits().batchInterval(), nanoClock);
    this.filling = sink.newParcel();
  }

  boolean hasChanges() {
    return filling.changes() > 0;
  }

  /** Whether the batch must wait for the rest of a transaction, a lookup or a view. */
  boolean isUnfinished() {
    return hasChanges() && mustContinue() && !hasPermanentFailure();
  }

  boolean takesMore() {
    return failure == null && !isFull();
  }

  /** The error of the change after this batch; null if there is none. */
  @Nullable MillraceException failure() {
    return failure;
  }

  /** Lets the target prepare this batch while the previous one is still in flight. */
  void sendAhead() {
    ActivityClock.during(Activity.WRITING, filling::sendAhead);
  }

  /** Sends the batch, and begins the next one. */
  void send() {
    pace.sent();
    coordinator.setBacklog(pace.isOn() && filling.isFull());
    sender.send(filling, counted, tally, hasTurn);
    hasTurn = false;
    counted = 0;
    tally = new ChangeCounts.Tally();
    filling = sink.newParcel();
    bytesBeforeTransaction = 0;
    if (goesAlone) {
      goesAlone = false;
      // Even to look at the next change can copy a large document, while the target copies this
      // one.
      sender.awaitInFlight();
    }
  }

  /** Drops the unsent changes. Call it only when the pipeline ends. */
  void discard() {
    filling = sink.newParcel();
  }

  /** Shortens a wait for changes, so that a batch that collects more is still sent in time. */
  long limitWait(long millis) {
    return (pace.isOn() && hasChanges() && !mustContinue())
        ? Math.clamp(pace.remainingMillis(), 1, millis)
        : millis;
  }

  /** Adds changes until the batch is full, must end, or no change waits. */
  void fill() {
    while (failure == null && (!isFull() || mustContinue())) {
      Change next;
      try {
        // The source may still be looking up the documents of the next updates. Wait for them only
        // if the batch is empty, inside a transaction, or waits anyway. Under a steady load some
        // lookup is always running, so waiting for each would delay the batch until it is full.
        next =
            sequencer.next(
                filling.changes() == 0
                    || sequencer.isInsideTransaction()
                    || sequencer.isInsideLookup()
                    || (!sender.hasBatchInFlight() && waitsForInterval()));
        // Often only the next event shows that a transaction has ended. It must not join a full
        // batch, which would then have to wait for the rest of that event's lookup.
        if (next == null || (next instanceof Change.Streamed && isFull() && !mustContinue())) {
          return;
        }
        if (sequencer.beginsTransaction(next)) {
          if (filling.changes() > 0 && filling.room() < ROOM_FOR_TRANSACTION) {
            return;
          }
          bytesBeforeTransaction = filling.bytes();
        }
      } catch (MillraceException e) {
        failure = e;
        return;
      }
      boolean isEmptySnapshot = next instanceof Change.Created && sequencer.isAnnouncing();
      if (!isEmptySnapshot && next instanceof Change.Streamed event) {
        sender.eventWaits(event.event().clusterTime());
      }
      if (next instanceof Change.Renewed row && row.isFromStream()) {
        sender.eventWaits(row.copiedAt());
      }
      goesAlone |= memory.isHeapSmall() && bytesOf(next) > FULL_BYTES;
      if (!hasTurn && (goesAlone || exceedsShare(next))) {
        awaitTurn();
      }
      try {
        filling.add(next);
      } catch (MillraceException e) {
        failure = e;
        return;
      }
      if (!isEmptySnapshot
          && (next instanceof Change.Streamed || next instanceof Change.OnDocument)) {
        counted++;
      }
      tally.add(next);
      pace.added(next);
      sequencer.taken();
    }
  }

  /** Whether the batch should wait for more changes, although the target is ready for it. */
  boolean waitsForInterval() {
    return pace.remainingMillis() > 0
        && failure == null
        && !hasTurn
        && !isFull()
        && filling.room() >= ROOM_FOR_TRANSACTION
        && !queue.isClosed()
        && !sequencer.needsCheckpointAfter(sender.lastSent());
  }

  private boolean mustContinue() {
    return sequencer.isInsideTransaction() ? continuesTransaction() : continuesRead();
  }

  private boolean continuesRead() {
    return (sequencer.isInsideLookup() || sequencer.isInsideView())
        && !filling.isOverfull()
        && filling.bytes() < memory.of(MAX_BYTES_WITH_LOOKUP);
  }

  /** Whether the batch ends inside a transaction and has room for more of it. */
  private boolean continuesTransaction() {
    return sequencer.isInsideTransaction()
        && filling.room() > 0
        && filling.bytes() - bytesBeforeTransaction < transactionBytes;
  }

  /**
   * Whether the next change has an error that a retry cannot fix. The changes before it must then
   * be sent, even in the middle of a transaction, or an operator who skips the failing change would
   * lose them too.
   */
  private boolean hasPermanentFailure() {
    MillraceException e = failure;
    return e != null && !(e.failure() instanceof Failure.Transient);
  }

  private boolean isFull() {
    return filling.isFull()
        || (!sender.isWarm() && counted >= FIRST_BATCH_CHANGES)
        || (memory.isReduced()
            && filling.changes() > 0
            && filling.bytes() >= memory.of(FULL_BYTES));
  }

  void reportMemory() {
    long events = Math.max(queue.bytes() + sequencer.runBytes(), queue.lastBytes());
    memory.reportUsage(events, coordinator.prefetchedBytes());
  }

  /**
   * Whether this change would make the batch exceed twice its memory limit. Only a large document
   * or a transaction does that.
   */
  private boolean exceedsShare(Change next) {
    return memory.isReduced() && filling.bytes() + bytesOf(next) > 2 * memory.of(FULL_BYTES);
  }

  private static long bytesOf(Change change) {
    return switch (change) {
      case Change.Upsert upsert ->
          Math.max(upsert.document().length(), upsert.event().raw().length());
      case Change.Streamed event -> event.event().raw().length();
      case Change.Read row -> row.document().length();
      case Change.Renewed renewed -> {
        RawValue document = renewed.document();
        yield document == null ? 0 : document.length();
      }
      default -> 0;
    };
  }

  /** Waits for a permit to hold an oversized batch. Only a few pipelines have one at a time. */
  private void awaitTurn() {
    reportMemory();
    // The batch in flight may hold a permit for oversized batches, which it must release first.
    sender.awaitInFlight();
    awaitTurn(memory);
    hasTurn = true;
  }

  /**
   * Waits for a permit to exceed the share of memory. The source also calls this before it reads a
   * large document. The batch with that document then releases the permit.
   */
  static void awaitTurn(MemoryShare memory) {
    try {
      memory.awaitTurn();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure(
          "MR-INTERRUPTED", "interrupted while waiting for memory for a large batch", e);
    }
  }
}
