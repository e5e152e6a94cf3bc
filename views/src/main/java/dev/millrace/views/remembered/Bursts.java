package dev.millrace.views.remembered;

import dev.millrace.model.ClusterTime;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Tells when a view with totals has a <em>burst</em>: so many changed documents that a whole read
 * and a new load cost less than their differences. Thread-safe.
 */
public final class Bursts {
  /** The estimated time for reading one changed document. */
  static final long NANOS_PER_CHANGE = 50_000;

  /** The estimated time for one document of a whole read. */
  static final long NANOS_PER_SCANNED = 1_000;

  /** So few changes are never a burst, because their round is quick in any case. */
  private static final int SMALL_ROUND_CHANGES = 5_000;

  /** A round costs about as much for one document as a load does for this many. */
  private static final int LOADED_PER_CHANGED = 4;

  /** A burst has ended once no event has come for this long. */
  private static final Duration GAP = Duration.ofSeconds(1);

  /** One for the end of a burst, and one for its last few changes. */
  private static final int READS_WITHOUT_PAUSE = 2;

  private final ViewRules rules;

  /** The cluster time of the event that has last completed a burst. */
  private volatile long burstAt = ClusterTime.NONE;

  private volatile long wholeReadAt = ClusterTime.NONE;
  private boolean wasReadForBurst;
  private long lastEventNanos;
  private long wholeNanos;
  private long wholeEndedNanos;

  /**
   * How many more whole reads may skip their pause. Only a long time without a whole read renews
   * them. Otherwise bursts that keep coming would make MongoDB run the view all the time.
   */
  private int readsWithoutPause = READS_WITHOUT_PAUSE;

  /** How many documents a load downloads; empty before the first. */
  private OptionalLong documents = OptionalLong.empty();

  Bursts(ViewRules rules) {
    this.rules = rules;
    this.lastEventNanos = rules.nanoTime();
  }

  /** Always false until the first whole read has ended, because the size of the view is unknown. */
  public synchronized boolean isBurst(long changes) {
    long size = documents.orElse(wholeNanos / NANOS_PER_SCANNED);
    return wholeReadAt != ClusterTime.NONE
        && changes
            > Math.max(
                SMALL_ROUND_CHANGES,
                Math.max(size / LOADED_PER_CHANGED, wholeNanos / NANOS_PER_CHANGE));
  }

  /** Notes that the events up to this cluster time need a whole read. */
  public synchronized void noteBurst(long time) {
    burstAt = ClusterTime.later(burstAt, time);
  }

  /** Call it when the stream has brought any event for the view. */
  public synchronized void noteEvent() {
    lastEventNanos = rules.nanoTime();
  }

  /**
   * @param covers the cluster time up to which it reflects all events
   */
  synchronized void noteWholeRead(long covers, long nanos, boolean hasSkippedPause) {
    long idleNanos = rules.nanoTime() - nanos - wholeEndedNanos;
    if (hasSkippedPause) {
      readsWithoutPause--;
    } else if (idleNanos > 2 * rules.pauseNanos(wholeNanos)) {
      readsWithoutPause = READS_WITHOUT_PAUSE;
    }
    wholeEndedNanos = rules.nanoTime();
    wasReadForBurst = wholeReadAt != ClusterTime.NONE && awaitsWholeRead();
    wholeReadAt = ClusterTime.later(wholeReadAt, covers);
    wholeNanos = nanos;
  }

  synchronized void noteTotals(long ofDocuments) {
    documents = OptionalLong.of(ofDocuments);
    wasReadForBurst = false;
  }

  /** Whether a whole read will follow, which makes any load or round useless. Takes no lock. */
  boolean awaitsWholeRead() {
    return ClusterTime.isAfter(burstAt, wholeReadAt);
  }

  /** Whether the next changes may be the last few of a burst, which should not wait for a load. */
  synchronized boolean mayHaveRest() {
    return wasReadForBurst;
  }

  /** Whether one more whole read would make the table current, and so deserves no pause. */
  synchronized boolean hasJustEnded() {
    return readsWithoutPause > 0 && (awaitsWholeRead() || wasReadForBurst) && isQuietFor(GAP);
  }

  synchronized boolean isQuietFor(Duration duration) {
    return rules.nanoTime() - lastEventNanos >= duration.toNanos();
  }
}
