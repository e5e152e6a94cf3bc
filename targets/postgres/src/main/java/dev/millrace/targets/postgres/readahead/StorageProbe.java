package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.readahead.BatchKeys.Keys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures how long the write of a row would wait for the server's storage. It reads a sample of a
 * batch's rows twice: the second read finds their pages in memory, so the difference is the wait.
 * The server's own figures cannot show that, because {@code track_io_timing} is off by default.
 */
record StorageProbe(Database main, KeyedTables finder) {
  private static final int SAMPLE_ROWS = 64;
  private static final String DOING = "measuring the storage of";

  /** Returns the number of pages in the server's own cache. */
  long cachePages() {
    String sql =
        "SELECT pg_size_bytes(current_setting('shared_buffers')) / current_setting('block_size')::integer";
    return Long.parseLong(main.read(DOING, it -> Queries.texts(it, sql)).getFirst());
  }

  /** Returns the wait for one row, in nanoseconds. */
  long waitNanos(BatchKeys batch) {
    List<Keys> first = batch.sample(0, SAMPLE_ROWS);
    List<Keys> second = batch.sample(1, SAMPLE_ROWS);
    Set<Namespace> sampled =
        Stream.concat(first.stream(), second.stream())
            .map(Keys::collection)
            .collect(Collectors.toSet());
    Map<Namespace, List<KeyedTable>> tables = main.read(DOING, it -> finder.of(it, sampled));
    long wait = waitNanos(tables, second);
    // A busy processor can delay one read too, so another sample must confirm a long wait.
    return wait < ReadAheadPolicy.SLOW_ROW_NANOS || first.isEmpty()
        ? wait
        : Math.min(wait, waitNanos(tables, first));
  }

  /** Each table has its own transaction, because a server can limit the time of one. */
  private long waitNanos(Map<Namespace, List<KeyedTable>> tables, List<Keys> sample) {
    long wait = 0;
    for (Keys keys : sample) {
      for (KeyedTable table : tables.getOrDefault(keys.collection(), List.of())) {
        wait +=
            main.read(
                DOING,
                it -> {
                  long fromStorage = table.read(it, keys.ids());
                  return fromStorage - table.read(it, keys.ids());
                });
      }
    }
    return wait / Math.max(1, BatchKeys.rows(sample));
  }
}
