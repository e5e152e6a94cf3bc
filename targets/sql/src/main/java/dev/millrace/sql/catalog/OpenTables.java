package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.table.Table;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Caches the open table of each collection, and closes the least recently used ones. */
final class OpenTables {
  /**
   * Limits the open tables. Their prepared statements take about 10 KiB each, and a deployment may
   * have ten thousand collections.
   */
  private static final int MAX_OPEN = 200;

  /**
   * The limit for a database server. It is higher, because opening a table there costs round trips,
   * and an open table holds no prepared statements.
   */
  private static final int MAX_OPEN_REMOTE = 2_000;

  private final Map<Namespace, Table> open =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  /** The same tables, for other threads than the one that writes. */
  private final Map<Namespace, Table> shared = new ConcurrentHashMap<>();

  private final Dialect dialect;
  private final Connection connection;
  private final StatementQueue queue;

  OpenTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.queue = StatementQueue.of(connection);
  }

  @Nullable Table get(Namespace namespace) {
    return open.get(namespace);
  }

  void put(Namespace namespace, Table table) {
    open.put(namespace, table);
    shared.put(namespace, table);
  }

  /**
   * Like {@link #get}, for any thread. The writing thread can close the returned table at any
   * moment.
   */
  @Nullable Table peek(Namespace namespace) {
    return shared.get(namespace);
  }

  Set<Namespace> collections() {
    return open.keySet();
  }

  void makeRoom() throws SQLException {
    if (open.size() >= (queue.canHold() ? MAX_OPEN_REMOTE : MAX_OPEN)) {
      close(open.keySet().iterator().next());
    }
  }

  void close(Namespace namespace) throws SQLException {
    shared.remove(namespace);
    Table table = open.remove(namespace);
    if (table != null) {
      table.close();
    }
  }

  /**
   * Returns the collections whose {@code OptionalColumns} another program has changed since their
   * tables were opened. Ignores tables that do not exist, as after a rollback.
   */
  Set<Namespace> altered() throws SQLException {
    Set<Namespace> found = new LinkedHashSet<>();
    queue.together(
        open.entrySet(),
        entry -> {
          TableShape shape = entry.getValue().shape();
          Optional<OptionalColumns> now =
              dialect.metadata().optionalColumns(connection, shape.name());
          if (now.isPresent() && !now.get().equals(shape.columns())) {
            found.add(entry.getKey());
          }
        });
    return found;
  }
}
