package dev.millrace.targets.postgres.readahead;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * A table that has rows for the keys of a collection: its own table, a child table or its history.
 *
 * @param quotedName with the schema
 * @param keyColumn the column that has the key; an index begins with it
 * @param isHistory whether only the row without {@code valid_to} is of interest
 * @param mostReaders for how many readers at once the server has enough locks
 */
record KeyedTable(String quotedName, String keyColumn, boolean isHistory, int mostReaders) {
  static final Duration TIME_LIMIT = Duration.ofSeconds(5);

  KeyedTable(String quotedName, String keyColumn, boolean isHistory) {
    this(quotedName, keyColumn, isHistory, Integer.MAX_VALUE);
  }

  KeyedTable forAtMost(int readers) {
    return new KeyedTable(quotedName, keyColumn, isHistory, readers);
  }

  /**
   * These settings end with the transaction, so they also suit a pooler. The plan must use the
   * index whatever the statistics say, and read page by page, as the write will. The time limit
   * stays below {@code transaction_timeout}, which would end the session.
   */
  private static final String SETTINGS =
      """
      SELECT set_config('statement_timeout', least(%s,
          ceil(250 * extract(epoch FROM nullif(current_setting('transaction_timeout', true), '0')::interval)))::integer::text, true),
        set_config('lock_timeout', '100', true),
        set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
        set_config('jit', 'off', true), set_config('max_parallel_workers_per_gather', '0', true);
      """
          .formatted(TIME_LIMIT.toMillis());

  /**
   * Makes the server load the pages that a write of these keys needs, in one round trip. A
   * reference to the whole row also loads the values that are stored outside it. No value leaves
   * the server.
   *
   * @return the server's time for that, in nanoseconds
   */
  long read(Connection connection, List<String> ids) throws SQLException {
    String query =
        """
        SELECT /* read ahead */ extract(epoch FROM clock_timestamp() - statement_timestamp())::float8, count(held.*)
        FROM %s AS held WHERE held.%s = ANY (?::text[])%s\
        """
            .formatted(quotedName, keyColumn, isHistory ? " AND held.valid_to IS NULL" : "");
    try (PreparedStatement statement = connection.prepareStatement(SETTINGS + query)) {
      statement.setObject(1, ids.toArray(String[]::new));
      statement.execute();
      statement.getMoreResults();
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        return Math.round(row.getDouble(1) * 1e9);
      }
    }
  }
}
