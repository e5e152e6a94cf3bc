package dev.millrace.views.query;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A queue that limits how often the same work for a MongoDB view is repeated. An <em>item</em>
 * names the work, such as the id of a document whose rows must be computed. After an item is done,
 * the queue does not return it during a pause that grows with the duration of its query. If the
 * item is offered several times during that pause, it is done only once afterwards. Not
 * thread-safe.
 */
public final class ThrottledQueue<T> {
  /**
   * Limits how long a fast item is paused because it shared a query with a slow one. It is unknown
   * which item made a query slow, so each item gets the pause for the whole query, but only up to
   * this limit. If an equal share of the query's pause exceeds this limit, each item gets that
   * share instead. For example, a pause of 10 s becomes 2 s for each of 100 items, or 5 s for each
   * of two.
   */
  private static final long SHORT_PAUSE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(4);

  /**
   * Pauses below {@code SHORT_PAUSE_LIMIT_NANOS} are this many times as long as {@link
   * ViewRules#pauseNanos} requires. That method limits the load of one repeated query, but several
   * items may change constantly, and the load of their queries adds up.
   */
  private static final int SHORT_PAUSE_FACTOR = 4;

  private static final int MAX_SLOW_ITEMS = 10_000;

  private final ViewRules rules;

  /** The items to do, each with the cluster time of the oldest change event that requires it. */
  private final Map<T, Long> waiting = new LinkedHashMap<>();

  private final Map<T, Long> pausedUntil = new HashMap<>();

  /** The items whose last query was slow. Only a second slow one gives them a long pause. */
  private final Set<T> slow = new HashSet<>();

  /** The size of {@code pausedUntil} after expired pauses were last removed. */
  private int sizeAfterCleanup;

  public ThrottledQueue(ViewRules rules) {
    this.rules = rules;
  }

  /** Queues an item that a change event at cluster time {@code since} requires. */
  public void offer(T item, long since) {
    waiting.merge(item, since, KeyChanges::earlier);
  }

  /**
   * Returns up to {@code count} waiting items that are not paused. They stay in the queue until
   * they are passed to {@code done}.
   */
  public List<T> due(int count) {
    long now = rules.nanoTime();
    return waiting.keySet().stream()
        .filter(it -> now - pausedUntil.getOrDefault(it, now) >= 0)
        .limit(count)
        .toList();
  }

  /**
   * Removes these items from the queue, and starts their pause.
   *
   * @param workNanos how long MongoDB has worked for these items together
   */
  public void done(List<T> items, long workNanos) {
    long now = rules.nanoTime();
    if (pausedUntil.size() > 2 * sizeAfterCleanup) {
      pausedUntil.values().removeIf(until -> now - until >= 0);
      sizeAfterCleanup = pausedUntil.size();
    }
    long total = rules.pauseNanos(workNanos);
    long share = total / Math.max(1, items.size());
    long pause =
        Math.min(
            SHORT_PAUSE_FACTOR * total,
            Math.clamp(share, SHORT_PAUSE_LIMIT_NANOS, LONGEST_PAUSE_NANOS));
    if (slow.size() > MAX_SLOW_ITEMS) {
      slow.clear();
    }
    for (T item : items) {
      waiting.remove(item);
      pausedUntil.put(
          item, now + (slow.remove(item) ? pause : Math.min(pause, SHORT_PAUSE_LIMIT_NANOS)));
      if (pause > SHORT_PAUSE_LIMIT_NANOS) {
        slow.add(item);
      }
    }
  }

  /** The time of the oldest event among these waiting items. */
  long since(Collection<T> items) {
    return items.stream()
        .mapToLong(it -> Objects.requireNonNull(waiting.get(it)))
        .reduce(KeyChanges.NONE_OPEN, KeyChanges::earlier);
  }

  /** The time of the oldest event among all waiting items; {@code NONE_OPEN} if none waits. */
  long openSince() {
    return waiting.values().stream().reduce(KeyChanges.NONE_OPEN, KeyChanges::earlier);
  }

  void clear() {
    waiting.clear();
  }
}
