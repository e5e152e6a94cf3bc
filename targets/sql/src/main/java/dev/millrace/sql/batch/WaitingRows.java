package dev.millrace.sql.batch;

import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.StatementQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rows of the open transaction that violate a constraint which later rows may satisfy, such as
 * a foreign key. They become dead letters only if they still fail when all others are written.
 */
final class WaitingRows {
  private final Rejections rejections;
  private final Connection connection;
  private final Catalog tables;

  /** Each row with its last error. A delete that was not tried yet has none. */
  private Map<RowChange, Optional<SQLException>> rows = new LinkedHashMap<>();

  WaitingRows(Rejections rejections, Connection connection, Catalog tables) {
    this.rejections = rejections;
    this.connection = connection;
    this.tables = tables;
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  void add(RowChange row, SQLException error) {
    rows.put(row, Optional.of(error));
  }

  void postpone(RowChange delete) {
    rows.put(delete, Optional.empty());
  }

  boolean hasAny(Predicate<RowChange> which) {
    return rows.keySet().stream().anyMatch(which);
  }

  List<String> idsWithDocuments(Namespace collection) {
    return rows.keySet().stream()
        .filter(it -> it.collection().equals(collection) && !it.isDelete())
        .map(RowChange::id)
        .toList();
  }

  void discard(Predicate<RowChange> which) {
    rows.keySet().removeIf(which);
  }

  /** Call it at a savepoint, and run the result after a rollback to it. */
  Runnable prepareUndo() {
    Map<RowChange, Optional<SQLException>> earlier = new LinkedHashMap<>(rows);
    return () -> rows = earlier;
  }

  /** Tries the selected rows again. Those that are still rejected keep waiting. */
  void retry(Predicate<RowChange> which) throws SQLException {
    Map<RowChange, Optional<SQLException>> tried = new LinkedHashMap<>(rows);
    tried.keySet().removeIf(which.negate());
    if (tried.isEmpty()) {
      return;
    }
    StatementQueue.of(connection)
        .alone(() -> {
          Map<RowChange, SQLException> rejected =
              new RowConflicts(rejections.database().dialect(), connection, tables, tried)
                  .resolve();
          discard(tried::containsKey);
          rejected.forEach(this::add);
          tried.keySet().removeAll(rejected.keySet());
          for (List<RowChange> written : RowChange.byCollection(tried.keySet()).values()) {
            rejections
                .deadLetters()
                .accepted(connection, written.getFirst().collection(), RowChange.ids(written));
          }
        });
  }

  /** Writes or rejects each of the selected rows. */
  void settle(Predicate<RowChange> which) throws SQLException {
    retry(which);
    Map<RowChange, SQLException> rejected = new LinkedHashMap<>();
    rows.forEach((row, error) -> {
      if (which.test(row)) {
        rejected.put(row, error.orElseThrow());
      }
    });
    discard(which);
    rejections.store(connection, tables, rejected);
  }
}
