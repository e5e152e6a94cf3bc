package dev.millrace.internal.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks overdrafts: the bytes that pipelines hold beyond their shares of the heap, because
 * documents were larger than expected. If that endangers the heap, the other pipelines read nothing
 * more until the excess is delivered, because they may be about to read the same large documents.
 * Thread-safe.
 *
 * <p>One pipeline alone never pauses the others, and the pause has a time limit.
 */
final class Overdrafts {
  private record Overdraft(long bytes, long sinceNanos) {}

  private final long limitBytes;
  private final LongSupplier nanoClock;
  private final Map<MemoryShare, Overdraft> open = new HashMap<>();

  Overdrafts(long limitBytes, LongSupplier nanoClock) {
    this.limitBytes = limitBytes;
    this.nanoClock = nanoClock;
  }

  /**
   * Records how much a pipeline holds beyond its share.
   *
   * @param bytes the excess; 0 or less ends the overdraft
   */
  synchronized void set(MemoryShare share, long bytes) {
    if (bytes <= 0) {
      open.remove(share);
      return;
    }
    Overdraft before = open.get(share);
    open.put(
        share, new Overdraft(bytes, before == null ? nanoClock.getAsLong() : before.sinceNanos()));
  }

  /**
   * Whether this pipeline must pause reading. A pipeline with an overdraft continues: it may need
   * more events to deliver what it holds.
   */
  synchronized boolean pauses(MemoryShare share) {
    if (open.size() < 2 || open.containsKey(share)) {
      return false;
    }
    long now = nanoClock.getAsLong();
    int pipelines = 0;
    long bytes = 0;
    for (Overdraft each : open.values()) {
      if (now - each.sinceNanos() < Turns.EXPIRES_AFTER.toNanos()) {
        pipelines++;
        bytes += each.bytes();
      }
    }
    return pipelines > 1 && bytes > limitBytes;
  }
}
