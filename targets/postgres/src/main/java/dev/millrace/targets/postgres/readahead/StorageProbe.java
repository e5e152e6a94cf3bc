package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Queries;
import dev.millrace.targets.postgres.readahead.BatchKeys.Keys;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures how long the write of a row would wait for the server's storage. It reads a sample of a
 * batch's rows twice: the second read finds their pages in memory, so the difference is the wait.
 * The server's own figures cannot show that, because {@code track_io_timing} is off by default.
 */
final class StorageProbe {
  private static final int SAMPLE_ROWS = 64;

  private StorageProbe() {}

  /** Returns the number of pages in the server's own cache. */
  static long cachePages(Connection connection) throws SQLException {
    return Long.parseLong(
        Queries.texts(
                connection,
                "SELECT pg_size_bytes(current_setting('shared_buffers')) / current_setting('block_size')::integer")
            .getFirst());
  }

  /** Returns the wait for one row, in nanoseconds. */
  static long waitNanos(Connection connection, KeyedTables finder, BatchKeys batch)
      throws SQLException {
    List<Keys> first = batch.sample(0, SAMPLE_ROWS);
    List<Keys> second = batch.sample(1, SAMPLE_ROWS);
    Map<Namespace, List<KeyedTable>> tables =
        finder.of(
            connection,
            Stream.concat(first.stream(), second.stream())
                .map(Keys::collection)
                .collect(Collectors.toSet()));
    long wait = waitNanos(connection, tables, second);
    // A busy processor can delay one read too, so another sample must confirm a long wait.
    return wait < ReadAheadPolicy.SLOW_ROW_NANOS || first.isEmpty()
        ? wait
        : Math.min(wait, waitNanos(connection, tables, first));
  }

  private static long waitNanos(
      Connection connection, Map<Namespace, List<KeyedTable>> tables, List<Keys> sample)
      throws SQLException {
    long wait = 0;
    for (Keys keys : sample) {
      for (KeyedTable table : tables.getOrDefault(keys.collection(), List.of())) {
        long fromStorage = table.read(connection, keys.ids());
        wait += fromStorage - table.read(connection, keys.ids());
      }
    }
    return wait / Math.max(1, BatchKeys.rows(sample));
  }
}
