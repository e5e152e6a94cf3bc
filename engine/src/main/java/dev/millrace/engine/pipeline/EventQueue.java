package dev.millrace.engine.pipeline;

import dev.millrace.engine.snapshot.StreamInput;
import dev.millrace.model.Batch;
import java.util.ArrayDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes batches of change events from the thread that reads the source to the thread that delivers
 * them to the target. The queue is limited in bytes. While it is full, reading pauses. An empty
 * queue accepts a batch of any size.
 */
@SuppressWarnings("WaitNotInLoop") // Pipeline.run repeats the wait after an early wake-up.
final class EventQueue implements StreamInput {
  private static final long LONG_POLL_MILLIS = 1_000;

  /**
   * How long a poll of the source may wait for an event, while other work, such as a snapshot,
   * waits for the stream to advance. The wait is short because a poll reports the stream's new
   * position only when it returns. Polling this often costs about 1 % of a CPU core.
   */
  private static final long SHORT_POLL_MILLIS = 50;

  private final LongSupplier limitBytes;
  private final ArrayDeque<Batch> queue = new ArrayDeque<>();
  private long bytes;
  private long lastBytes;
  private boolean closed;
  private boolean isWakeRequested;
  private volatile Urgency urgency = Urgency.NONE;
  private volatile boolean wantsPause;

  /** Separate from the queue's monitor, so that the removal of a batch does not wake the reader. */
  private final Semaphore pauseEnds = new Semaphore(0);

  EventQueue(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Adds the batch, unless the queue is full or closed. Does not block. */
  synchronized boolean offer(Batch batch) {
    if (closed || (bytes + batch.bytes() > limitBytes.getAsLong() && !queue.isEmpty())) {
      return false;
    }
    queue.addLast(batch);
    bytes += batch.bytes();
    lastBytes = batch.bytes();
    notifyAll();
    return true;
  }

  @Override
  public synchronized @Nullable Batch poll() {
    Batch batch = queue.pollFirst();
    if (batch != null) {
      bytes -= batch.bytes();
      notifyAll();
    }
    return batch;
  }

  /** Waits until a batch is removed, at most for {@code millis}. May return early. */
  synchronized void awaitSpace(long millis) throws InterruptedException {
    if (!closed) {
      wait(millis);
    }
  }

  /** As {@link #awaitSpace}, but does not wait if the queue's size already passes the test. */
  synchronized void awaitBytes(LongPredicate isFewEnough, long millis) throws InterruptedException {
    if (!isFewEnough.test(bytes)) {
      awaitSpace(millis);
    }
  }

  /** Ends the current or the next {@link #awaitItem}, because the consumer has other work. */
  synchronized void wake() {
    isWakeRequested = true;
    notifyAll();
  }

  /** How long the reading thread's next poll of the source may wait for an event. */
  long pollMillis() {
    return urgency == Urgency.NONE ? LONG_POLL_MILLIS : SHORT_POLL_MILLIS;
  }

  @Override
  public void hurry(Urgency next) {
    Urgency previous = urgency;
    urgency = next;
    if (next == Urgency.URGENT && previous != next && wantsPause) {
      pauseEnds.release();
    }
  }

  /** Reports whether the reader's next round is still to come. Urgent work overrules that. */
  void requestPause(boolean isWanted) {
    wantsPause = isWanted;
  }

  @Override
  public boolean isPausing() {
    return wantsPause && urgency != Urgency.URGENT;
  }

  /** Waits for urgent work or {@link #close}, at most for {@code millis}. May return early. */
  void awaitPauseEnd(long millis) throws InterruptedException {
    if (pauseEnds.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
      pauseEnds.drainPermits();
    }
  }

  /** Waits for a batch, {@link #wake} or {@link #close}. May return early. */
  synchronized void awaitItem(long millis) throws InterruptedException {
    if (queue.isEmpty() && !closed && !isWakeRequested) {
      wait(millis);
    }
    isWakeRequested = false;
  }

  /**
   * Waits for a call of {@link #wake} or {@link #close}, even if batches are queued. May return
   * early.
   */
  synchronized void awaitWake(long millis) throws InterruptedException {
    if (!isWakeRequested) {
      wait(millis);
    }
    isWakeRequested = false;
  }

  /** Rejects further batches. Queued batches can still be polled. */
  synchronized void close() {
    closed = true;
    pauseEnds.release();
    wake();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized boolean isDrained() {
    return closed && queue.isEmpty();
  }

  /**
   * The size of the most recently added batch, even if it has left the queue. A large batch shows
   * that events are piling up in MongoDB. {@code bytes()} does not show that if a fast target keeps
   * the queue empty.
   */
  synchronized long lastBytes() {
    return lastBytes;
  }

  synchronized long bytes() {
    return bytes;
  }
}
