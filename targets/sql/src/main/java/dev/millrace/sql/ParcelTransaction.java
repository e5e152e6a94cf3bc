package dev.millrace.sql;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the steps of a batch in the open transaction. The first attempt uses no savepoints, which
 * is faster. After an error of one table, the sink repeats the transaction with {@link
 * Care#EACH_TABLE}: each collection then has a savepoint, and is suspended if its table rejects
 * writes.
 *
 * <p>If the {@link StatementQueue} can hold statements back, the work on several collections shares
 * its round trips. An error then names no collection. So the repeated transaction halves the work
 * under savepoints, in its order, until the work that fails is alone.
 */
final class ParcelTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(ParcelTransaction.class);
  private static final String SAVEPOINT = "millrace_collection";

  private final Parts parts;
  private final Connection connection;
  private final StatementQueue queue;
  private final Checkpoint through;
  private final Care care;

  /** The collections whose writes rolled back an earlier attempt, each with the reason. */
  private final Map<Namespace, String> unsafe;

  /** Collections that are being written; empty in between. */
  private Set<Namespace> writing = Set.of();

  /** Work that waits to be done together. */
  private final List<Job> jobs = new ArrayList<>();

  /** The collections that have rows in {@link #jobs}. */
  private final Set<Namespace> withRows = new HashSet<>();

  /** Work on one collection, which does not depend on the tables of others. */
  private record Job(Namespace name, Part part) {}

  /** The sink's components that a transaction uses. */
  record Parts(
      Database database,
      Catalog tables,
      RowSteps rows,
      DeadLetters letters,
      CommitTable commits,
      SuspendedTables suspended,
      Recovery recovery) {}

  /** Which writes get a savepoint. */
  enum Care {
    NOTHING,
    EACH_TABLE
  }

  /** Part of a batch that is about one or two collections. */
  @FunctionalInterface
  private interface Part {
    void write() throws SQLException;
  }

  /** A table has rolled back the whole transaction, for example with a trigger. */
  static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Map<Namespace, String> because;

    Ended(Map<Namespace, String> because, SQLException cause) {
      super(cause);
      this.because = because;
    }

    Map<Namespace, String> because() {
      return because;
    }
  }

  /**
   * @param through the checkpoint that this transaction stores
   * @param unsafe collections that are suspended without trying, each with the reason
   */
  ParcelTransaction(
      Parts parts,
      Connection connection,
      Checkpoint through,
      Care care,
      Map<Namespace, String> unsafe) {
    this.parts = parts;
    this.connection = connection;
    this.queue = StatementQueue.of(connection);
    this.through = through;
    this.care = care;
    this.unsafe = unsafe;
  }

  /** Classifies an error. It is {@link TableError#DATABASE} if no collection was being written. */
  TableError trouble(Exception failure) {
    return writing.isEmpty() ? TableError.DATABASE : ofPart(failure);
  }

  /** Classifies an error that may have come from the statements of a collection. */
  TableError ofPart(Exception failure) {
    return switch (failure) {
      case SQLException e -> dialect().errors().classify(e);
      // Another object has the table's name.
      case MillraceException e when e.failure().code().equals(dialect().code("TABLE")) ->
          TableError.TABLE;
      default -> TableError.DATABASE;
    };
  }

  private Dialect dialect() {
    return parts.database().dialect();
  }

  void apply(List<TableStep> steps) throws SQLException {
    if (care == Care.EACH_TABLE) {
      Queries.execute(connection, dialect().locks().shortTimeoutSql());
    }
    // The engine withdraws the commit point too, but other changes may come before that.
    if (through.copy().isAnyPending()) {
      parts.commits().withdraw(connection, "a snapshot is not complete");
    }
    parts.suspended().resume();
    for (TableStep step : steps) {
      apply(step);
    }
    runJobs();
    parts.suspended().addIncomplete(connection, parts.tables(), through);
    parts.suspended().saveIn(connection);
    parts.letters().prepareCommit(connection);
    if (isAnySuspended()) {
      parts.commits().withdraw(connection, "a collection is suspended");
    }
  }

  private boolean isAnySuspended() {
    return parts.suspended().preventCommitPoint(through);
  }

  private void apply(TableStep step) throws SQLException {
    Catalog tables = parts.tables();
    DeadLetters letters = parts.letters();
    SuspendedTables suspended = parts.suspended();
    switch (step) {
      case TableStep.Rows rows -> {
        for (Map.Entry<Namespace, Map<String, Row>> entry : rows.byNamespace().entrySet()) {
          Namespace name = entry.getKey();
          Set<String> renewed = rows.renewed().getOrDefault(name, Set.of());
          Set<String> retried = rows.retried().getOrDefault(name, Set.of());
          if (withRows.contains(name)) {
            // Its next rows must not overtake the rows of other tables, which may refer to them.
            runJobs();
          }
          withRows.add(name);
          addRows(name, () -> write(name, entry.getValue(), renewed, retried));
        }
      }
      case TableStep.Create create ->
          add(create.namespace(), () -> tables.table(create.namespace()));
      case TableStep.Drop drop -> drop(drop.namespace(), drop.version());
      case TableStep.Rename rename -> {
        Namespace from = rename.from();
        Namespace to = rename.to();
        writeAlone(
            Set.of(from, to),
            () -> {
              letters.renamed(connection, from, to);
              tables.rename(from, to, rename.version(), parts.rows()::oneByOne);
              suspended.renamed(from, to);
            });
      }
      case TableStep.DropDatabase drop -> {
        runJobs();
        for (Namespace name : tables.known().keySet()) {
          if (name.database().equals(drop.database())) {
            drop(name, drop.version());
          }
        }
      }
      case TableStep.Reset reset -> {
        Namespace name = reset.namespace();
        Part begin =
            () -> {
              suspended.snapshotBegins(name, RowVersion.time(reset.version()));
              unlessSuspended(name, () -> tables.reset(reset, parts.rows()::oneByOne));
            };
        jobs.add(new Job(name, begin));
      }
      case TableStep.Sweep sweep -> {
        Namespace name = sweep.namespace();
        add(
            name,
            () -> {
              if (!sweep.keepsRows()) {
                letters.swept(connection, name, sweep.version());
              }
              tables.sweep(sweep, parts.rows()::oneByOne);
            });
      }
      case TableStep.Commit commit -> commit(commit.point());
    }
  }

  private void write(
      Namespace name, Map<String, Row> rows, Set<String> renewed, Set<String> retried)
      throws SQLException {
    parts
        .rows()
        .write(
            connection,
            parts.tables(),
            name,
            rows,
            renewed,
            retried,
            queue.isHolding() ? Care.NOTHING : care);
  }

  private void drop(Namespace name, String version) throws SQLException {
    writeAlone(
        Set.of(name),
        () -> {
          parts.letters().dropped(connection, name);
          parts.tables().drop(name, version, parts.rows()::oneByOne);
          parts.suspended().end(name);
        });
  }

  private void commit(CommitPoint point) throws SQLException {
    runJobs();
    long deadLetters = parts.letters().recount(connection);
    if (!point.consistent() || !isAnySuspended()) {
      parts.commits().write(connection, point, deadLetters);
    }
  }

  private void add(Namespace name, Part part) {
    jobs.add(new Job(name, () -> unlessSuspended(name, part)));
  }

  private void addRows(Namespace name, Part part) {
    jobs.add(
        new Job(
            name,
            () -> {
              if (parts.suspended().acceptsRows(name)) {
                write(Set.of(name), part);
              }
            }));
  }

  private void runJobs() throws SQLException {
    run(List.copyOf(jobs));
    jobs.clear();
    withRows.clear();
  }

  private void run(List<Job> some) throws SQLException {
    if (queue.isHolding()) {
      together(some);
    } else if (care == Care.NOTHING || !queue.canHold() || some.size() < 2) {
      inOrder(some);
    } else if (!succeedsTogether(some)) {
      run(some.subList(0, some.size() / 2));
      run(some.subList(some.size() / 2, some.size()));
    }
  }

  private static void inOrder(List<Job> some) throws SQLException {
    for (Job job : some) {
      job.part().write();
    }
  }

  private void together(List<Job> some) throws SQLException {
    queue.together(byCollection(some).values(), ParcelTransaction::inOrder);
  }

  private static Map<Namespace, List<Job>> byCollection(List<Job> some) {
    return some.stream()
        .collect(Collectors.groupingBy(Job::name, LinkedHashMap::new, Collectors.toList()));
  }

  /** Returns false, and undoes the work, if one of the tables rejects it. */
  private boolean succeedsTogether(List<Job> some) throws SQLException {
    Set<Namespace> names = byCollection(some).keySet();
    if (!Collections.disjoint(names, unsafe.keySet())) {
      return false;
    }
    Queries.execute(connection, "SAVEPOINT " + SAVEPOINT);
    Runnable undoNotes = parts.tables().undoing(names);
    try {
      queue.hold(() -> {
        together(some);
        queue.add("RELEASE SAVEPOINT " + SAVEPOINT);
      });
      return true;
    } catch (SQLException | MillraceException e) {
      if (!ofPart(e).mayBeOfTable()) {
        throw e;
      }
      Queries.execute(
          connection, "ROLLBACK TO SAVEPOINT %1$s; RELEASE SAVEPOINT %1$s".formatted(SAVEPOINT));
      undoNotes.run();
      return false;
    }
  }

  /** For work that frees or takes the names of tables, and so must follow all earlier work. */
  private void writeAlone(Set<Namespace> names, Part part) throws SQLException {
    runJobs();
    queue.alone(() -> write(names, part));
  }

  private void unlessSuspended(Namespace name, Part part) throws SQLException {
    if (!parts.suspended().contains(name)) {
      write(Set.of(name), part);
    }
  }

  private void write(Set<Namespace> names, Part part) throws SQLException {
    if (queue.isHolding()) {
      // The caller that holds the statements back handles their errors.
      part.write();
      return;
    }
    writing = names;
    if (care == Care.EACH_TABLE) {
      carefully(names, part);
    } else {
      part.write();
    }
    writing = Set.of();
  }

  private void carefully(Set<Namespace> names, Part part) throws SQLException {
    for (Namespace name : names) {
      String reason = unsafe.get(name);
      if (reason != null) {
        suspend(names, reason);
        return;
      }
    }
    Queries.execute(connection, "SAVEPOINT " + SAVEPOINT);
    try {
      part.write();
      Queries.execute(connection, "RELEASE SAVEPOINT " + SAVEPOINT);
    } catch (SQLException e) {
      if (!ofPart(e).mayBeOfTable()) {
        throw e;
      }
      boolean isBlamed = parts.recovery().blames(names.iterator().next(), e);
      undo(names, e);
      if (isBlamed) {
        refuse(names, e);
        suspend(names, reason(e, names));
      }
    } catch (MillraceException e) {
      if (!ofPart(e).mayBeOfTable()) {
        throw e;
      }
      undo(names, e);
      refuse(names, e);
      suspend(names, e.failure().message());
    }
  }

  private void undo(Set<Namespace> names, Exception failure) throws SQLException {
    try {
      Queries.execute(connection, "ROLLBACK TO SAVEPOINT " + SAVEPOINT);
      Queries.execute(connection, "RELEASE SAVEPOINT " + SAVEPOINT);
      // The rollback may have removed tables or columns that the catalog has cached.
      parts.tables().forget(names);
    } catch (SQLException e) {
      if (!dialect().errors().isSavepointMissing(e)) {
        throw e;
      }
      Map<Namespace, String> because = new HashMap<>();
      names.forEach(name -> because.put(name, String.valueOf(failure.getMessage())));
      throw new Ended(because, e);
    }
  }

  /**
   * Fails the transaction if a suspension would not help. The next start handles missing tables,
   * and a pipeline without snapshots could never recover the skipped changes.
   */
  private <E extends Exception> void refuse(Set<Namespace> names, E failure)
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
    if (!through.copy().active() || isInTheWayOfAll(names, failure)) {
      throw failure;
    }
  }

  /**
   * Whether another program's table has the name that a collection needs, and no other collection
   * can be written either: then a person has to choose a name before anything can be delivered.
   */
  private boolean isInTheWayOfAll(Set<Namespace> names, Exception failure) throws SQLException {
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
    String said = dialect().errors().reason(failure);
    return remedy.isEmpty() ? said : said + ". " + remedy;
  }

  private void suspend(Set<Namespace> names, String reason) throws SQLException {
    for (Namespace name : names) {
      LOG.warn(
          "{}: {}: the table of collection {} rejects writes: {}. The other collections continue."
              + " Millrace tries again by itself and then brings {} up to date",
          dialect().code("TABLE-SUSPENDED"),
          parts.database().name(),
          name,
          reason,
          name);
      if (parts.tables().hasOwnColumns(name)) {
        parts.suspended().leaveOut(name, reason, through);
      } else {
        parts.suspended().suspend(name, reason, through);
      }
    }
  }
}
