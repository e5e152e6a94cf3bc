package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives a history table the same columns as its collection's table. If a new column is postponed
 * there, it is postponed in the history too, because history rows are copies.
 */
final class HistoryColumns {
  private final Dialect dialect;
  private final Connection connection;
  private final LateColumns late;
  private final ColumnRecovery recovery;
  private final ColumnCatalog catalog;
  private final TableShape parent;
  private final TableColumns history;
  private final String name;

  private final Map<String, String> copies = new LinkedHashMap<>();

  /** The columns that either table lacks. */
  private final List<FieldColumn> waiting = new ArrayList<>();

  /** The names of the columns that the history continues as text. */
  private final Set<String> asText = new HashSet<>();

  private boolean isAnyLate;

  HistoryColumns(
      Dialect dialect,
      Connection connection,
      ColumnReview review,
      TableShape parent,
      TableColumns history) {
    this.dialect = dialect;
    this.connection = connection;
    this.late = review.late();
    this.recovery = review.recovery();
    this.catalog = new ColumnCatalog(dialect, connection);
    this.parent = parent;
    this.history = history;
    this.name = history.name();
  }

  /**
   * Adds a column for each field that has none of the right type in the history.
   *
   * @return for each column that can be copied, its name in the history
   */
  Map<String, String> open(boolean isNew) throws SQLException {
    Set<String> lateInParent = late.postponed().fields(parent.name()).keySet();
    Set<String> present = new HashSet<>(dialect.metadata().columnNames(connection, name));
    Map<String, FieldColumn> known = known(present);
    List<FieldColumn> writable = parent.fields().orElse(List.of());
    List<FieldColumn> wanted = new ArrayList<>(writable);
    if (!lateInParent.isEmpty()) {
      catalog.of(parent.name()).stream()
          .filter(it ->
              lateInParent.contains(it.field())
                  && writable.stream().noneMatch(other -> other.field().equals(it.field())))
          .forEach(wanted::add);
    }
    // A history keeps its columns for good, so it gets one only when its type is known.
    wanted.removeIf(FieldColumn::isUntyped);
    List<FieldColumn> unknown =
        wanted.stream().filter(it -> !known.containsKey(it.field())).toList();
    if (!isNew && !unknown.isEmpty()) {
      if (known.isEmpty()) {
        recovery.adopted(name);
      }
      recovery.claimInHistory(history, unknown).forEach(it -> known.put(it.field(), it));
    }
    boolean mustWait =
        !lateInParent.isEmpty()
            || !known.values().stream().allMatch(it -> present.contains(it.name()));
    List<FieldColumn> added = newColumns(wanted, known, present);
    added.forEach(it -> known.put(it.field(), it));
    if (!added.isEmpty()) {
      add(added, isNew, mustWait, present);
    }
    for (FieldColumn column : wanted) {
      FieldColumn here = Objects.requireNonNull(known.get(column.field()));
      if (writable.contains(column) && present.contains(here.name())) {
        copies.put(column.name(), here.name());
        if (continuesAsText(column, here)) {
          asText.add(column.name());
        }
      } else {
        waiting.add(here);
      }
    }
    late.markLate(
        name,
        wanted.stream().filter(it -> lateInParent.contains(it.field())).toList(),
        LateColumns.UNDER_WAY);
    isAnyLate = !waiting.isEmpty() || !lateInParent.isEmpty();
    return copies;
  }

  /** Returns the history's columns by field, without those that a user has dropped. */
  private Map<String, FieldColumn> known(Set<String> present) throws SQLException {
    List<ColumnEntry> entries = catalog.entries(name);
    Set<String> lateHere =
        entries.stream().anyMatch(ColumnEntry::isMissing)
            ? late.postponed().claimFields(name)
            : Set.of();
    Map<String, FieldColumn> known = new HashMap<>();
    entries.stream()
        .map(ColumnEntry::column)
        .filter(it -> present.contains(it.name()) || lateHere.contains(it.field()))
        .forEach(it -> known.put(it.field(), it));
    return known;
  }

  private List<FieldColumn> newColumns(
      List<FieldColumn> wanted, Map<String, FieldColumn> known, Set<String> present) {
    List<String> taken = new ArrayList<>(present);
    known.values().forEach(it -> taken.add(it.name()));
    taken.addAll(dialect.fixedColumnNames());
    List<FieldColumn> added = new ArrayList<>();
    for (FieldColumn column : wanted) {
      FieldColumn here = known.get(column.field());
      if (here == null || (here.type() != column.valueType() && !continuesAsText(column, here))) {
        String free = HistoryTable.freeColumn(dialect, column.name(), taken);
        taken.add(free);
        added.add(new FieldColumn(column.field(), free, column.valueType()));
      }
    }
    return added;
  }

  private static boolean continuesAsText(FieldColumn column, FieldColumn here) {
    UserType type = column.userType();
    return here.type() == ColumnType.TEXT && type != null && type.conversion().wasTextInHistories();
  }

  /** Whether the history keeps the text of this column, although its values have another type. */
  boolean isCopiedAsText(String column) {
    return asText.contains(column);
  }

  private void add(List<FieldColumn> columns, boolean isNew, boolean mustWait, Set<String> present)
      throws SQLException {
    catalog.remove(name, columns);
    StatementQueue.Task adding =
        () -> {
          if (late.add(name, columns, mustWait)) {
            columns.forEach(it -> present.add(it.name()));
          }
        };
    if (isNew) {
      adding.run();
    } else {
      // Do not queue the ALTER TABLE: a queued statement's error fails the whole transaction. This
      // may be the transaction that starts the pipeline, which, unlike a batch, is not repeated.
      StatementQueue.of(connection).alone(adding);
    }
  }

  /** Records which of these rows need values once the postponed columns exist. */
  void written(Map<String, Row> rows) throws SQLException {
    late.written(name, waiting, rows, fields -> Stream.of(fields.cells()));
  }

  /** Records that these rows need values for the postponed columns, if there are any. */
  void rewritten(List<String> ids) throws SQLException {
    if (isAnyLate) {
      late.postponed().rows().add(name, ids);
    }
  }

  /** Records that all rows need values for the postponed columns, if there are any. */
  void allWritten() throws SQLException {
    if (isAnyLate) {
      late.postponed().rows().addAllOf(parent.name(), name);
    }
  }
}
