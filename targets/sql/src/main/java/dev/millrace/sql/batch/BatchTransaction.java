package dev.millrace.sql.batch;

import dev.millrace.internal.time.RecentTimes;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.owner.TableGuard;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.DropsAndRenames;
import dev.millrace.sql.catalog.ForeignKeys;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.writer.batch.BatchSteps;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies the steps of a batch in the open transaction, in an order that suits foreign keys: it
 * writes parents before their children, and then deletes children before their parents.
 *
 * <p>A waiting row has violated a constraint that later rows may satisfy, and is tried again before
 * the commit ({@code WaitingRows}).
 */
public final class BatchTransaction implements Tables<SQLException> {
  private final Parts parts;
  private final Catalog tables;
  private final Connection connection;
  private final Checkpoint through;
  private final Savepoints savepoints;
  private final WaitingRows waiting;
  private final CollectionJobs jobs;
  private final CascadeWatch cascades;

  private boolean hasReadKeys;
  private boolean isInFinalChecks;

  /** The sink's components that a transaction uses. */
  public record Parts(
      Database database,
      Catalog tables,
      RowSteps rows,
      DeadLetters deadLetters,
      CommitTable commits,
      SuspendedTables suspended,
      Recovery recovery,
      SweepCheck sweepCheck,
      TableGuard guard,
      RecentTimes<Namespace> times) {
    Bookkeeping<Connection, SQLException> books() {
      return new Bookkeeping<>(suspended, deadLetters, commits);
    }
  }

  /** Which writes get a savepoint. */
  enum Savepoints {
    NONE,
    PER_TABLE
  }

  /** A table has rolled back the whole transaction, for example with a trigger. */
  static final class RolledBackByTable extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Map<Namespace, String> reasons = new HashMap<>();

    RolledBackByTable(Set<Namespace> names, Exception failure, SQLException cause) {
      super(cause);
      CollectionJobs.blamed(names)
          .forEach(name -> reasons.put(name, String.valueOf(failure.getMessage())));
    }

    Map<Namespace, String> reasons() {
      return reasons;
    }
  }

  /**
   * @param through the checkpoint that this transaction stores
   * @param toSuspend collections that are suspended without trying, each with the reason
   */
  BatchTransaction(
      Parts parts,
      Connection connection,
      Checkpoint through,
      Savepoints savepoints,
      Map<Namespace, String> toSuspend) {
    this.parts = parts;
    this.connection = connection;
    this.tables = parts.tables();
    this.through = through;
    this.savepoints = savepoints;
    this.waiting = parts.rows().newWaitingRows(connection, tables);
    this.cascades = new CascadeWatch(dialect(), connection, tables, parts.deadLetters());
    this.jobs = new CollectionJobs(parts, connection, through, savepoints, toSuspend, waiting);
  }

  /** Classifies an error. It is {@link TableError#DATABASE} if no collection was being written. */
  TableError classify(Exception failure) {
    return jobs.isWriting() || isInFinalChecks ? classifyTableError(failure) : TableError.DATABASE;
  }

  /** Classifies an error that may have come from the statements of a collection. */
  TableError classifyTableError(Exception failure) {
    return jobs.classifyTableError(failure);
  }

  private Dialect dialect() {
    return parts.database().dialect();
  }

  void apply(List<TableStep> steps) throws SQLException {
    if (savepoints == Savepoints.PER_TABLE) {
      Queries.execute(connection, dialect().locks().shortTimeoutSql());
      // Check constraints at once, so that an error occurs under the savepoint of its cause.
      Queries.execute(connection, dialect().constraints().checkSql());
    }
    BatchSteps<Connection, SQLException> batch =
        new BatchSteps<>(
            tables.parts().config(), parts.books(), connection, this, through, parts.guard());
    for (Namespace name : tables.takeDueForReview()) {
      jobs.add(name, () -> tables.reviewColumns(name));
    }
    batch.apply(steps);
    settle();
    // The columns of other tenants change last, when no write to their tables is under way.
    List<Namespace> untyped = tables.takeAwaitingTypes();
    if (!untyped.isEmpty()) {
      untyped.stream()
          .filter(parts.guard()::ownsAlone)
          .forEach(name -> jobs.add(name, () -> tables.takeTypesOfNamesakes(name)));
      jobs.finish();
    }
    tables.sweeps().endBatch(through.copy());
    for (Namespace damaged : cascades.damaged()) {
      keys().reachedByDeletes(damaged).forEach(child -> requestSnapshotOfChild(child, damaged));
    }
    tables.replaced().watch(through, parts.guard()::ownsAlone);
    parts.suspended().addIncomplete(connection, tables.incomplete(), through);
    batch.finish();
    // Check deferred constraints now. An error at COMMIT would not start the search for the
    // rejected document.
    isInFinalChecks = true;
    Queries.enqueue(connection, dialect().constraints().checkSql());
    tables.skippedWrites().reviewTables(tables.rowSecurity()::verify);
  }

  @Override
  public void attempt(Namespace collection, Work<SQLException> work) {
    jobs.add(collection, work::run);
  }

  @Override
  public void attemptAlone(Set<Namespace> collections, Work<SQLException> work)
      throws SQLException {
    settle();
    currentKeys();
    jobs.writeAlone(collections, work::run);
  }

  @Override
  public void runQueued() throws SQLException {
    jobs.finish();
  }

  @Override
  public void create(Namespace collection) throws SQLException {
    tables.table(collection);
  }

  /**
   * Returns the foreign keys that order the work. A repeated attempt reads them again, because a
   * new key may have caused the error.
   */
  private ForeignKeys keys() throws SQLException {
    return savepoints == Savepoints.PER_TABLE ? currentKeys() : tables.foreignKeys().known();
  }

  private ForeignKeys currentKeys() throws SQLException {
    if (hasReadKeys) {
      return tables.foreignKeys().known();
    }
    hasReadKeys = true;
    return tables.foreignKeys().read();
  }

  @Override
  public void write(TableStep.Rows rows) throws SQLException {
    List<CollectionRows> step = CollectionRows.of(rows);
    if (step.stream().anyMatch(it -> jobs.hasRowsOf(it.collection()))) {
      // Write the queued rows first. They may have foreign keys to rows that this step changes
      // again.
      jobs.finish();
    }
    replaceWaitingRows(step);
    if (!dialect().constraints().enforcesForeignKeys()) {
      step.forEach(this::add);
      return;
    }
    for (Map.Entry<Integer, List<CollectionRows>> level :
        byLevel(step, row -> !(row instanceof Row.Gone)).entrySet()) {
      if (level.getKey() > 0) {
        jobs.finish();
      }
      level.getValue().forEach(this::add);
    }
    // Deletes come last even if no foreign key is known, because a new key could cascade without
    // any error.
    for (List<CollectionRows> level :
        byLevel(step, Row.Gone.class::isInstance).reversed().values()) {
      jobs.finish();
      for (CollectionRows deletes : level) {
        addDeletes(deletes);
      }
    }
  }

  private SortedMap<Integer, List<CollectionRows>> byLevel(
      List<CollectionRows> step, Predicate<Row> which) throws SQLException {
    ForeignKeys keys = keys();
    return step.stream()
        .map(it -> it.only(which))
        .filter(it -> !it.rows().isEmpty())
        .collect(
            Collectors.groupingBy(
                it -> keys.level(it.collection()), TreeMap::new, Collectors.toList()));
  }

  private void add(CollectionRows rows) {
    jobs.addRows(
        rows.collection(),
        () ->
            parts
                .rows()
                .write(
                    connection,
                    tables,
                    rows,
                    waiting,
                    StatementQueue.of(connection).isHolding() ? Savepoints.NONE : savepoints));
  }

  private void addDeletes(CollectionRows deletes) throws SQLException {
    Namespace name = deletes.collection();
    ForeignKeys keys = waiting.isEmpty() ? keys() : currentKeys();
    if (keys.cascades(name)) {
      jobs.add(name, () -> cascades.beforeDeletes(name, keys, waiting));
    }
    if (waiting.isEmpty() || !keys.cascades(name)) {
      add(deletes);
      return;
    }
    // Postpone the deletes. A waiting row may be an update that gives a child another parent. Until
    // it is written, deleting the former parent would cascade to that child.
    jobs.addRows(
        name,
        () -> {
          tables.rowSecurity().noteRows(tables.table(name), deletes.rows().values(), false);
          deletes.changes().forEach(waiting::postpone);
        });
  }

  /**
   * Discards the waiting rows for which this step has a newer state. Tries to write them once more
   * first, because a history table should record both states.
   */
  private void replaceWaitingRows(List<CollectionRows> step) throws SQLException {
    for (CollectionRows next : step) {
      if (waiting.hasAny(next::replaces)) {
        jobs.finish();
        waiting.retry(row -> true);
        waiting.discard(next::replaces);
      }
    }
  }

  /** Completes all earlier steps. */
  private void settle() throws SQLException {
    jobs.finish();
    waiting.settle(row -> true);
  }

  private void oneByOne(TableStep.Rows rows) throws SQLException {
    parts.rows().oneByOne(connection, tables, rows);
  }

  @Override
  public void beginSnapshot(TableStep.Reset step) throws SQLException {
    Namespace name = step.namespace();
    waiting.settle(row -> row.collection().equals(name));
    tables.sweeps().reset(step, this::oneByOne);
    if (!step.keepsRows() && !tables.table(name).isVersioned()) {
      tables.rowSecurity().noteRemoval(name);
      restoreAfterCascades(name, tables.foreignKeys().read());
    }
  }

  @Override
  public void beforeRemovingRows(Namespace collection) throws SQLException {
    if (keys().isReferenced(collection)) {
      jobs.finish();
      waiting.retry(row -> true);
    }
  }

  @Override
  public void endSnapshot(TableStep.Sweep step) throws SQLException {
    waiting.settle(row -> row.collection().equals(step.namespace()));
    if (!step.keepsRows()) {
      tables.rowSecurity().noteRemoval(step.namespace());
    }
    tables.sweeps().sweep(step, parts.sweepCheck(), through, this::oneByOne);
  }

  @Override
  public void rename(TableStep.Rename step, DropAction replaced) throws SQLException {
    rename(step, replaced, /* isSweptLater= */ false);
  }

  @Override
  public void renameBeforeSnapshot(TableStep.Rename step) throws SQLException {
    rename(step, DropAction.REMOVE, /* isSweptLater= */ true);
  }

  private void rename(TableStep.Rename step, DropAction replaced, boolean isSweptLater)
      throws SQLException {
    ForeignKeys keys = currentKeys();
    tables.rowSecurity().noteDrop(step.to());
    tables.rowSecurity().noteMove(step.from());
    tables.rowSecurity().verify();
    DropsAndRenames renames = tables.dropsAndRenames();
    boolean isReferenced = keys.isReferenced(step.to());
    if (replaced == DropAction.REMOVE && (isReferenced || renames.hasUserValues(step.to()))) {
      renames.refill(step, isReferenced, isSweptLater, this::oneByOne);
    } else {
      renames.rename(step, replaced, this::oneByOne);
    }
    restoreAfterCascades(step.from(), keys);
  }

  /** Children come before their parents. */
  @Override
  public List<Namespace> collections(String database) throws SQLException {
    settle();
    return tables.known().keySet().stream()
        .filter(it -> it.database().equals(database))
        .sorted(Comparator.comparingInt(currentKeys()::level).reversed())
        .toList();
  }

  @Override
  public void drop(Namespace name, DropAction action, String version) throws SQLException {
    ForeignKeys keys = currentKeys();
    tables.rowSecurity().noteDrop(name);
    tables.rowSecurity().verify();
    tables.dropsAndRenames().drop(name, action, version, this::oneByOne);
    if (action == DropAction.REMOVE) {
      restoreAfterCascades(name, keys);
    }
  }

  /**
   * Requests snapshots of the tables to which emptying this table has cascaded. The parent is often
   * filled again, as by a restore, but no event would bring back the deleted child rows.
   */
  private void restoreAfterCascades(Namespace emptied, ForeignKeys keys) {
    keys.reachedByDeletes(emptied).stream()
        .filter(it -> !it.equals(emptied))
        .forEach(it -> requestSnapshotOfChild(it, emptied));
  }

  private void requestSnapshotOfChild(Namespace child, Namespace parent) {
    if (!through.copy().active() || through.copy().collections().containsKey(child)) {
      tables.markIncomplete(
          child, "a foreign key changed its rows when rows of %s were deleted".formatted(parent));
    }
  }
}
