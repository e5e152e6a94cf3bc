package dev.millrace.sql.retype;

import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.TableOwner;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNote.Retype;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.TypeWatch;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.DocumentCells;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work on one column that has a {@link TypeNote}: its unfinished retype, or else a check
 * whether it needs one. Each step reads the note again, because {@code tables upgrade} can have
 * changed it.
 */
final class ColumnTask {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnTask.class);

  private final Database database;
  private final StateTable state;
  private final Catalog tables;
  private final TypeNotes notes;
  private final DocumentCells documents;
  private final TypeNotes.Key key;
  private final TypeWatch watch;
  private final TypeWatch.Writes writes;
  private final InstantSource clock;

  private @Nullable ColumnRetype retype;
  private @Nullable ColumnCheck check;
  private boolean isReviewDue;

  /** Whether only a value of another type is a reason for the next check. */
  private boolean agrees;

  private Optional<TableOwner> waitsFor = Optional.empty();
  private ColumnCheck.Result checked = ColumnCheck.Result.NONE;

  /**
   * What the last committed step has found; empty for another pipeline's column, or a dropped one.
   */
  private Optional<Known> known = Optional.empty();

  private Optional<Known> uncommitted = Optional.empty();

  private record Known(RetypeMessages messages, TypeNote before, TypeNote note) {}

  /** What a step may do in a table now. */
  enum Access {
    /** The table belongs to another pipeline. */
    NONE,
    /** Other postponed work changes its rows. */
    LATER,
    /** Its rows are incomplete, so they are no evidence. */
    RETYPE,
    RETYPE_AND_CHECK
  }

  /** Decides on the {@link Access} inside the step's transaction. */
  @FunctionalInterface
  interface Permission {
    Access in(TableOwner table) throws SQLException;
  }

  /** The parts that the tasks of one connection share. */
  record Context(
      Database database,
      StateTable state,
      Catalog tables,
      DocumentCells documents,
      InstantSource clock) {}

  ColumnTask(Context context, TypeNotes.Key key) {
    this.database = context.database();
    this.state = context.state();
    this.tables = context.tables();
    this.notes = new TypeNotes(database.dialect(), tables.parts().connection());
    this.documents = context.documents();
    this.key = key;
    this.watch = tables.parts().typed().orElseThrow().typeWatch();
    this.writes = watch.follow(key);
    this.clock = context.clock();
  }

  /**
   * Takes one step, and handles the errors that concern only the table.
   *
   * @param transactions runs the step in a transaction that no batch and no other leader overlaps
   */
  Progress step(Function<Database.Work<Progress>, Progress> transactions, Permission permission) {
    try {
      Progress progress = transactions.apply(connection -> stepInTransaction(permission));
      committed();
      return progress;
    } catch (MillraceException e) {
      tables.mismatches().rolledBack();
      SqlErrors errors = database.dialect().errors();
      if (!(e.getCause() instanceof SQLException cause)
          || errors.classify(cause) == TableError.DATABASE) {
        throw e;
      }
      LOG.debug("working on the type of a column of table {}", key.table(), e);
      known =
          known.or(() -> uncommitted.map(it -> new Known(it.messages(), it.before(), it.before())));
      check = null;
      if (retype != null) {
        return retype.failed(Refusal.of(errors, cause), errors.classify(cause));
      }
      TableError error = errors.classify(cause);
      return error == TableError.LOCK || error == TableError.PASSING
          ? Progress.WAITS
          : Progress.RESTS;
    }
  }

  private Progress stepInTransaction(Permission permission) throws SQLException {
    uncommitted = Optional.empty();
    agrees = false;
    waitsFor = Optional.empty();
    Queries.execute(
        tables.parts().connection(),
        database.dialect().locks().timeoutSql(ExclusiveStatements.SHORT_WAIT));
    TypeNote note = notes.of(key).orElse(null);
    StoredColumn stored =
        note == null ? null : StoredColumn.of(tables.parts(), key, documents).orElse(null);
    if (note == null || stored == null) {
      return withoutColumn(note);
    }
    Access access = permission.in(stored.owner());
    if (access == Access.NONE) {
      return Progress.RESTS;
    }
    RetypeMessages messages = RetypeMessages.of(stored);
    uncommitted = Optional.of(new Known(messages, note, note));
    if (access == Access.LATER) {
      waitsFor = Optional.of(stored.owner());
      writes.stopCollecting();
      return Progress.WAITS;
    }
    ColumnRetype.Step step =
        note.retype().isPresent()
            ? retype().step(stored, takenOver(note))
            : check(stored, note.withDeletes(watch.deletesIn(stored.collection())), access);
    if (agrees && step.note().isOnlyForChecks()) {
      notes.remove(key);
      writes.noted(Optional.empty());
      uncommitted = Optional.empty();
      return Progress.RESTS;
    }
    store(note, step.note());
    writes.noted(Optional.of(step.note()));
    uncommitted = Optional.of(new Known(messages, note, step.note()));
    return step.progress();
  }

  private Progress withoutColumn(@Nullable TypeNote note) throws SQLException {
    if (note == null
        || note.retype().filter(it -> it.pipeline().equals(state.pipeline())).isEmpty()) {
      return Progress.RESTS;
    }
    ColumnRetype.Step step = retype().withoutColumn(note);
    store(note, step.note());
    return step.progress();
  }

  private TypeNote takenOver(TypeNote note) {
    return note.with(note.retype().orElseThrow().of(state.pipeline()));
  }

  private ColumnRetype retype() {
    check = null;
    checked = ColumnCheck.Result.NONE;
    if (retype == null) {
      retype = new ColumnRetype(tables, key, writes, clock);
    }
    return retype;
  }

  private ColumnRetype.Step check(StoredColumn stored, TypeNote note, Access access)
      throws SQLException {
    retype = null;
    if (access != Access.RETYPE_AND_CHECK
        || note.acceptsOtherTypes()
        || !ColumnCheck.appliesTo(stored)) {
      check = null;
      checked = ColumnCheck.Result.NONE;
      return new ColumnRetype.Step(note, Progress.RESTS);
    }
    if (check == null) {
      var _ = writes.takeOtherType();
    }
    ColumnCheck running =
        Objects.requireNonNullElseGet(
            check, () -> new ColumnCheck(stored, isReviewDue ? ColumnCheck.Result.NONE : checked));
    Progress progress = running.step(stored, note);
    check = progress == Progress.RESTS ? null : running;
    if (progress != Progress.RESTS) {
      return new ColumnRetype.Step(note, progress);
    }
    checked = running.result();
    isReviewDue = false;
    agrees = checked.conclusion() instanceof TypeEvidence.Agrees && !writes.takeOtherType();
    return checked.conclusion() instanceof TypeEvidence.Follows(ColumnType type)
        ? new ColumnRetype.Step(
            note.beginning(
                new Retype(
                    state.pipeline(),
                    TypeNote.Phase.REQUESTED,
                    type,
                    "",
                    TypeNote.Origin.EVIDENCE,
                    false)),
            Progress.CONTINUES)
        : new ColumnRetype.Step(note, Progress.RESTS);
  }

  private void store(TypeNote before, TypeNote next) throws SQLException {
    if (!next.equals(before)) {
      notes.set(key, next);
      notes.updateFormat(state);
    }
  }

  private void committed() {
    tables.mismatches().committed();
    known = uncommitted;
    if (retype != null) {
      retype.committed();
    }
    known.ifPresent(this::log);
    if (!isRetyping()) {
      retype = null;
    }
  }

  private void log(Known step) {
    TypeNote note = step.note();
    if (step.before().retype().isEmpty()) {
      note.retype()
          .ifPresent(
              it -> LOG.info("{}: {}", database.name(), step.messages().underWay(it).message()));
    }
    if (!note.last().equals(step.before().last())) {
      step.messages().changed(note.last().orElseThrow()).in(database.name()).log(ColumnTask.class);
    }
    if (!note.failure().isEmpty() && step.before().failure().isEmpty()) {
      step.messages().abandoned(note.failure()).in(database.name()).log(ColumnTask.class);
    }
    checked
        .betterType()
        .ifPresent(it -> tables.parts().warnings().add(step.messages().misleading(it).finding()));
  }

  boolean isRetyping() {
    return known.flatMap(it -> it.note().retype()).isPresent();
  }

  /** Returns whether a batch has written a reason for a check since the last call. */
  boolean takeWrites() {
    boolean hasAny = writes.takeAny();
    return agrees ? writes.takeOtherType() : hasAny;
  }

  /** See {@link ColumnRetype#takeConvertedRows}. */
  long takeConvertedRows() {
    return retype == null ? 0 : retype.takeConvertedRows();
  }

  /** Makes the next check begin from scratch, because its evidence so far may be outdated. */
  void restartCheck() {
    check = null;
    isReviewDue = true;
  }

  Optional<Namespace> collection() {
    return known.map(it -> it.messages().collection());
  }

  String field() {
    return key.field();
  }

  /** The table whose other postponed work has kept the last step from its own. */
  Optional<TableOwner> waitsFor() {
    return waitsFor;
  }

  /** Whether the last check has ended at a row, from which the next one continues. */
  boolean hasRefutingRow() {
    return checked.refutingId() != null;
  }

  /** See {@link ColumnRetype#obstacle}. */
  Optional<Refusal> obstacle() {
    return retype == null ? Optional.empty() : retype.obstacle();
  }

  /** Describes the unfinished retype. */
  Optional<Finding> progress() {

    return known.flatMap(it ->
        it.note()
            .retype()
            .map(running ->
                obstacle()
                    .map(it.messages()::blocked)
                    .orElseGet(() -> it.messages().underWay(running))));
  }

  List<TypeNotice> notices() {
    List<TypeNotice> notices = new ArrayList<>();
    known.ifPresent(it -> {
      RetypeMessages messages = it.messages();
      it.note()
          .last()
          .ifPresent(change ->
              notices.add(
                  new TypeNotice.Changed(
                      messages.collection(),
                      messages.path(),
                      change.time(),
                      messages.changed(change).finding(Finding.Level.OK))));
      checked
          .betterType()
          .ifPresent(type ->
              notices.add(
                  new TypeNotice.Needed(
                      messages.collection(),
                      messages.path(),
                      messages.type(),
                      messages.misleading(type).finding())));
    });
    return notices;
  }
}
