package dev.millrace.source.mongo.lookup;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Chooses among how many concurrent requests the lookup of one collection is divided. MongoDB reads
 * the documents of a query one after the other, so a query waits for each page that is not in its
 * cache. A busy server or a proxy instead delays each request, so that dividing only adds load. Not
 * thread-safe.
 */
final class LookupParts {
  static final int MAX_PARTS = 8;

  /** A smaller part is not worth a request, and a smaller lookup is too short to be measured. */
  private static final int FEWEST_IDS = 50;

  /**
   * A lookup is divided until it takes about this long for each of its ids. From the cache, it
   * takes a quarter of that.
   */
  private static final long WANTED_NANOS_PER_ID = 60_000;

  /** Large documents take this long to copy and send, which more requests do not shorten. */
  private static final long NANOS_PER_BYTE = 10;

  /** The most lookups that stay whole after dividing has not helped. */
  private static final int LONGEST_PAUSE = 64;

  /** Limits the map, because an application may create new collections endlessly. */
  private static final int MAX_REMEMBERED = 20_000;

  private final Map<Namespace, SlowCollection> slow = new HashMap<>();

  /** A collection that has had a slow lookup. */
  private static final class SlowCollection {
    int parts = 1;

    /** The size and the time of its last undivided lookup. */
    int wholeIds;

    long wholeNanos;

    /** How many further lookups stay whole. */
    int pause;

    /** Begins at 0, because a slow part can also mean that the storage has become slower. */
    int nextPause;

    void measuredWhole(int ids, long nanos, int wantedParts) {
      wholeIds = ids;
      wholeNanos = nanos;
      if (pause > 0) {
        pause--;
      } else {
        parts = wantedParts;
      }
    }

    void measuredPart(int ids, long nanos, int wantedParts) {
      parts = wantedParts;
      boolean isFaster = nanos < 0.75 * wholeNanos;
      boolean isMuchSmaller = ids <= 0.6 * wholeIds;
      if (isFaster) {
        nextPause = 0;
      } else if (isMuchSmaller) {
        parts = 1;
        pause = nextPause;
        nextPause = Math.min(LONGEST_PAUSE, 2 * nextPause + 1);
      }
    }
  }

  /** Returns at least one part. */
  <T> List<List<T>> divide(Namespace collection, List<T> ids) {
    SlowCollection known = slow.get(collection);
    int parts = known == null ? 1 : Math.clamp(ids.size() / FEWEST_IDS, 1, known.parts);
    return IntStream.range(0, parts)
        .mapToObj(i -> ids.subList(i * ids.size() / parts, (i + 1) * ids.size() / parts))
        .toList();
  }

  /**
   * Takes the time of a lookup.
   *
   * @param bytes the size of all its replies
   * @param nanos the time of its slowest part, without the round trip
   */
  void measured(Namespace collection, int ids, long bytes, int parts, long nanos) {
    if (ids < 2 * FEWEST_IDS) {
      return;
    }
    long waitNanos = parts * nanos - bytes * NANOS_PER_BYTE;
    int wanted = Math.clamp(waitNanos / ids / WANTED_NANOS_PER_ID, 1, MAX_PARTS);
    if (wanted == 1 && !slow.containsKey(collection)) {
      return;
    }
    if (slow.size() == MAX_REMEMBERED) {
      slow.clear();
    }
    SlowCollection known = slow.computeIfAbsent(collection, any -> new SlowCollection());
    if (parts == 1) {
      known.measuredWhole(ids, nanos, wanted);
    } else {
      known.measuredPart(ids / parts, nanos, wanted);
    }
  }
}
