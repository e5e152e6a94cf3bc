package dev.millrace.sql.table;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.FormerTables;
import dev.millrace.sql.state.PrivateNotes;
import dev.millrace.sql.state.PrivateNotes.Note;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.RelatedTables.Related;
import dev.millrace.table.DeclaredTypes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Warns of tables with rows from before a field became private, at each start until the rows are
 * deleted. Millrace leaves that decision to the user, because the rows are the only copy of old
 * states and of dropped collections.
 *
 * <p>Every method works inside the open transaction.
 */
public final class PrivateRows {
  private static final String PAST_STATES = "valid_to IS NOT NULL";

  private final Dialect dialect;
  private final Connection connection;
  private final DeclaredTypes source;
  private final ColumnWarnings warnings;
  private final PrivateNotes notes;

  public PrivateRows(
      Dialect dialect, Connection connection, DeclaredTypes source, ColumnWarnings warnings) {
    this.dialect = dialect;
    this.connection = connection;
    this.source = source;
    this.warnings = warnings;
    this.notes = new PrivateNotes(dialect, connection);
  }

  public void create() throws SQLException {
    notes.create();
  }

  /**
   * Records the present private fields, for a new table or after a snapshot has replaced all rows.
   */
  public void renewed(Namespace namespace, String table) throws SQLException {
    notes.set(table, new Note(source.privatePaths(namespace), ""));
  }

  /** Whether a field has become private since a snapshot last replaced all rows of the table. */
  public boolean mayHaveClearValues(Namespace namespace, String table) throws SQLException {
    List<String> paths = source.privatePaths(namespace);
    return !paths.isEmpty() && !notes.of(table).orElse(Note.NONE).paths().containsAll(paths);
  }

  /**
   * Warns of the rows that a snapshot has not replaced.
   *
   * @param areKeptBySettings false if only rows of rejected documents have stayed
   */
  public void warnOfKeptClearValues(String table, String condition, boolean areKeptBySettings) {
    warnings.privateValuesInKeptRows(table, condition, areKeptBySettings);
  }

  /**
   * Records that any field may have clear values, because the table has rows of another program.
   */
  public void takenOver(String table) throws SQLException {
    notes.set(table, Note.NONE);
  }

  /**
   * Removes fields that are no longer private from the entries of a table and its history in {@code
   * millrace_private_fields}, before clear values are written.
   */
  public void opened(Namespace namespace, String table, boolean hasHistory) throws SQLException {
    List<String> paths = source.privatePaths(namespace);
    reduceNote(table, paths);
    if (hasHistory) {
      reduceNote(historyOf(table), paths);
    }
  }

  private void reduceNote(String table, List<String> paths) throws SQLException {
    Optional<Note> note = notes.of(table);
    if (note.isEmpty() && paths.isEmpty()) {
      notes.set(table, Note.NONE);
    } else if (note.isPresent() && !paths.containsAll(note.get().paths())) {
      List<String> still = note.get().paths().stream().filter(paths::contains).toList();
      notes.set(table, new Note(still, note.get().clearUntil()));
    }
  }

  public void dropped(String table) throws SQLException {
    notes.remove(table);
  }

  public void renamed(String table, String name) throws SQLException {
    notes.copy(table, name);
    dropped(table);
  }

  /** Records that a snapshot has ended all states with clear values in the table's history. */
  public void historyRenewed(Namespace namespace, String table) throws SQLException {
    String history = historyOf(table);
    List<String> paths = source.privatePaths(namespace);
    Optional<Note> before = notes.of(history);
    if (before.isPresent()) {
      boolean werePrivate = before.get().paths().containsAll(paths);
      notes.set(
          history, new Note(paths, werePrivate ? before.get().clearUntil() : lastEnd(history)));
    }
    review(namespace, history, PAST_STATES);
  }

  private String historyOf(String table) throws SQLException {
    return new RelatedTables(dialect, connection)
        .of(table, RelatedTables.HISTORY)
        .orElseThrow()
        .name();
  }

  private String lastEnd(String history) throws SQLException {
    String sql =
        "SELECT coalesce(CAST(%s AS TEXT), '') FROM %s WHERE "
            .formatted(
                dialect.dml().laterOf("max(valid_to)", dialect.dml().timestampParameter()),
                dialect.quoted(history));
    AtomicReference<String> last = new AtomicReference<>("");
    new KeyRanges(connection, dialect, history)
        .forEach(range ->
            Queries.select(
                connection,
                sql + range,
                row -> last.set(row.getString(1)),
                "".equals(last.get()) ? null : last.get()));
    return Objects.requireNonNull(last.get());
  }

  /** Checks the tables that no snapshot will replace. */
  public void reviewKept(Map<Namespace, String> tables, CopyState snapshots) throws SQLException {
    for (Map.Entry<Namespace, String> entry : tables.entrySet()) {
      CollectionCopy copy = snapshots.collections().get(entry.getKey());
      if (copy == null || !(copy.isPending() || copy.status() == CollectionCopy.Status.DONE)) {
        review(entry.getKey(), entry.getValue(), TableRows.ALL);
      }
    }
  }

  /**
   * Checks all histories, including those that are switched off or belong to dropped collections.
   */
  public void reviewHistories(Map<Namespace, String> tables) throws SQLException {
    Map<String, Namespace> owners = new HashMap<>();
    tables.forEach((namespace, table) -> owners.put(table, namespace));
    FormerTables former = new FormerTables(dialect, connection);
    for (Related each : new RelatedTables(dialect, connection).all()) {
      if (each.path().equals(RelatedTables.HISTORY)) {
        Namespace present = owners.get(each.table());
        Optional<Namespace> owner =
            present == null ? former.ownerOf(each.table()) : Optional.of(present);
        // If the history's collection was not recorded, assume that the table was named after it.
        review(
            owner.orElseGet(() -> new Namespace("*", each.table())),
            each.name(),
            each.isCurrent() ? PAST_STATES : TableRows.ALL);
      }
    }
  }

  /**
   * @param unreached the condition for the rows that no snapshot replaces
   */
  private void review(Namespace namespace, String table, String unreached) throws SQLException {
    List<String> paths = source.privatePaths(namespace);
    if (paths.isEmpty() || !dialect.metadata().exists(connection, table)) {
      return;
    }
    Note note = notes.of(table).orElse(null);
    if (note == null) {
      // There is no record of which fields were private when these rows were written. Warn only
      // once, because the rows may have no clear values, and only the user can know that.
      if (mayHaveRows(table, TableRows.ALL)) {
        warnings.privateRowsUnknown(namespace, table, paths, unreached);
      }
      notes.set(table, new Note(paths, ""));
    } else if (!note.paths().containsAll(paths)) {
      if (mayHaveRows(table, TableRows.ALL)) {
        warnings.privateValuesKept(namespace, table);
      }
    } else if (!note.clearUntil().isEmpty()) {
      String old = "valid_to <= '%s'".formatted(note.clearUntil().replace("'", "''"));
      if (mayHaveRows(table, old)) {
        warnings.privateValuesInHistory(namespace, table, old);
      } else {
        notes.set(table, new Note(note.paths(), ""));
      }
    }
  }

  /**
   * Whether a row matches. Also true if the table cannot be read, which must not stop the start.
   * The query is rolled back to free its locks.
   */
  private boolean mayHaveRows(String table, String condition) throws SQLException {
    AtomicBoolean found = new AtomicBoolean();
    StatementQueue.of(connection).alone(() -> found.set(hasRowsOrFails(table, condition)));
    return found.get();
  }

  private boolean hasRowsOrFails(String table, String condition) throws SQLException {
    Queries.execute(connection, "SAVEPOINT millrace_private");
    boolean found = true;
    try {
      found = new KeyRanges(connection, dialect, table).hasRowWhere(condition);
    } catch (SQLException e) {
      if (!dialect.errors().classify(e).mayAffectOnlyOneTable()) {
        throw e;
      }
    }
    Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_private");
    Queries.execute(connection, "RELEASE SAVEPOINT millrace_private");
    return found;
  }
}
