package dev.millrace.targets.iceberg.writer;

import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * When {@link Maintenance} visits each {@linkplain VacantTables#isDropped dropped} table. The
 * pipeline's state does not list these tables: each start finds them by their labels.
 */
final class DroppedTables {
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(30);

  private final Duration pause;
  private final Map<String, Instant> dueByName = new HashMap<>();
  private final Map<String, Instant> orphansDueByName = new HashMap<>();

  DroppedTables(LakeOptions options) {
    this.pause = Collections.min(List.of(options.keepSnapshots().dividedBy(4), LONGEST_PAUSE));
  }

  /** Adds a table that may be dropped. The first visit finds that out. */
  void add(String name) {
    dueByName.put(name, Instant.MIN);
  }

  void remove(String name) {
    dueByName.remove(name);
    orphansDueByName.remove(name);
  }

  /** Those that have waited longest come first. */
  List<String> due(Instant now) {
    return dueByName.entrySet().stream()
        .filter(it -> !it.getValue().isAfter(now))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** However many tables wait, they cost the catalog at most one request a second. */
  void visited(String name, Instant now) {
    dueByName.put(name, now.plus(pause).plusSeconds(dueByName.size()));
  }

  /** Returns true at most once in each interval. */
  boolean claimOrphanSearch(String name, Instant now, Duration interval) {
    boolean isDue = now.isAfter(orphansDueByName.getOrDefault(name, Instant.MIN));
    if (isDue) {
      orphansDueByName.put(name, now.plus(interval));
    }
    return isDue;
  }
}
