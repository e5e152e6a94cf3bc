package dev.millrace.sql.retype;

import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.LockAttempts;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNote.Origin;
import dev.millrace.sql.state.TypeNote.Phase;
import dev.millrace.sql.state.TypeNote.Retype;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.TableRows;
import dev.millrace.sql.table.TypeWatch;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes one retype through its {@linkplain Phase phases}. It fills a second column, and puts that
 * in the place of the first when no row is left, so readers see either all old values or all new
 * ones.
 *
 * <p>Each step is one transaction, and no batch may run during a step. Call {@link #committed} or
 * {@link #failed} after it.
 */
final class ColumnRetype {
  /** From this many rows that batches have written meanwhile, these come before the pass. */
  private static final int MANY_WRITTEN = 20_000;

  private static final String LOSES = "it would lose values";

  private final Catalog tables;
  private final TypeNotes.Key key;
  private final TypeWatch.Writes writes;
  private final LockAttempts locks;
  private final InstantSource clock;
  private IdWalk walk = IdWalk.from(null);

  /** The phase that {@link #walk} belongs to. */
  private @Nullable Phase walked;

  private Runnable afterCommit = () -> {};
  private boolean isChangingColumn;
  private long convertedRows;
  private @Nullable Refusal obstacle;

  /** Why a step that was rolled back ends the retype. */
  private @Nullable String failure;

  /** The note to store, and how to continue. */
  record Step(TypeNote note, Progress progress) {}

  ColumnRetype(Catalog tables, TypeNotes.Key key, TypeWatch.Writes writes, InstantSource clock) {
    this.tables = tables;
    this.key = key;
    this.writes = writes;
    this.locks = new LockAttempts(tables.parts(), key.table());
    this.clock = clock;
  }

  /** Why the last step could not do its work; empty if it could. */
  Optional<Refusal> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  /** Returns how many documents' rows were converted since the last call. */
  long takeConvertedRows() {
    long rows = convertedRows;
    convertedRows = 0;
    return rows;
  }

  Step step(StoredColumn stored, TypeNote note) throws SQLException {
    Retype retype = note.retype().orElseThrow();
    obstacle = null;
    isChangingColumn = false;
    afterCommit = () -> {};
    if (retype.phase() != walked || (walked == Phase.FILLING && !writes.isComplete())) {
      restart(stored, retype.phase());
    }
    return switch (retype.phase()) {
      case REQUESTED -> failure == null ? begin(stored, note, retype) : abandon(note, failure);
      case FILLING -> failure == null ? fill(stored, note, retype) : abandon(note, failure);
      case ABANDONED -> dropSecondColumn(note, note.in(Phase.TIDYING));
      case TIDYING -> tidy(stored, note);
    };
  }

  private void restart(StoredColumn stored, Phase phase) {
    walk = IdWalk.from(null);
    walked = phase;
    if (phase == Phase.FILLING) {
      writes.collect(stored.collection());
    } else {
      writes.stopCollecting();
    }
  }

  /** Ends the retype of a column that no longer exists. */
  Step withoutColumn(TypeNote note) throws SQLException {
    writes.stopCollecting();
    return dropSecondColumn(note, note.abandoned("its column no longer exists").ended());
  }

  private Step begin(StoredColumn stored, TypeNote note, Retype retype) throws SQLException {
    if (stored.dialect().retyping().isPublished(stored.connection(), key.table())) {
      return changeColumn(stored, note, retype, () -> changeInPlace(stored, retype));
    }
    List<String> statements = new ArrayList<>(dropSql());
    statements.addAll(
        new ColumnCatalog(stored.dialect(), stored.connection())
            .addSql(key.table(), List.of(stored.as(key.newColumn(), retype))));
    return locks
        .attempt(statements)
        .map(
            it -> it.why().needsPerson() ? abandon(note, it.why().reason()) : waits(note, it.why()))
        .orElseGet(() -> continues(note.in(Phase.FILLING)));
  }

  private Step fill(StoredColumn stored, TypeNote note, Retype retype) throws SQLException {
    if (!hasSecondColumn()) {
      return continues(note.in(Phase.REQUESTED));
    }
    boolean isOfWrites = walk.isAtEnd() || writes.ids().size() >= MANY_WRITTEN;
    List<String> ids =
        isOfWrites ? writes.ids().stream().limit(walk.size()).toList() : walk.page(stored);
    StoredValues.Page page = new StoredValues(stored).read(ids);
    FieldColumn second = stored.as(key.newColumn(), retype);
    ValueCopy copy = new ValueCopy(stored, second);
    Optional<String> objection = objection(page, copy, retype);
    if (objection.isPresent()) {
      return abandon(note, objection.get());
    }
    if (stored.hasRest()) {
      // The old column can have the only copy of a value that the new one holds in another form.
      DocumentRewrite.toWhole(stored.dialect(), stored.connection(), key.table())
          .rows(page.values().stream().filter(StoredValue::isHeld).map(StoredValue::id).toList());
    }
    copy.write(page);
    afterCommit =
        () -> {
          convertedRows += page.ids().size();
          page.ids().forEach(writes.ids()::remove);
          walk = isOfWrites ? walk.withLargerPages() : walk.beyond(page.ids());
        };
    if (!walk.isAtEnd() || page.ids().size() < writes.ids().size()) {
      return continues(note);
    }
    return changeColumn(stored, note, retype, () -> replace(stored, second));
  }

  private static Optional<String> objection(StoredValues.Page page, ValueCopy copy, Retype retype) {
    if (!retype.mayLose() && page.values().stream().anyMatch(copy::loses)) {
      return Optional.of(LOSES);
    }
    boolean isRefuted =
        retype.origin() == Origin.EVIDENCE
            && page.values().stream()
                .anyMatch(it -> it.isLive() && !it.isPlaceholder() && !it.mayBe(retype.type()));
    return isRefuted ? Optional.of("its field has values of other types again") : Optional.empty();
  }

  /**
   * The statements that give the column its new type and values. Returns false if it would lose
   * some.
   */
  @FunctionalInterface
  private interface Change {
    boolean make() throws SQLException;
  }

  /**
   * Locks the table first, so that no user can attach something to a column that is then dropped.
   */
  private Step changeColumn(StoredColumn stored, TypeNote note, Retype retype, Change change)
      throws SQLException {
    Dialect dialect = stored.dialect();
    Connection connection = stored.connection();
    Optional<LockAttempts.Miss> miss = locks.attempt(dialect.retyping().lockSql(key.table()));
    if (miss.isPresent()) {
      return miss.get().why().needsPerson()
          ? abandon(note, miss.get().why().reason())
          : waits(note, miss.get().why());
    }
    FieldColumn next = stored.as(stored.column().name(), retype);
    List<String> inTheWay = stored.uses();
    if (retype.origin() != Origin.EVIDENCE && !inTheWay.isEmpty()) {
      inTheWay = dialect.retyping().obstacles(connection, key.table(), stored.column(), next);
    }
    if (!inTheWay.isEmpty()) {
      return abandon(note, "these objects depend on it: " + String.join(", ", inTheWay));
    }
    isChangingColumn = true;
    if (!change.make()) {
      return abandon(note, LOSES);
    }
    new ColumnCatalog(dialect, connection).replace(key.table(), next);
    new ColumnNumbers(dialect, connection).forget(key.table());
    tables.close(stored.collection());
    tables.mismatches().retyped(stored.collection(), stored.path());
    return continues(
        note.changed(
            new TypeNote.Change(
                clock.instant(),
                RetypeMessages.typeOf(stored.column()),
                RetypeMessages.typeOf(next))));
  }

  private boolean replace(StoredColumn stored, FieldColumn second) throws SQLException {
    for (String sql :
        stored
            .dialect()
            .retyping()
            .replaceSql(stored.connection(), key.table(), stored.column(), second)) {
      Queries.execute(stored.connection(), sql);
    }
    return true;
  }

  /**
   * For a table that cannot have a second column. Its lock hides the column until all rows are
   * filled.
   */
  private boolean changeInPlace(StoredColumn stored, Retype retype) throws SQLException {
    Connection connection = stored.connection();
    FieldColumn next = stored.as(stored.column().name(), retype);
    Queries.execute(connection, "SAVEPOINT millrace_retype");
    if (stored.hasRest()) {
      DocumentRewrite.toWhole(stored.dialect(), connection, key.table()).all(TableRows.ALL);
    }
    for (String sql :
        stored
            .dialect()
            .ddl()
            .changeColumnTypesSql(connection, key.table(), Map.of(stored.column(), next))) {
      Queries.execute(connection, sql);
    }
    new ColumnCatalog(stored.dialect(), connection).replace(key.table(), next);
    StoredValues values = new StoredValues(stored);
    ValueCopy copy = new ValueCopy(stored, next);
    for (IdWalk all = IdWalk.from(null); !all.isAtEnd(); ) {
      StoredValues.Page page = values.readEmptied(all.page(stored));
      if (objection(page, copy, retype).isPresent()) {
        Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_retype");
        return false;
      }
      copy.write(page);
      all = all.beyond(page.ids());
      convertedRows += page.ids().size();
    }
    return true;
  }

  private Step dropSecondColumn(TypeNote note, TypeNote afterwards) throws SQLException {
    List<String> statements = dropSql();
    Optional<LockAttempts.Miss> miss =
        statements.isEmpty() ? Optional.empty() : locks.attempt(statements);
    return miss.map(it -> waits(note, it.why())).orElseGet(() -> continues(afterwards));
  }

  private boolean hasSecondColumn() throws SQLException {
    SqlMetadata metadata = tables.parts().dialect().metadata();
    Connection connection = tables.parts().connection();
    return metadata.exists(connection, key.table())
        && metadata.hasColumn(connection, key.table(), key.newColumn());
  }

  private List<String> dropSql() throws SQLException {
    Dialect dialect = tables.parts().dialect();
    return hasSecondColumn()
        ? List.of(
            "ALTER TABLE %s DROP COLUMN %s"
                .formatted(dialect.quoted(key.table()), dialect.quotedColumn(key.newColumn())))
        : List.of();
  }

  private Step tidy(StoredColumn stored, TypeNote note) throws SQLException {
    List<String> ids = walk.page(stored);
    if (ids.isEmpty()) {
      return continues(note.ended());
    }
    new RowTidying(tables, stored).tidy(ids);
    afterCommit = () -> walk = walk.beyond(ids);
    return continues(note);
  }

  private static Step continues(TypeNote note) {
    return new Step(note, Progress.CONTINUES);
  }

  private Step waits(TypeNote note, Refusal why) {
    obstacle = why;
    return new Step(note, Progress.WAITS);
  }

  private static Step abandon(TypeNote note, String reason) {
    return continues(note.abandoned(reason));
  }

  void committed() {
    afterCommit.run();
    afterCommit = () -> {};
  }

  /** Handles a step that was rolled back. */
  Progress failed(Refusal why, TableError error) {
    afterCommit = () -> {};
    if (error == TableError.TIME_LIMIT && !isChangingColumn && walk.size() > 1) {
      walk = walk.withSmallerPages();
      return Progress.CONTINUES;
    }
    boolean canAbandon = failure == null && (walked == Phase.REQUESTED || walked == Phase.FILLING);
    if (canAbandon && error != TableError.LOCK && error != TableError.PASSING) {
      failure = why.reason();
      return Progress.CONTINUES;
    }
    obstacle = why;
    return Progress.WAITS;
  }
}
