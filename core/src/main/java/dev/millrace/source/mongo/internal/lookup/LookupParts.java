package dev.millrace.source.mongo.internal.lookup;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Chooses among how many concurrent requests the lookup of one collection is divided. MongoDB reads
 * the documents of a query one after the other, so a query waits for each page that is not in its
 * cache. Not thread-safe.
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

  /** Limits the map, because an application may create new collections endlessly. */
  private static final int MAX_REMEMBERED = 20_000;

  /** The number of parts, for the collections that have more than one. */
  private final Map<Namespace, Integer> slow = new HashMap<>();

  /** Returns at least one part. */
  <T> List<List<T>> divide(Namespace collection, List<T> ids) {
    int parts = Math.clamp(ids.size() / FEWEST_IDS, 1, slow.getOrDefault(collection, 1));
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
    if (slow.size() == MAX_REMEMBERED) {
      slow.clear();
    }
    if (wanted > 1) {
      slow.put(collection, wanted);
    } else {
      slow.remove(collection);
    }
  }
}
