package dev.millrace.internal.memory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The part of the heap that the pipelines of a process share for their buffers. Thread-safe.
 *
 * <p>If the budget is large enough, all buffers have their full size. Otherwise each pipeline gets
 * a {@link MemoryShare}: a fraction by which it multiplies its limits. Half of the budget is
 * divided so that every pipeline gets the same <em>guaranteed fraction</em>. <em>Busy</em>
 * pipelines, which currently have data in their buffers, borrow the other half. For example, if the
 * budget is 40 % of what all buffers need, every pipeline may use 20 % of its limits, and a busy
 * pipeline more.
 *
 * <p>No pipeline waits for its share, so there is no deadlock. A pipeline whose target is
 * unreachable keeps what it has borrowed, and the others continue with at least their guaranteed
 * fraction. Documents and transactions that exceed a share cause limited waits: see {@link Turns}
 * and {@link Overdrafts}.
 */
public final class MemoryBudget {
  /**
   * The memory that the process needs without pipelines, for example for classes and the HTTP
   * server.
   */
  private static final long PROCESS_BYTES = 48L << 20;

  /** The memory for the clients, catalogs and scratch buffers of one pipeline. */
  private static final long PIPELINE_BYTES = 2L << 20;

  /**
   * The fraction of the heap for buffers. The rest of the heap is for oversized batches (see {@link
   * Turns}), the drivers' copies of data, and the garbage collector.
   */
  private static final double BUFFERS_OF_HEAP = 2.0 / 3;

  /** The smallest share, at which a batch has 128 KiB. With less, round trips would dominate. */
  private static final double MIN_FRACTION = 1.0 / 64;

  /**
   * The memory for one oversized batch: the largest document, or a transaction at the default
   * limit, with its converted copies.
   */
  private static final long OVERSIZED_BATCH_BYTES = 64L << 20;

  private final long heapBytes;

  /** Whether the heap has room for only one oversized batch. */
  final boolean isSmall;

  /** The permits that let only a few pipelines at a time hold a batch larger than their share. */
  private final Turns turns;

  /** Tracks the bytes that pipelines hold beyond their shares, and pauses reads if necessary. */
  private final Overdrafts overdrafts;

  private final List<MemoryShare> shares = new ArrayList<>();
  private long reservedBytes;

  /** The bytes for all flexible buffers: those whose limits the user has not set. */
  private double availableBytes;

  private double guaranteedFraction = 1;

  /**
   * @param nanoClock as {@link System#nanoTime}
   */
  public MemoryBudget(long heapBytes, LongSupplier nanoClock) {
    this.heapBytes = heapBytes;
    long spare = (long) ((heapBytes - PROCESS_BYTES) * (1 - BUFFERS_OF_HEAP));
    this.isSmall = spare < 2 * OVERSIZED_BATCH_BYTES;
    this.turns =
        new Turns(Math.clamp(spare / OVERSIZED_BATCH_BYTES, 1, Integer.MAX_VALUE), nanoClock);
    this.overdrafts = new Overdrafts(spare / 4, nanoClock);
  }

  /** A budget for the whole heap of this JVM. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(Runtime.getRuntime().maxMemory(), System::nanoTime);
  }

  /** The smallest heap in which these pipelines stay within the budget. */
  public static long leastHeapBytes(Collection<MemoryDemand> demands) {
    double buffers = 0;
    for (MemoryDemand demand : demands) {
      buffers += demand.fixedBytes() + 2 * MIN_FRACTION * demand.flexibleBytes();
    }
    return PROCESS_BYTES + demands.size() * PIPELINE_BYTES + (long) (buffers / BUFFERS_OF_HEAP);
  }

  /** Adds a pipeline, and lowers the shares of the others if necessary. Does not wait. */
  public synchronized MemoryShare join(MemoryDemand demand) {
    MemoryShare share = new MemoryShare(this, demand, turns, overdrafts);
    shares.add(share);
    divide();
    return share;
  }

  synchronized void leave(MemoryShare share) {
    shares.remove(share);
    divide();
  }

  /** Memory that the pipelines cannot use until this reservation is closed. */
  public interface Reservation extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Takes memory for other work, such as a verification. Waits while other reservations exist and
   * all together would exceed a quarter of the heap. Never waits for a pipeline.
   */
  public synchronized Reservation reserve(long bytes) throws InterruptedException {
    while (reservedBytes > 0 && reservedBytes + bytes > heapBytes / 4) {
      wait();
    }
    addReserved(bytes);
    return () -> addReserved(-bytes);
  }

  private synchronized void addReserved(long bytes) {
    reservedBytes += bytes;
    divide();
    notifyAll();
  }

  /**
   * Sets each pipeline's share to the guaranteed fraction. Busy pipelines borrow more again at
   * their next call of {@code adapt}.
   */
  private void divide() {
    double flexibleBytes = 0;
    availableBytes =
        (heapBytes - PROCESS_BYTES - shares.size() * PIPELINE_BYTES) * BUFFERS_OF_HEAP
            - reservedBytes;
    for (MemoryShare share : shares) {
      availableBytes -= share.demand.fixedBytes();
      flexibleBytes += share.demand.flexibleBytes();
    }
    guaranteedFraction =
        availableBytes >= flexibleBytes
            ? 1
            : Math.max(MIN_FRACTION, availableBytes / flexibleBytes / 2);
    for (MemoryShare share : shares) {
      share.fraction = guaranteedFraction;
    }
  }

  /**
   * Lets a busy pipeline borrow memory, and sets the share of an idle pipeline back to the
   * guaranteed fraction.
   *
   * @param filled how much the pipeline's buffers hold, as a fraction of their unreduced size
   */
  synchronized void adapt(MemoryShare share, boolean isBusy, double filled) {
    share.isBusy = isBusy;
    share.fraction =
        isBusy && guaranteedFraction < 1 ? fractionWithBorrowing(share) : guaranteedFraction;
    // Record the fraction that other pipelines cannot borrow. If this share was lowered, its
    // buffers may still hold more than the new limit, and that memory is free only once they
    // drain.
    share.occupied = Math.max(isBusy ? share.fraction : 0, Math.min(share.occupied, filled));
  }

  /**
   * Returns the fraction of its unreduced buffer sizes that a busy pipeline may use. All busy
   * pipelines are entitled to the same fraction, but the borrower gets less while other pipelines
   * still occupy that memory.
   */
  private double fractionWithBorrowing(MemoryShare borrower) {
    double bytesForBusy = availableBytes;
    double busyDemand = 0;
    double free = availableBytes;
    for (MemoryShare each : shares) {
      long demand = each.demand.flexibleBytes();
      if (each.isBusy) {
        busyDemand += demand;
      } else {
        bytesForBusy -= guaranteedFraction * demand;
      }
      if (!each.equals(borrower)) {
        free -= Math.max(guaranteedFraction, each.occupied) * demand;
      }
    }
    double fraction = Math.min(bytesForBusy / busyDemand, free / borrower.demand.flexibleBytes());
    return Math.clamp(fraction, guaranteedFraction, 1);
  }
}
