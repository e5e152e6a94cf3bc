package dev.millrace.writer;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.internal.time.RecentTimes;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.owner.TableGuard;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import dev.millrace.targets.TargetParts.PositionKeeper;
import dev.millrace.writer.batch.BatchSteps;
import dev.millrace.writer.batch.Bookkeeping;
import dev.millrace.writer.batch.CommitPoints;
import dev.millrace.writer.batch.Tables;
import dev.millrace.writer.catalog.DropsAndRenames;
import dev.millrace.writer.catalog.ExistingRows;
import dev.millrace.writer.catalog.TableCatalog;
import dev.millrace.writer.catalog.TableEntries;
import dev.millrace.writer.internal.PipelineFormat;
import dev.millrace.writer.internal.StorageOwners;
import dev.millrace.writer.records.RowRecords;
import dev.millrace.writer.rows.MissingValueCounts;
import dev.millrace.writer.rows.RowWrites;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the batches of one pipeline to its tables in a {@link TableStorage}. The methods that use
 * the storage must run on the sink's writing thread.
 */
final class StorageTables implements Tables<RuntimeException> {
  /** How long the writes to each table take. Any thread may read it. */
  final RecentTimes<Namespace> times = new RecentTimes<>(System::nanoTime);

  private final StorageCalls calls;
  private final TableOptions options;

  /** Millrace's own records in the target, such as dead letters and suspensions. */
  private final Records records;

  /** The records that show which collection has which table. */
  private final TableEntries entries;

  private final StorageOwners ownerStore;
  private final TableCatalog catalog;
  private final RowWrites rows;
  private final DropsAndRenames dropsAndRenames;
  private final RecordedSuspensions suspensions;
  private final Bookkeeping<Records, RuntimeException> books;
  private @Nullable Checkpoint batchCheckpoint;
  private SweepCheck sweepCheck = SweepCheck.NONE;

  /**
   * The collections whose snapshot has ended in this batch, but for which {@link SweepCheck} has
   * refused to remove the rows that the snapshot did not find. The value is the reason.
   */
  private final Map<Namespace, Reason> refusedSweeps = new LinkedHashMap<>();

  StorageTables(
      StorageCalls calls,
      TableOptions options,
      String pipeline,
      @Nullable PositionKeeper positions) {
    this.calls = calls;
    this.options = options;
    this.records = RowRecords.of(calls, pipeline);
    this.entries = new TableEntries(records, calls.storage(), options.name(), pipeline);
    this.ownerStore = new StorageOwners(calls, entries, positions);
    this.catalog = new TableCatalog(calls, options.name(), entries);
    this.rows = new RowWrites(calls, records, options.misfits());
    this.dropsAndRenames = new DropsAndRenames(calls, options, entries, catalog, rows);
    this.suspensions = new RecordedSuspensions(records);
    this.books = new Bookkeeping<>(suspensions, rows.deadLetters(), new RecordedCommitPoints());
  }

  private final class RecordedCommitPoints extends CommitPoints<Records, RuntimeException> {
    @Override
    protected void store(Records destination, CommitPoint point, long deadLetters) {
      calls.makeVisible();
      destination.writeCommitPoint(point, deadLetters);
    }

    @Override
    protected void markInconsistent(Records destination, String reason) {
      destination.withdrawCommitPoint(reason);
    }
  }

  /** Whether a call of the storage has succeeded since this method was last called. */
  boolean hasProgressed() {
    return calls.hasProgressed();
  }

  Records records() {
    return records;
  }

  Bookkeeping<Records, RuntimeException> books() {
    return books;
  }

  OwnerStore ownerStore() {
    return ownerStore;
  }

  ExistingRows existingRows() {
    return new ExistingRows(calls, entries);
  }

  TableCatalog catalog() {
    return catalog;
  }

  /** Returns the counts of the values that did not fit their columns. */
  MissingValueCounts missingValues() {
    return rows.missingValues();
  }

  Set<Namespace> collections() {
    return entries.all().keySet();
  }

  /** Call it after this instance has taken over the pipeline. */
  void settleFormat() {
    Predicate<Namespace> replicates =
        it -> options.columns().declared().replicates(it, CopyState.Edits.NONE);
    calls
        .storage()
        .formats()
        .ifPresent(it -> PipelineFormat.settle(it, records, entries.pipeline(), replicates));
  }

  /**
   * Reads what Millrace has stored about tables, dead letters and suspensions, and completes
   * interrupted drops and renames. Call it after this instance has taken over the pipeline.
   */
  void load(Owners owners) {
    entries.read();
    dropsAndRenames.finishOwnSteps(owners);
    Set<String> tables =
        collections().stream()
            .filter(it -> !owners.isForeign(it))
            .flatMap(it -> entries.tableOf(it).stream())
            .collect(Collectors.toSet());
    calls.storage().userTables().ifPresent(it -> it.review(tables));
    rows.deadLetters().load(records);
    suspensions.restore(records.readSuspensions());
  }

  void writeBatch(
      List<TableStep> steps, Checkpoint checkpoint, SweepCheck check, TableGuard guard) {
    batchCheckpoint = checkpoint;
    sweepCheck = check;
    refusedSweeps.clear();
    suspensions.requireRepairable(
        checkpoint,
        calls.errorCode("SUSPENDED"),
        calls.storage().name(),
        "the table millrace_suspended");
    // Check that no newer leader has taken over, and no other pipeline has taken a table. A batch
    // that only writes commit points can skip this request, because writing a commit point makes
    // the same check. Withdrawing one (marking it as inconsistent) does not.
    long commitPointCount = steps.stream().filter(TableStep.Commit.class::isInstance).count();
    boolean mayWithdraw = checkpoint.copy().isAnyPending() || !suspensions.all().isEmpty();
    if (commitPointCount < steps.size() || mayWithdraw) {
      records.requireTerm(checkpoint.term());
    }
    BatchSteps<Records, RuntimeException> batch =
        new BatchSteps<>(options, books, records, this, checkpoint, guard);
    List<TableStep> admitted = guard.admit(steps, checkpoint);
    catalog.reviewInherited(guard.inherited());
    batch.apply(admitted);
    // A request for a snapshot is stored as a suspension. Make it only after the batch's steps,
    // because the step that ends a snapshot removes the collection's suspension.
    refusedSweeps.forEach((name, reason) -> suspensions.requestSnapshot(name, reason, checkpoint));
    if (commitPointCount > 0) {
      // A commit point includes the number of dead letters, and a user may have discarded some.
      rows.deadLetters().forgetDiscarded(records);
    }
    batch.finish();
    books.committed();
    guard.committed();
  }

  @Override
  public void write(TableStep.Rows step) {
    Set<Namespace> names = step.byNamespace().keySet();
    names.stream().filter(it -> !catalog.hasName(it)).forEach(it -> attempt(it, () -> create(it)));
    // If an error concerns only one table (Blame.isAssigned), the other tables are still written.
    // The failing table's collection may be suspended, and the batch then counts as delivered.
    Map<Namespace, RuntimeException> errors = new LinkedHashMap<>();
    List<Runnable> writes = new ArrayList<>();
    for (Namespace name : names) {
      writes.add(() -> {
        try {
          if (!suspensions.skips(name) && errors.values().stream().allMatch(Blame::isAssigned)) {
            long began = System.nanoTime();
            LogContext.runFor(name, () -> write(name, step));
            times.add(name, System.nanoTime() - began);
          }
        } catch (RuntimeException e) {
          errors.put(name, e);
        }
      });
    }
    calls.storage().runTogether(writes);
    errors.forEach(this::suspendOrThrow);
  }

  private void write(Namespace name, TableStep.Rows step) {
    Map<String, Row> changed = new LinkedHashMap<>(step.byNamespace().getOrDefault(name, Map.of()));
    // After a restart, changes can arrive again for a collection that a rename has since replaced.
    // Discard them, because the table now holds the renamed collection's rows. Keep snapshot rows,
    // which always come from the current collection.
    String versionOfRename = renameVersion(name);
    changed
        .values()
        .removeIf(it ->
            !RowVersion.isOfSnapshot(it.version()) && it.version().compareTo(versionOfRename) < 0);
    // "Renewed" keys belong to documents that were read again from the source. "Retried" keys
    // belong to dead letters that are being retried.
    rows.write(
        name,
        open(name),
        changed,
        step.renewed().getOrDefault(name, Set.of()),
        step.retried().getOrDefault(name, Set.of()));
  }

  /**
   * Opens the collection's table, creating it if needed, and returns its name. First completes any
   * drop or rename that an earlier pipeline of this collection has left unfinished.
   */
  private String open(Namespace collection) {
    if (!catalog.isOpen(collection)) {
      dropsAndRenames.finishInheritedSteps(collection);
    }
    return catalog.open(collection);
  }

  @Override
  public void create(Namespace collection) {
    open(collection);
  }

  @Override
  public void drop(Namespace collection, DropAction action, String version) {
    dropsAndRenames.drop(collection, action, version);
  }

  @Override
  public void rename(TableStep.Rename step, DropAction replaced) {
    dropsAndRenames.rename(
        step.from(), step.to(), replaced, /* isSweptLater= */ false, step.version());
  }

  @Override
  public void renameBeforeSnapshot(TableStep.Rename step) {
    dropsAndRenames.rename(
        step.from(), step.to(), DropAction.REMOVE, /* isSweptLater= */ true, step.version());
  }

  /**
   * Notifies the storage of the snapshot. This deletes nothing, so the old rows stay readable until
   * the snapshot is complete.
   */
  @Override
  public void beginSnapshot(TableStep.Reset step) {
    calls.storage().beginSnapshot(open(step.namespace()), step.version());
  }

  /**
   * Removes the stale rows that {@code sweepCheck} allows to be removed, unless the settings keep
   * such rows. If the check refuses, {@code writeBatch} requests another snapshot.
   */
  @Override
  public void endSnapshot(TableStep.Sweep step) {
    Namespace name = step.namespace();
    if (!step.keepsRows()) {
      StaleRows stale = new StaleRows(step.version(), false, rows.deadLetters().keys(name));
      String table = open(name);
      Verdict verdict =
          sweepCheck.review(
              name,
              Objects.requireNonNull(batchCheckpoint),
              keys -> calls.of(name).readStaleKeys(table, stale, keys));
      switch (verdict) {
        case Verdict.All all -> rows.remove(name, table, stale);
        case Verdict.NothingStale nothing -> {}
        case Verdict.Only(Set<String> keys) -> rows.remove(name, table, keys, step.version());
        case Verdict.Refused(Reason reason) -> {
          refusedSweeps.put(name, reason);
          return;
        }
      }
    }
    if (calls.storage().endSnapshot(open(name), step.version())) {
      // The storage has rebuilt the table with new columns, so the old counts no longer apply.
      rows.missingValues().forget(name);
    }
  }

  @Override
  public List<Namespace> collections(String database) {
    return collections().stream().filter(it -> it.database().equals(database)).toList();
  }

  /**
   * Returns the version of the rename that gave the collection its name; empty if there is none.
   */
  @Override
  public String renameVersion(Namespace collection) {
    return entries.of(collection).map(TableEntry::renameVersion).orElse("");
  }

  /** Runs work on one table. If the table causes an error, its collection may be suspended. */
  @Override
  public void attempt(Namespace collection, Work<RuntimeException> work) {
    try {
      LogContext.runFor(collection, work::run);
    } catch (MillraceException e) {
      suspendOrThrow(collection, e);
    }
  }

  private void suspendOrThrow(Namespace name, RuntimeException error) {
    Checkpoint batch = Objects.requireNonNull(batchCheckpoint);
    // Suspend a collection only if others can then continue. Otherwise retry the batch, which is
    // cheaper than the snapshot that a suspension may need.
    boolean isWorthSuspending =
        suspensions.contains(name) || suspensions.othersContinue(Set.of(name), batch);
    if (!isWorthSuspending || !Blame.isAssigned(error)) {
      throw error;
    }
    Failure failure = ((MillraceException) error).failure();
    Reason reason = Reason.ofError(failure.code(), failure.message());
    catalog.close(name);
    if (calls.storage().leavesRowsIntact(failure)) {
      // Like suspend(), leaveOut() suspends the collection. It also records the stream position,
      // so that the collection can catch up later without a snapshot.
      suspensions.leaveOut(name, reason, batch);
    } else {
      suspensions.suspend(name, reason, batch);
    }
    books.saveSuspensions(records, batch);
    suspensions.storeAtOnce(name);
    Warning.of(
            calls.errorCode("SUSPENDED"),
            "the table of collection {collection} rejects writes: {}",
            name,
            Phrase.about(name, reason.toString()))
        .advice(
            "The other collections continue. Millrace tries again by itself and then brings it up to date")
        .log(StorageTables.class);
  }
}
