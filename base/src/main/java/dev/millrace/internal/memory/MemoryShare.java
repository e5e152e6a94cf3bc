package dev.millrace.internal.memory;

import dev.millrace.internal.memory.MemoryDemand.Limit;

/**
 * One pipeline's part of a {@link MemoryBudget}. It can change at any time, so the pipeline asks
 * again whenever it sizes a request or a batch. Thread-safe.
 */
public final class MemoryShare implements AutoCloseable {
  /** A pipeline counts as busy if it holds this many bytes. With less, it needs no larger share. */
  private static final long BUSY_FROM_BYTES = 16 << 10;

  /** Half of MongoDB's largest reply. */
  private static final long MOST_QUEUED_IN_SMALL_HEAP = 8 << 20;

  private final MemoryBudget budget;
  private final Turns turns;
  private final Overdrafts overdrafts;
  final MemoryDemand demand;

  // MemoryBudget writes the next three fields while it holds its own lock.
  volatile double fraction = 1;
  volatile double occupied;
  boolean isBusy;

  MemoryShare(MemoryBudget budget, MemoryDemand demand, Turns turns, Overdrafts overdrafts) {
    this.overdrafts = overdrafts;
    this.budget = budget;
    this.demand = demand;
    this.turns = turns;
  }

  /** For a pipeline that shares nothing: its limits are never lowered. */
  public static MemoryShare unlimited() {
    Limit none = new Limit(0, true);
    return new MemoryBudget(Long.MAX_VALUE, System::nanoTime).join(new MemoryDemand(none, none));
  }

  /** The part of their full size that the buffers may have: above 0, and at most 1. */
  public double fraction() {
    return fraction;
  }

  public boolean isReduced() {
    return fraction < 1;
  }

  /** The current limit of a buffer that has this size if memory is plentiful. */
  public long of(long fullBytes) {
    return (long) (fullBytes * fraction);
  }

  /** As {@link #of}, unless the user has set this limit. */
  public long ofReadAhead(long fullBytes) {
    return demand.readAhead().isFixed() ? fullBytes : of(fullBytes);
  }

  /** As {@link #of}, unless the user has set this limit. */
  public long ofPrefetch(long fullBytes) {
    return demand.prefetch().isFixed() ? fullBytes : of(fullBytes);
  }

  /**
   * Reports what the pipeline holds, so that it borrows memory or returns it. Queued events and
   * snapshot rows may occupy half of the share. If memory is short, any excess is reported to
   * {@code Overdrafts}, which may pause other pipelines.
   */
  public void reportUsage(long eventBytes, long rowBytes) {
    budget.adapt(
        this,
        eventBytes + rowBytes >= BUSY_FROM_BYTES,
        Math.max(demand.readAhead().filledBy(eventBytes), demand.prefetch().filledBy(rowBytes)));
    double granted = Math.max(fraction, occupied);
    long limit = demand.fixedBytes() + (long) (granted * demand.flexibleBytes() / 2);
    overdrafts.set(this, isReduced() ? eventBytes + rowBytes - limit : 0);
  }

  /** Whether to request no events or rows for the moment, because the heap is nearly full. */
  public boolean pausesReading() {
    return isReduced() && overdrafts.pauses(this);
  }

  /**
   * Whether another reply may be requested while the queue has these bytes. In a small heap, a full
   * queue would leave too little for the copies of a large document.
   */
  public boolean hasRoomForReply(long queuedBytes) {
    return !budget.isSmall
        || demand.readAhead().isFixed()
        || queuedBytes < MOST_QUEUED_IN_SMALL_HEAP;
  }

  /** Whether the heap has no room for the copies of two large documents. */
  public boolean isHeapSmall() {
    return budget.isSmall;
  }

  /** Waits until the pipeline may hold one batch that exceeds its share. */
  public void awaitTurn() throws InterruptedException {
    turns.await(this);
  }

  /** Releases the permit that {@link #awaitTurn} has acquired, if there is one. */
  public void endTurn() {
    turns.end(this);
  }

  /** Gives back all borrowed memory, because a run of the pipeline has ended. */
  public void release() {
    endTurn();
    reportUsage(0, 0);
  }

  /** Leaves the budget, because the pipeline was removed. */
  @Override
  public void close() {
    release();
    budget.leave(this);
  }
}
