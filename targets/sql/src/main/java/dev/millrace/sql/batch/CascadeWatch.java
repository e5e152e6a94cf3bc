package dev.millrace.sql.batch;

import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.ForeignKeys;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.state.DeadLetters;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Detects, within one transaction, that a cascade has deleted the row of a rejected document. That
 * outdated row may still refer to its former parent. A retry of the dead letter restores the row,
 * but not the rows that the cascade deleted below it.
 */
final class CascadeWatch {
  private final Dialect dialect;
  private final Connection connection;
  private final Catalog tables;
  private final DeadLetters deadLetters;

  /** The ids of the rejected documents that had rows before the deletes. */
  private final Map<Namespace, Set<String>> watched = new HashMap<>();

  CascadeWatch(Dialect dialect, Connection connection, Catalog tables, DeadLetters deadLetters) {
    this.dialect = dialect;
    this.connection = connection;
    this.tables = tables;
    this.deadLetters = deadLetters;
  }

  void beforeDeletes(Namespace collection, ForeignKeys keys, WaitingRows waiting)
      throws SQLException {
    for (Namespace reached : keys.reachedByDeletes(collection)) {
      if (!keys.cascades(reached)
          || !(deadLetters.mayHaveAny(reached)
              || waiting.hasAny(it -> it.collection().equals(reached)))) {
        continue;
      }
      Set<String> ids = new HashSet<>(deadLetters.idsWithDocuments(connection, reached));
      ids.addAll(waiting.idsWithDocuments(reached));
      Set<String> stored = withRows(reached, ids);
      watched.computeIfAbsent(reached, any -> new HashSet<>()).addAll(stored);
    }
  }

  /** The collections that have lost such a row. Call it when all dead letters are stored. */
  List<Namespace> damaged() throws SQLException {
    List<Namespace> damaged = new ArrayList<>();
    for (Map.Entry<Namespace, Set<String>> each : watched.entrySet()) {
      Set<String> ids = each.getValue();
      ids.retainAll(new HashSet<>(deadLetters.idsWithDocuments(connection, each.getKey())));
      if (!withRows(each.getKey(), ids).equals(ids)) {
        damaged.add(each.getKey());
      }
    }
    return damaged;
  }

  private Set<String> withRows(Namespace collection, Set<String> ids) throws SQLException {
    Set<String> found = new HashSet<>();
    Optional<String> table = tables.nameOf(collection);
    if (table.isPresent()) {
      ManyIds.select(
          connection,
          "SELECT id FROM %s WHERE id IN".formatted(dialect.quoted(table.get())),
          ids,
          "",
          row -> found.add(row.getString(1)));
    }
    return found;
  }
}
