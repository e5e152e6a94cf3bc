package dev.millrace.internal.memory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Lets only a few pipelines at a time hold a batch that exceeds their share, in order of arrival.
 * Such a batch has a large document or a whole transaction. Thread-safe.
 *
 * <p>This permit is called a turn. It expires, so that a target that does not answer delays the
 * others only briefly.
 */
final class Turns {
  static final Duration EXPIRES_AFTER = Duration.ofSeconds(10);
  private static final long CHECK_EXPIRY_MILLIS = 100;

  private final int atOnce;
  private final LongSupplier nanoClock;
  private final Queue<Thread> waiting = new ArrayDeque<>();
  private final Map<MemoryShare, Long> beganAtNanos = new HashMap<>();

  Turns(int atOnce, LongSupplier nanoClock) {
    this.atOnce = atOnce;
    this.nanoClock = nanoClock;
  }

  /**
   * Waits for a turn. Returns at once if the pipeline has one, for example from looking up a large
   * document.
   */
  synchronized void await(MemoryShare share) throws InterruptedException {
    Thread self = Thread.currentThread();
    waiting.add(self);
    try {
      while (!(isOneFree() && self.equals(waiting.peek())) && !beganAtNanos.containsKey(share)) {
        wait(CHECK_EXPIRY_MILLIS);
      }
      beganAtNanos.put(share, nanoClock.getAsLong());
    } finally {
      waiting.remove(self);
      notifyAll();
    }
  }

  private boolean isOneFree() {
    long now = nanoClock.getAsLong();
    beganAtNanos.values().removeIf(began -> now - began >= EXPIRES_AFTER.toNanos());
    return beganAtNanos.size() < atOnce;
  }

  synchronized void end(MemoryShare share) {
    if (beganAtNanos.remove(share) != null) {
      notifyAll();
    }
  }
}
