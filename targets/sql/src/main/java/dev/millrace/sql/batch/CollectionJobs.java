package dev.millrace.sql.batch;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.PrivateFields;
import dev.millrace.sql.batch.BatchTransaction.Parts;
import dev.millrace.sql.batch.BatchTransaction.RolledBackByTable;
import dev.millrace.sql.batch.BatchTransaction.Savepoints;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.sql.database.TableError;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the work of a transaction so that an error in one table does not stop the others. The first
 * attempt uses no savepoints, which is faster. After an error of one table, the sink repeats the
 * transaction with {@code Savepoints.PER_TABLE}: each collection then has a savepoint, and is
 * suspended if its table rejects writes.
 *
 * <p>If the {@link StatementQueue} can hold statements back to send them together, several
 * collections share round trips, and an error does not show which one caused it. So the repeated
 * transaction halves the list of jobs under savepoints, keeping their order, until it has found the
 * job that fails.
 */
final class CollectionJobs {
  private static final String SAVEPOINT = "millrace_collection";

  private final Parts parts;
  private final Connection connection;
  private final StatementQueue queue;
  private final Checkpoint through;
  private final Savepoints savepoints;
  private final WaitingRows waiting;

  /** The collections whose writes rolled back an earlier attempt, each with the reason. */
  private final Map<Namespace, String> toSuspend;

  private boolean isWriting;

  /** The queued jobs, which will share round trips. */
  private final List<Job> jobs = new ArrayList<>();

  /** The collections that have rows in {@link #jobs}. */
  private final Set<Namespace> withRows = new HashSet<>();

  /** Work on one collection, which does not depend on the tables of others. */
  private record Job(Namespace name, Task task) {}

  CollectionJobs(
      Parts parts,
      Connection connection,
      Checkpoint through,
      Savepoints savepoints,
      Map<Namespace, String> toSuspend,
      WaitingRows waiting) {
    this.waiting = waiting;
    this.parts = parts;
    this.connection = connection;
    this.queue = StatementQueue.of(connection);
    this.through = through;
    this.savepoints = savepoints;
    this.toSuspend = toSuspend;
  }

  boolean isWriting() {
    return isWriting;
  }

  /** Classifies an error that may have come from the statements of a collection. */
  TableError classifyTableError(Exception failure) {
    return switch (failure) {
      case SQLException e -> dialect().errors().classify(e);
      // Another database object has the table's name, which affects only this collection.
      case MillraceException e when e.failure().code().equals(dialect().code("TABLE")) ->
          TableError.TABLE;
      default -> TableError.DATABASE;
    };
  }

  private Dialect dialect() {
    return parts.database().dialect();
  }

  void add(Namespace name, Task task) {
    jobs.add(new Job(name, () -> unlessSuspended(name, task)));
  }

  boolean hasRowsOf(Namespace name) {
    return withRows.contains(name);
  }

  void addRows(Namespace name, Task task) {
    withRows.add(name);
    jobs.add(
        new Job(
            name,
            () -> {
              if (parts.suspended().acceptsRows(name)) {
                write(Set.of(name), task);
              }
            }));
  }

  /**
   * Runs the queued jobs, so that later work follows them. If statements are held back, this needs
   * no round trip.
   */
  void finish() throws SQLException {
    run(List.copyOf(jobs));
    jobs.clear();
    withRows.clear();
  }

  private void run(List<Job> some) throws SQLException {
    if (queue.isHolding()) {
      together(some);
    } else if (savepoints == Savepoints.NONE || !queue.canHold() || some.size() < 2) {
      inOrder(some);
    } else if (!succeedsTogether(some)) {
      run(some.subList(0, some.size() / 2));
      run(some.subList(some.size() / 2, some.size()));
    }
  }

  private void inOrder(List<Job> some) throws SQLException {
    for (Job job : some) {
      LogContext.runFor(job.name(), () -> queue.timed(job.name(), parts.times(), job.task()));
    }
  }

  private void together(List<Job> some) throws SQLException {
    queue.together(byCollection(some).values(), this::inOrder);
  }

  private static Map<Namespace, List<Job>> byCollection(List<Job> some) {
    return some.stream()
        .collect(Collectors.groupingBy(Job::name, LinkedHashMap::new, Collectors.toList()));
  }

  /**
   * Runs the jobs under one savepoint. Undoes them and returns false if a table rejects its work.
   * Returns false without running them if one of their collections is in {@code toSuspend}.
   */
  private boolean succeedsTogether(List<Job> some) throws SQLException {
    Set<Namespace> names = byCollection(some).keySet();
    if (!Collections.disjoint(names, toSuspend.keySet())) {
      return false;
    }
    Queries.execute(connection, "SAVEPOINT " + SAVEPOINT);
    Runnable undoNotes = parts.tables().prepareUndo(names);
    Runnable undoWaiting = waiting.prepareUndo();
    try {
      queue.hold(() -> {
        together(some);
        parts.tables().rowSecurity().verify();
        queue.add("RELEASE SAVEPOINT " + SAVEPOINT);
      });
      return true;
    } catch (SQLException | MillraceException e) {
      if (!classifyTableError(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      Queries.execute(
          connection, "ROLLBACK TO SAVEPOINT %1$s; RELEASE SAVEPOINT %1$s".formatted(SAVEPOINT));
      undoNotes.run();
      undoWaiting.run();
      return false;
    }
  }

  /** Runs work that drops or renames tables, after all earlier jobs. */
  void writeAlone(Set<Namespace> names, Task task) throws SQLException {
    finish();
    queue.alone(() -> write(names, task));
  }

  private void unlessSuspended(Namespace name, Task task) throws SQLException {
    if (!parts.suspended().contains(name)) {
      write(Set.of(name), task);
    }
  }

  private void write(Set<Namespace> names, Task task) throws SQLException {
    if (queue.isHolding()) {
      // Queued statements fail only when they are sent, so the code that sends them handles errors.
      task.run();
      return;
    }
    isWriting = true;
    if (savepoints == Savepoints.PER_TABLE) {
      writeUnderSavepoint(names, task);
    } else {
      task.run();
    }
    isWriting = false;
  }

  private void writeUnderSavepoint(Set<Namespace> names, Task task) throws SQLException {
    for (Namespace name : names) {
      String reason = toSuspend.get(name);
      if (reason != null) {
        suspend(names, reason);
        return;
      }
    }
    Queries.execute(connection, "SAVEPOINT " + SAVEPOINT);
    try {
      task.run();
      parts.tables().rowSecurity().verify();
      Queries.execute(connection, "RELEASE SAVEPOINT " + SAVEPOINT);
    } catch (SQLException e) {
      if (!classifyTableError(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      boolean isBlamed = parts.recovery().blames(names.iterator().next(), e);
      undo(names, e);
      if (isBlamed) {
        throwUnlessSuspensionHelps(names, e);
        suspend(names, reason(e, blamed(names)));
      }
    } catch (MillraceException e) {
      if (!classifyTableError(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      undo(names, e);
      throwUnlessSuspensionHelps(names, e);
      suspend(names, e.failure().message());
    }
  }

  private void undo(Set<Namespace> names, Exception failure) throws SQLException {
    try {
      Queries.execute(connection, "ROLLBACK TO SAVEPOINT " + SAVEPOINT);
      Queries.execute(connection, "RELEASE SAVEPOINT " + SAVEPOINT);
      // The rollback may have removed tables or columns that the catalog has cached.
      parts.tables().forget(names);
      // Discard these collections' rows that wait for a retry after a constraint violation. Either
      // the collections are suspended next, or the whole batch is repeated.
      waiting.discard(row -> names.contains(row.collection()));
    } catch (SQLException e) {
      if (!dialect().errors().isSavepointMissing(e)) {
        throw e;
      }
      throw new RolledBackByTable(names, failure, e);
    }
  }

  /**
   * Fails the transaction if suspending these collections would not help. That is the case if a
   * table is missing, which the next start handles; if snapshots are off, so that skipped changes
   * could not be recovered; or if {@code blocksAllCollections} is true.
   */
  private <E extends Exception> void throwUnlessSuspensionHelps(Set<Namespace> names, E failure)
      throws E, SQLException {
    Set<Namespace> gone = new LinkedHashSet<>();
    for (Namespace name : names) {
      if (parts.tables().isGone(name)) {
        gone.add(name);
      }
    }
    if (!gone.isEmpty()) {
      throw Failure.transientFailure(
          dialect().code("TABLE-GONE"),
          "%s: the tables of these collections no longer exist: %s"
              .formatted(parts.database().name(), gone),
          failure);
    }
    if (!through.copy().active() || blocksAllCollections(names, failure)) {
      throw failure;
    }
  }

  /**
   * Whether another program's table has the name that a collection needs, and no other collection
   * can be written either. The user must then choose a name before anything can be delivered.
   */
  private boolean blocksAllCollections(Set<Namespace> names, Exception failure)
      throws SQLException {
    if (!(failure instanceof MillraceException)) {
      return false;
    }
    for (Namespace name : names) {
      if (parts.tables().nameOf(name).isPresent()) {
        return false;
      }
    }
    return !parts.suspended().othersContinue(names, through);
  }

  private String reason(SQLException failure, Set<Namespace> names) throws SQLException {
    Namespace name = names.iterator().next();
    String table = parts.tables().nameOf(name).orElse(name.collection());
    String remedy = dialect().errors().remedy(connection, failure, table);
    String message = dialect().errors().reason(failure);
    return remedy.isEmpty() ? message : message + ". " + remedy;
  }

  /**
   * Leaves out the temporary collection of a {@code $out} whose rename has failed. Its table is
   * dropped next, so the user has nothing to repair in it.
   */
  static Set<Namespace> blamed(Set<Namespace> names) {
    Set<Namespace> lasting = new LinkedHashSet<>(names);
    lasting.removeIf(PrivateFields::isTemporary);
    return lasting.isEmpty() ? names : lasting;
  }

  private void suspend(Set<Namespace> names, String reason) throws SQLException {
    for (Namespace name : blamed(names)) {
      Warning.of(
              dialect().code("TABLE-SUSPENDED"),
              "{}: the table of collection {collection} rejects writes: {}",
              parts.database().name(),
              name,
              Phrase.about(name, reason))
          .advice(
              "The other collections continue. Millrace tries again by itself and then brings {collection} up to date",
              name)
          .log(CollectionJobs.class);
    }
    for (Namespace name : names) {
      if (parts.tables().hasOwnColumns(name)) {
        parts.suspended().leaveOut(name, Reason.other(reason), through);
      } else {
        parts.suspended().suspend(name, Reason.other(reason), through);
      }
    }
  }
}
