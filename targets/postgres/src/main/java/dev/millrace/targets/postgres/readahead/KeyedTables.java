package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.table.TableName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the tables of collections in Millrace's records.
 *
 * @param readers how many readers there can be
 */
record KeyedTables(Dialect dialect, TableName template, int readers) {
  /**
   * Without an index for the key, each short read would scan the table. The same holds for a key of
   * another type, such as {@code char(24)}, because the read compares it as text. And a read locks
   * all partitions of a table with their indexes, so the readers together must stay within an
   * eighth of the server's table of locks.
   */
  private static final String READABLE =
      """
      SELECT u.name, (
        WITH RECURSIVE part (id) AS (
          SELECT to_regclass(u.name)::oid UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id)
        SELECT CASE WHEN count(*) = 1 THEN 2147483647 ELSE floor(
          current_setting('max_locks_per_transaction')::bigint * current_setting('max_connections')::integer
            / 8 / sum(1 + (SELECT count(*) FROM pg_index WHERE indrelid = id)))::integer END
        FROM part) AS most_readers
      FROM unnest(?::text[], ?::text[]) AS u(name, key_column)
      WHERE has_table_privilege(to_regclass(u.name), 'SELECT') AND EXISTS (
        SELECT 1 FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[0]
        WHERE i.indrelid = to_regclass(u.name) AND i.indisvalid AND i.indpred IS NULL AND a.attname = u.key_column
          AND a.atttypid IN ('text'::regtype, 'varchar'::regtype) AND i.indcollation[0] = a.attcollation)
      """;

  /** Returns an entry for each collection, with the tables that can be read by key. */
  Map<Namespace, List<KeyedTable>> of(Connection connection, Set<Namespace> collections)
      throws SQLException {
    Map<Namespace, String> names = new TableNames(dialect, connection, template).known();
    Map<String, List<RelatedTables.Related>> related =
        new RelatedTables(dialect, connection)
            .all().stream()
                .filter(RelatedTables.Related::isCurrent)
                .collect(Collectors.groupingBy(RelatedTables.Related::table));
    Map<Namespace, List<KeyedTable>> found = new HashMap<>();
    for (Namespace collection : collections) {
      List<KeyedTable> tables = new ArrayList<>();
      String name = names.get(collection);
      if (name != null) {
        tables.add(new KeyedTable(dialect.quoted(name), "id", false));
        related.getOrDefault(name, List.of()).forEach(it -> tables.add(keyed(it)));
      }
      found.put(collection, tables);
    }
    Map<String, Integer> most =
        mostReaders(connection, found.values().stream().flatMap(List::stream).toList());
    found.replaceAll((collection, tables) ->
        tables.stream()
            .map(it -> it.forAtMost(most.getOrDefault(it.quotedName(), 0)))
            .filter(it -> it.mostReaders() >= Math.max(1, readers))
            .toList());
    return found;
  }

  private KeyedTable keyed(RelatedTables.Related table) {
    boolean isHistory = table.path().equals(RelatedTables.HISTORY);
    return new KeyedTable(
        dialect.quoted(table.name()), isHistory ? "id" : ChildTables.PARENT, isHistory);
  }

  private Map<String, Integer> mostReaders(Connection connection, List<KeyedTable> tables)
      throws SQLException {
    Map<String, Integer> most = new HashMap<>();
    Queries.select(
        connection,
        READABLE,
        row -> most.put(row.getString(1), row.getInt(2)),
        tables.stream().map(KeyedTable::quotedName).toArray(String[]::new),
        tables.stream().map(KeyedTable::keyColumn).toArray(String[]::new));
    return most;
  }
}
