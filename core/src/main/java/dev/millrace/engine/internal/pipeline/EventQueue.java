package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.internal.snapshot.StreamInput;
import dev.millrace.model.Batch;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The queue between the thread that reads and the one that delivers, bounded in bytes. Full means
 * that reading stops, not that memory grows. One element larger than the whole bound is let into an
 * empty queue, or it could never pass. One producer, one consumer.
 */
@SuppressWarnings("WaitNotInLoop") // The loop is in Pipeline.run.
final class EventQueue implements StreamInput {
  private static final long PATIENT_MILLIS = 1_000;

  /**
   * A waiting read does not see the stream come on, so it must end often; measured: 1 % of a core.
   */
  private static final long HURRIED_MILLIS = 50;

  private final long limitBytes;
  private final ArrayDeque<Batch> queue = new ArrayDeque<>();
  private long bytes;
  private boolean closed;
  private boolean woken;
  private volatile boolean hurried;

  EventQueue(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Takes the batch in unless it is full or closed; never waits. */
  synchronized boolean offer(Batch batch) {
    if (closed || (bytes + batch.bytes() > limitBytes && !queue.isEmpty())) {
      return false;
    }
    queue.addLast(batch);
    bytes += batch.bytes();
    notifyAll();
    return true;
  }

  /** The oldest batch, or null when there is none; never waits. */
  @Override
  public synchronized @Nullable Batch poll() {
    Batch batch = queue.pollFirst();
    if (batch != null) {
      bytes -= batch.bytes();
      notifyAll();
    }
    return batch;
  }

  /** Waits until something was taken out, or for so long; may return early. */
  synchronized void awaitSpace(long millis) throws InterruptedException {
    if (!closed) {
      wait(millis);
    }
  }

  /** Ends the waiting for an item, now or when it next begins: something else is there to do. */
  synchronized void wake() {
    woken = true;
    notifyAll();
  }

  /** How long a read may wait when nothing happens: asked by the reader, set by who delivers. */
  long patienceMillis() {
    return hurried ? HURRIED_MILLIS : PATIENT_MILLIS;
  }

  /** While something waits for the stream to come on, reads that bring nothing return soon. */
  @Override
  public void hurry(boolean now) {
    hurried = now;
  }

  /** Waits until there is something, or it is closed or woken, or for so long. */
  synchronized void awaitItem(long millis) throws InterruptedException {
    if (queue.isEmpty() && !closed && !woken) {
      wait(millis);
    }
    woken = false;
  }

  /** Lets nothing more in; what is in can still be taken. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized boolean isDrained() {
    return closed && queue.isEmpty();
  }

  synchronized long bytes() {
    return bytes;
  }
}
