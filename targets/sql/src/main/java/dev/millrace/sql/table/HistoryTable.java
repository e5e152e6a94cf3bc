package dev.millrace.sql.table;

import static dev.millrace.sql.database.KeyRanges.ROW_BY_ROW;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SkippedWrites;
import dev.millrace.sql.database.SkippedWrites.Write;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.PrivateNotes;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps every state of each row in a history table. {@code valid_from} is the time of the change
 * that produced the state, and {@code valid_to} that of the next change, or null.
 *
 * <p>The states of a row never overlap. A change can be older than the history, as after the resume
 * position was set back. It then gets the latest time of the pipeline's earlier changes.
 *
 * <p>The history outlives the collection's table, so its columns are recorded separately. A field
 * whose type has changed gets a second column in the history.
 */
public final class HistoryTable implements RelatedRows {
  private static final String FROM = "valid_from";
  private static final String TO = "valid_to";

  /**
   * A value for the {@code lookup} parameters, which end a subquery. It lets the server choose the
   * join, whereas {@link KeyRanges#ROW_BY_ROW} forces one lookup per row. Used in statements whose
   * plans the server caches.
   */
  private static final String ANY_JOIN = "";

  private final Connection connection;
  private final Dialect dialect;
  private final TableShape source;
  private final ColumnCatalog catalog;
  private final String name;
  private final HistoryColumns fields;
  private final SkippedWrites skipped;
  private final boolean mayHaveRest;

  /** Whether the history is new, or was switched off for a time. */
  private final boolean isBehind;

  /**
   * The SQL for the values in the row {@code held} of the collection's table. {@code
   * historyColumns} has the names of their columns in the history.
   */
  private final List<String> sourceColumns = new ArrayList<>();

  private final List<String> historyColumns = new ArrayList<>();

  /** For each field's column in the collection's table, its name in the history. */
  private final Map<String, String> copies;

  /**
   * A statement that begins or ends states. The caller can append conditions to both texts.
   *
   * @param missed the FROM and WHERE clauses that select its rows. Afterwards they find none,
   *     unless a trigger has skipped the write
   */
  private record StateChange(Write write, String sql, String missed) {}

  /** Creates the table if it does not exist. {@link #catchUp} or {@link #replaced} must follow. */
  HistoryTable(
      Connection connection,
      Dialect dialect,
      Namespace namespace,
      FieldRules rules,
      TableShape source,
      TableNames names,
      ColumnReview review,
      SkippedWrites skipped)
      throws SQLException {
    this.skipped = skipped;
    this.connection = connection;
    this.dialect = dialect;
    this.source = source;
    this.mayHaveRest = review.storesRest();
    this.catalog = new ColumnCatalog(dialect, connection);
    RelatedTables related = new RelatedTables(dialect, connection);
    Optional<RelatedTables.Related> known = related.of(source.name(), RelatedTables.HISTORY);
    boolean exists = known.isPresent() && dialect.metadata().exists(connection, known.get().name());
    if (known.isPresent() && !exists) {
      related.remove(known.get());
      catalog.remove(known.get().name());
    }
    this.name =
        exists
            ? known.get().name()
            : names.formerOrUnused(wantedName(source.name()), ColumnOrder.Kind.HISTORY);
    boolean isNew = !exists && !dialect.metadata().exists(connection, name);
    if (isNew) {
      createTable();
    }
    if (!exists) {
      related.add(source.name(), RelatedTables.HISTORY, name);
    }

    this.fields =
        new HistoryColumns(
            dialect, connection, review, source, TableColumns.none(namespace, name, rules));
    this.copies = fields.open(isNew);
    copy("id", "id");
    copy("document", "document");
    copy(TableShape.MISMATCHES, TableShape.MISMATCHES);
    copies.forEach(this::copy);
    widen();
    dialect.ddl().ensureReplicaIdentity(connection, name, isNew);
    // A table that was emptied together with the records does not show that its documents were
    // deleted. The snapshot then ends the states of those that were.
    this.isBehind =
        exists
            ? !known.get().isCurrent()
            : isNew || TableRows.hasRowWhere(connection, table(), TableRows.ALL);
    if (exists && isBehind) {
      related.setCurrent(known.get(), true);
    }
  }

  public static String wantedName(String table) {
    return table + "_history";
  }

  private void createTable() throws SQLException {
    Queries.enqueue(
        connection,
        "CREATE TABLE %s (id %s NOT NULL, document %s, %s %s, %s %s, %s %s)"
            .formatted(
                quoted(),
                dialect.metadata().declaredType(connection, source.name(), "id"),
                source.columns().documentType(),
                TableShape.MISMATCHES,
                dialect.columnValues().mismatchesType(),
                FROM,
                dialect.ddl().timestampType(),
                TO,
                dialect.ddl().timestampType()));
    dialect.ddl().closeToAnonymous(connection, name);
    Queries.enqueue(connection, dialect.ddl().createIndexSql(connection, name, List.of("id", TO)));
    catalog.remove(name);
    new PrivateNotes(dialect, connection).copy(source.name(), name);
  }

  private void widen() throws SQLException {
    dialect.ddl().widenForCopy(connection, source.name(), name, copies);
  }

  private void copy(String from, String to) {
    String value = "held." + dialect.quotedColumn(from);
    sourceColumns.add(
        source.fields().orElse(List.of()).stream()
            .filter(it -> it.name().equals(from))
            .findFirst()
            .map(it ->
                fields.isCopiedAsText(from)
                    ? "CAST(%s AS TEXT)".formatted(value)
                    : dialect.columnValues().asValueType(it, value))
            .orElse(value));
    historyColumns.add(dialect.quotedColumn(to));
  }

  public static String freeColumn(Dialect dialect, String wanted, List<String> taken) {
    String free = wanted;
    for (int i = 2; isTaken(dialect, free, taken); i++) {
      free = dialect.fitting(wanted + "_" + i);
    }
    return free;
  }

  private static boolean isTaken(Dialect dialect, String wanted, List<String> taken) {
    return taken.stream().anyMatch(other -> dialect.isSameName(wanted, other));
  }

  private String quoted() {
    return dialect.quoted(name);
  }

  /** Returns an expression for the second in which the row {@code held} last changed. */
  private String changed() {
    return dialect.dml().wholeSeconds("held.changed_at");
  }

  private String table() {
    return dialect.quoted(source.name());
  }

  /** Returns the SQL condition for a row that is not marked as deleted. */
  private String notDeletedCondition() {
    return source.columns().hasDeletedAt() ? "held.deleted_at IS NULL" : "held.id IS NOT NULL";
  }

  /** Returns an expression for {@code valid_to} that is never earlier than {@code valid_from}. */
  private String end(String time) {
    return dialect.dml().laterOf(time, "past.valid_from");
  }

  /**
   * Returns SQL that ends each current state whose row in the collection's table has another
   * document or is marked as deleted. The caller can append conditions on {@code past.id}, the
   * history row's id.
   */
  private StateChange endChangedStates(String time, String lookup) {
    return endStates(
        "(SELECT %s FROM %s AS held WHERE held.id = past.id)".formatted(end(time), table()),
        """
        EXISTS (SELECT 1 FROM %s AS held WHERE held.id = past.id
          AND NOT (%s AND CAST(held.document AS TEXT) = CAST(past.document AS TEXT)) %s)\
        """
            .formatted(table(), notDeletedCondition(), lookup));
  }

  private StateChange endStates(String end, String condition) {
    String where = "WHERE past.valid_to IS NULL AND " + condition;
    return new StateChange(
        Write.UPDATE,
        "UPDATE %s AS past SET valid_to = %s %s".formatted(quoted(), end, where),
        "FROM %s AS past %s".formatted(quoted(), where));
  }

  /**
   * Returns SQL that updates each current state in place if its columns differ from its row in the
   * collection's table. This happens if a row is written again with the same document, as by a
   * snapshot that fills new columns. The caller can append conditions on {@code past.id}.
   */
  private String refreshColumnsSql() {
    return """
    UPDATE %s AS past SET (%s) = (SELECT %s FROM %s AS held WHERE held.id = past.id)
    WHERE past.valid_to IS NULL AND EXISTS (SELECT 1 FROM %s AS held WHERE held.id = past.id AND NOT %s)\
    """
        .formatted(
            quoted(),
            String.join(", ", historyColumns),
            String.join(", ", sourceColumns),
            table(),
            table(),
            dialect
                .dml()
                .areSame(sourceColumns, historyColumns.stream().map(it -> "past." + it).toList()));
  }

  /**
   * Returns SQL that begins a state for each row without a current one, if Millrace wrote the row.
   * The caller can append conditions on {@code held.id}, the id in the collection's table.
   */
  private StateChange beginStates(String time, String lookup) {
    String lastEnd =
        "(SELECT max(past.valid_to) FROM %s AS past WHERE past.id = held.id)".formatted(quoted());
    String rows =
        """
        FROM %s AS held WHERE changed_at IS NOT NULL AND %s
          AND NOT EXISTS (SELECT 1 FROM %s AS past WHERE past.id = held.id AND past.valid_to IS NULL %s)\
        """
            .formatted(table(), notDeletedCondition(), quoted(), lookup);
    return new StateChange(
        Write.INSERT,
        "INSERT INTO %s (%s, valid_from) SELECT %s, %s %s"
            .formatted(
                quoted(),
                String.join(", ", historyColumns),
                String.join(", ", sourceColumns),
                dialect.dml().laterOf(time, lastEnd),
                rows),
        rows);
  }

  /**
   * Returns SQL that ends the states of deleted rows. Conditions on {@code past.id} can follow.
   *
   * @param time a SQL expression for the time of the change
   */
  private StateChange endDeletedStates(String time, String lookup) {
    return endStates(
        end(time),
        "NOT EXISTS (SELECT 1 FROM %s AS held WHERE held.id = past.id AND %s %s)"
            .formatted(table(), notDeletedCondition(), lookup));
  }

  /**
   * Records the present state of all rows, if the history is new or was switched off for a time.
   */
  void catchUp() throws SQLException {
    if (!isBehind) {
      return;
    }
    fields.allWritten();
    if (!TableRows.hasRowWhere(connection, table(), TableRows.ALL)
        && !TableRows.hasRowWhere(connection, quoted(), TableRows.ALL)) {
      return;
    }
    String lastChange =
        dialect.dml().wholeSeconds("(SELECT max(changed_at) FROM %s)".formatted(table()));
    // Run these statements at once, so that a range that times out can be retried in smaller parts.
    // If they were queued, a timeout would fail the transaction, and the transaction that starts a
    // pipeline is not repeated as a batch is.
    StatementQueue.of(connection)
        .alone(() -> {
          makeDocumentsWhole();
          forAll(endDeletedStates(lastChange, ROW_BY_ROW));
          forAll(endChangedStates(changed(), ROW_BY_ROW));
          forAll(beginStates(changed(), ROW_BY_ROW));
        });
  }

  @Override
  public void written(Map<String, Row> rows) throws SQLException {
    fields.written(rows);
    widen();
    forIds(endChangedStates(changed(), ANY_JOIN), rows.keySet());
    ManyIds.update(connection, refreshColumnsSql() + " AND past.id IN", rows.keySet());
    forIds(beginStates(changed(), ANY_JOIN), rows.keySet());
    Map<String, List<String>> goneByTime = new HashMap<>();
    rows.forEach((id, row) -> {
      if (row instanceof Row.Gone) {
        goneByTime
            .computeIfAbsent(RowVersion.instant(row.version()), any -> new ArrayList<>())
            .add(id);
      }
    });
    for (Map.Entry<String, List<String>> gone : goneByTime.entrySet()) {
      forIds(
          endDeletedStates(dialect.columnValues().time(), ANY_JOIN),
          gone.getValue(),
          gone.getKey());
    }
  }

  /** Updates the current states of these rows, whose columns have changed without a new state. */
  void refresh(List<String> ids) throws SQLException {
    fields.rewritten(ids);
    ManyIds.update(connection, refreshColumnsSql() + " AND past.id IN", ids);
  }

  @Override
  public void removed(String version) throws SQLException {
    atTime(endDeletedStates(dialect.columnValues().time(), ROW_BY_ROW), version);
  }

  @Override
  public void replaced(String version) throws SQLException {
    fields.allWritten();
    makeDocumentsWhole();
    widen();
    removed(version);
    // The states begin at the rename, because the rows had another collection's name before.
    String arrival = dialect.dml().laterOf(changed(), dialect.columnValues().time());
    atTime(endChangedStates(arrival, ROW_BY_ROW), version);
    atTime(beginStates(arrival, ROW_BY_ROW), version);
  }

  /** Ends all current states, and keeps the history table. */
  @Override
  public void dropped(String version) throws SQLException {
    atTime(endStates(end(dialect.columnValues().time()), "1 = 1"), version);
  }

  /** States need whole documents. Rows lack them if they were written without a history. */
  private void makeDocumentsWhole() throws SQLException {
    if (mayHaveRest) {
      DocumentRewrite.toWhole(dialect, connection, source.name()).all(TableRows.ALL);
    }
  }

  private void atTime(StateChange change, String version) throws SQLException {
    forAll(change, RowVersion.instant(version));
  }

  private void forAll(StateChange change, Object... parameters) throws SQLException {
    // An insert reads the collection's table, and an update reads the history.
    KeyRanges ranges =
        new KeyRanges(connection, dialect, change.write() == Write.INSERT ? source.name() : name);
    ranges.execute(change.sql(), parameters);
    skipped.requireNone(name, change.write(), change.missed(), ranges);
  }

  private void forIds(StateChange change, Collection<String> ids, Object... parameters)
      throws SQLException {
    ManyIds.update(connection, change.sql() + " AND id IN", ids, parameters);
    skipped.requireNone(name, change.write(), change.missed() + " AND id IN", ids);
  }

  @Override
  public void close() {
    // Nothing to close: no statement stays open.
  }
}
