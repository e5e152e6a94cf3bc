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
 * guaranteed, as the same fraction to all. Busy pipelines borrow equal parts of the other half.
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
  private static final long TURN_BYTES = 64L << 20;

  private final long heapBytes;
  private final Turns turns;
  private final Overdrafts overdrafts;
  private final List<MemoryShare> shares = new ArrayList<>();
  private long reservedBytes;

  /** The bytes for all flexible buffers: those whose limits the user has not set. */
  private double available;

  private double guaranteedFraction = 1;

  /**
   * @param nanoClock as {@link System#nanoTime}
   */
  public MemoryBudget(long heapBytes, LongSupplier nanoClock) {
    this.heapBytes = heapBytes;
    long spare = (long) ((heapBytes - PROCESS_BYTES) * (1 - BUFFERS_OF_HEAP));
    this.turns = new Turns(Math.clamp(spare / TURN_BYTES, 1, Integer.MAX_VALUE), nanoClock);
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

  /** Memory that is taken from the pipelines until it is closed. */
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
   * their next step.
   */
  private void divide() {
    double flexible = 0;
    available =
        (heapBytes - PROCESS_BYTES - shares.size() * PIPELINE_BYTES) * BUFFERS_OF_HEAP
            - reservedBytes;
    for (MemoryShare share : shares) {
      available -= share.demand.fixedBytes();
      flexible += share.demand.flexibleBytes();
    }
    guaranteedFraction =
        available >= flexible ? 1 : Math.max(MIN_FRACTION, available / flexible / 2);
    for (MemoryShare share : shares) {
      share.fraction = guaranteedFraction;
    }
  }

  /**
   * Adapts a share to what its pipeline does.
   *
   * @param filled the fraction of its full buffers that the pipeline occupies
   */
  synchronized void adapt(MemoryShare share, boolean isBusy, double filled) {
    share.isBusy = isBusy;
    share.fraction =
        isBusy && guaranteedFraction < 1 ? fractionWithBorrowing(share) : guaranteedFraction;
    // After a share was lowered, others can borrow the difference only as its buffers empty.
    share.occupied = Math.max(isBusy ? share.fraction : 0, Math.min(share.occupied, filled));
  }

  /**
   * The fraction of its full buffers that a busy pipeline may use. It is the same for all busy
   * pipelines, but lower while others still occupy the memory.
   */
  private double fractionWithBorrowing(MemoryShare borrower) {
    double forBusy = available;
    double busyDemand = 0;
    double free = available;
    for (MemoryShare each : shares) {
      long demand = each.demand.flexibleBytes();
      if (each.isBusy) {
        busyDemand += demand;
      } else {
        forBusy -= guaranteedFraction * demand;
      }
      if (!each.equals(borrower)) {
        free -= Math.max(guaranteedFraction, each.occupied) * demand;
      }
    }
    double fraction = Math.min(forBusy / busyDemand, free / borrower.demand.flexibleBytes());
    return Math.clamp(fraction, guaranteedFraction, 1);
  }
}
