package dev.millrace.views.query;

import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The part of the heap that all views of a process share. Each buffer has a {@link Claim}, which
 * counts the bytes that it holds at present. Thread-safe.
 *
 * <p>Each {@link Use} has a quarter of the budget, so that no kind of buffer starves another. A
 * small buffer always fits, whatever the others hold.
 */
public final class ViewMemory {
  /** The pipelines' own buffers leave a third of the heap free; see {@code MemoryBudget}. */
  static final ViewMemory OF_PROCESS = new ViewMemory(Runtime.getRuntime().maxMemory() / 5);

  private static final long SMALL_BYTES = 128 << 10;

  /** A claim reports smaller changes late, so that it takes no lock for each document. */
  private static final long STEP_BYTES = 8 << 10;

  /** The buffers of a large load need about this much to work at a good speed. */
  private static final long BYTES_PER_LOAD = 16 << 20;

  /** As many as the readers of a pipeline's snapshots, by default. */
  private static final int FEWEST_LOADS = 4;

  /** What a buffer is for, and what its owner does if it does not fit. */
  public enum Use {
    /** The keys of changes that wait. The view is read whole, or the stream waits. */
    CHANGES,
    /** Replies, and what a load or a round is sorting. They shrink, or move to a file. */
    BUFFERS,
    /** What a scratch file keeps in memory between two uses. It moves to the file. */
    IDLE_FILES,
    /** What a round needs all at once. The round {@linkplain Claim#await waits}. */
    ROUNDS
  }

  private final long bytesPerUse;
  private final Map<Use, Long> heldByUse = new EnumMap<>(Use.class);
  private final Semaphore loads;

  /** The open claims that have called {@link Claim#await}, with the thread of each. */
  private final Map<Claim, Thread> rounds = new HashMap<>();

  /** One round may exceed the budget. Otherwise, rounds that each hold a part could all wait. */
  private @Nullable Thread exceeding;

  public ViewMemory(long bytes) {
    bytesPerUse = bytes / Use.values().length;
    loads = new Semaphore(Math.clamp(bytes / BYTES_PER_LOAD, FEWEST_LOADS, Integer.MAX_VALUE));
  }

  public Claim claim(Use use) {
    return new Claim(use);
  }

  /** The {@link Claim#room} of a new buffer. */
  public long room(Use use) {
    return new Claim(use).room();
  }

  public synchronized long heldBytes() {
    return heldByUse.values().stream().mapToLong(it -> it).sum();
  }

  /** Returns false if too many large loads run. Otherwise {@link #endLoad} must follow. */
  public boolean tryBeginLoad() {
    return loads.tryAcquire();
  }

  public void endLoad() {
    loads.release();
  }

  /** The bytes of one buffer. One thread at a time may use it, but any thread may close it. */
  public final class Claim implements AutoCloseable {
    private final Use use;
    private long held;
    private long reported;
    private boolean fits = true;
    private boolean isClosed;

    private Claim(Use use) {
      this.use = use;
    }

    /** Counts the buffer's present size, and returns whether that is within its {@link #room}. */
    public boolean hold(long bytes) {
      if (!fits || bytes == 0 || Math.abs(bytes - reported) >= STEP_BYTES) {
        synchronized (ViewMemory.this) {
          count(bytes);
          fits = bytes <= room();
        }
      }
      return fits;
    }

    /** How large the buffer may be: half of what the others leave, so that the next finds some. */
    public long room() {
      synchronized (ViewMemory.this) {
        return Math.max(SMALL_BYTES, leftByOthers() / 2);
      }
    }

    /** Waits until the buffer may grow to this size, and counts it. */
    public void await(long bytes) {
      if (bytes < reported + STEP_BYTES) {
        return;
      }
      Thread own = Thread.currentThread();
      synchronized (ViewMemory.this) {
        rounds.put(this, own);
        while (bytes > room() && !own.equals(exceeding)) {
          if (exceeding == null) {
            exceeding = own;
          } else {
            try {
              ViewMemory.this.wait();
            } catch (InterruptedException e) {
              own.interrupt();
              throw MongoFailures.closed("reading the rows of views", null);
            }
          }
        }
        count(bytes);
      }
    }

    private long leftByOthers() {
      long left = bytesPerUse - heldByUse.getOrDefault(use, 0L) + held;
      if (use == Use.ROUNDS) {
        // The round that exceeds the budget comes on top of it, or all others would wait for it.
        for (Map.Entry<Claim, Thread> it : rounds.entrySet()) {
          left += it.getValue().equals(exceeding) ? it.getKey().held : 0;
        }
      }
      return left;
    }

    private void count(long bytes) {
      reported = bytes;
      if (!isClosed) {
        heldByUse.merge(use, bytes - held, Long::sum);
        held = bytes;
      }
    }

    @Override
    public void close() {
      synchronized (ViewMemory.this) {
        count(0);
        isClosed = true;
        if (rounds.remove(this) != null) {
          exceeding = rounds.containsValue(exceeding) ? exceeding : null;
          ViewMemory.this.notifyAll();
        }
      }
    }
  }
}
