package dev.millrace.engine.pipeline;

import dev.millrace.engine.CollectionActivity;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts the delivered changes of each collection. A drop or a rename removes the count.
 * Thread-safe.
 */
final class ChangeCounts {
  /** Limits the counts. If a pipeline does not deliver drops, old names are never removed. */
  static final int MAX_COLLECTIONS = 100_000;

  /** The counts, ordered by the time of each collection's last change. */
  private final LinkedHashMap<Namespace, CollectionActivity> counts = new LinkedHashMap<>();

  /** The changes of one batch. Not thread-safe. */
  static final class Tally {
    private final Map<Namespace, int[]> changes = new HashMap<>();
    private final Set<Namespace> ended = new HashSet<>();

    void add(Change change) {
      if ((change instanceof Change.Streamed && change instanceof Change.OnDocument)
          || (change instanceof Change.Renewed row && row.isFromStream())) {
        changes.computeIfAbsent(change.namespace(), first -> new int[1])[0]++;
      } else if (change instanceof Change.Dropped) {
        end(change.namespace());
      } else if (change instanceof Change.Renamed renamed) {
        end(renamed.namespace());
        end(renamed.to());
      }
    }

    void addAll(Tally later) {
      later.ended.forEach(this::end);
      later.changes.forEach((collection, count) ->
          changes.computeIfAbsent(collection, first -> new int[1])[0] += count[0]);
    }

    private void end(Namespace collection) {
      changes.remove(collection);
      ended.add(collection);
    }
  }

  /** Adds a batch that the target has stored. */
  synchronized void add(Tally batch, Instant now) {
    batch.ended.forEach(counts::remove);
    batch.changes.forEach((collection, changes) -> {
      CollectionActivity before = counts.get(collection);
      long sum = changes[0] + (before == null ? 0 : before.changes());
      counts.putLast(collection, new CollectionActivity(sum, now));
    });
    while (counts.size() > MAX_COLLECTIONS) {
      counts.pollFirstEntry();
    }
  }

  synchronized Map<Namespace, CollectionActivity> all() {
    return new HashMap<>(counts);
  }
}
