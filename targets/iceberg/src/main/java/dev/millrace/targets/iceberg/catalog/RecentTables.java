package dev.millrace.targets.iceberg.catalog;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.Table;

/**
 * Caches loaded tables, so that one commit and the maintenance after it need to load each table
 * from the catalog only once. Thread-safe.
 */
final class RecentTables {
  /**
   * How long a loaded table is reused. The time is limited because a {@code Table} object contains
   * storage credentials from the catalog, and these credentials expire.
   */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /**
   * A cached table and the time when it was cached. The reference is soft, because the metadata of
   * hundreds of tables may not fit in the heap.
   */
  private record Loaded(SoftReference<Table> table, long atNanos) {}

  private final Map<String, Loaded> tables = new ConcurrentHashMap<>();

  void put(String name, Table table) {
    tables.put(name, new Loaded(new SoftReference<>(table), System.nanoTime()));
  }

  Optional<Table> get(String name) {
    return Optional.ofNullable(tables.get(name))
        .filter(it -> System.nanoTime() - it.atNanos() < MAX_AGE_NANOS)
        .map(it -> it.table().get());
  }

  void forget(String name) {
    tables.remove(name);
  }

  void clear() {
    tables.clear();
  }
}
