package dev.millrace.writer.batch;

import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.owner.TableGuard;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the steps of one batch to a target's {@link Tables}, and keeps its dead letters,
 * suspensions and commit point in line with them. Call {@link #apply} and then {@link #finish}, in
 * the batch's transaction if the target has one. A repeated transaction needs a new instance.
 *
 * @param <T> the open transaction
 * @param <E> the exception of the storage
 */
public final class BatchSteps<T, E extends Exception> {
  private static final Logger LOG = LoggerFactory.getLogger(BatchSteps.class);

  private final TableOptions options;
  private final Bookkeeping<T, E> bookkeeping;
  private final StoredSuspensions<T, E> suspensions;
  private final DeadLetterRules<T, E> deadLetters;
  private final CommitPoints<T, E> commitPoints;
  private final T transaction;
  private final Tables<E> tables;
  private final Checkpoint checkpoint;
  private final TableGuard guard;

  /** The batch's last accepted commit point, which {@code finish} stores; null if there is none. */
  private @Nullable CommitPoint commitPoint;

  /**
   * @param checkpoint the checkpoint at the end of the batch
   * @param guard the guard that has admitted the steps
   */
  public BatchSteps(
      TableOptions options,
      Bookkeeping<T, E> bookkeeping,
      T transaction,
      Tables<E> tables,
      Checkpoint checkpoint,
      TableGuard guard) {
    this.options = options;
    this.bookkeeping = bookkeeping;
    this.suspensions = bookkeeping.suspensions();
    this.deadLetters = bookkeeping.deadLetters();
    this.commitPoints = bookkeeping.commitPoints();
    this.transaction = transaction;
    this.tables = tables;
    this.checkpoint = checkpoint;
    this.guard = guard;
  }

  public void apply(List<TableStep> steps) throws E {
    // The tables are inconsistent during a snapshot. The engine sends a commit point that says so,
    // but rows may arrive before it, so mark the stored commit point as inconsistent now.
    if (checkpoint.copy().isAnyPending()) {
      commitPoints.withdraw(transaction, "a snapshot is not complete");
    }
    // End the suspensions of the collections that the engine resumes with this batch.
    suspensions.resume();
    for (int i = 0; i < steps.size(); i++) {
      apply(steps.get(i), steps.subList(i + 1, steps.size()));
    }
    tables.runQueued();
    guard.settle(suspensions, checkpoint);
  }

  private void apply(TableStep step, List<TableStep> later) throws E {
    switch (step) {
      case TableStep.Rows rows -> tables.write(withoutSuspended(rows));
      case TableStep.Create(Namespace name) -> attempt(name, () -> tables.create(name));
      case TableStep.Drop(Namespace name, String version) -> {
        drop(name, version);
        if (!emptiesSeizedTable(name, version, later)) {
          logDrop(name, version, "was dropped or renamed");
        }
      }
      case TableStep.DropDatabase(String database, String version) ->
          dropDatabase(database, version);
      case TableStep.Rename rename -> rename(rename, later);
      case TableStep.Reset reset -> {
        suspensions.beginSnapshot(reset.namespace(), RowVersion.time(reset.version()));
        attempt(reset.namespace(), () -> tables.beginSnapshot(reset));
      }
      case TableStep.Sweep sweep -> endSnapshot(sweep);
      case TableStep.Commit(CommitPoint point) -> {
        // Run the queued work first. It may suspend a collection, and then the tables must not be
        // reported as consistent.
        tables.runQueued();
        if (!point.consistent() || !suspensions.preventCommitPoint(checkpoint)) {
          commitPoint = point;
        }
      }
    }
  }

  private TableStep.Rows withoutSuspended(TableStep.Rows step) {
    Map<Namespace, Map<String, Row>> rows = new LinkedHashMap<>(step.byNamespace());
    rows.keySet().removeIf(suspensions::skipsRows);
    return new TableStep.Rows(rows, step.renewed(), step.softDeletes(), step.retried());
  }

  /** Runs work on a table, unless its collection is suspended. An error may suspend it. */
  private void attempt(Namespace collection, Tables.Work<E> work) throws E {
    if (!suspensions.skips(collection)) {
      tables.attempt(collection, work);
    }
  }

  /**
   * Drops a collection. {@code attemptAlone} first runs all queued work, and then runs the drop
   * even if the collection is suspended.
   */
  private void drop(Namespace collection, String version) throws E {
    if (isReplacedAfter(collection, version)) {
      return;
    }
    tables.attemptAlone(
        Set.of(collection),
        () -> {
          // Delete the old dead letters before the drop. If the table refuses to remove a row, the
          // drop can create a new dead letter, which must stay.
          deadLetters.dropped(transaction, collection);
          tables.drop(collection, DropAction.of(options, collection), version);
          suspensions.end(collection);
        });
  }

  /**
   * Drops the database's collections that this pipeline still replicates, and whose tables it owns.
   */
  private void dropDatabase(String database, String version) throws E {
    tables.runQueued();
    // MongoDB reports the drop of each collection first, so usually no table is left.
    LOG.info("database {} was dropped in the source", database);
    Set<Namespace> collections = new LinkedHashSet<>(tables.collections(database));
    collections.addAll(new TreeSet<>(suspensions.all().keySet()));
    for (Namespace name : collections) {
      if (name.database().equals(database)
          && guard.ownsAlone(name)
          && options.columns().declared().replicates(name, checkpoint.copy().edits())) {
        drop(name, version);
        logDrop(name, version, "was dropped with its database");
      }
    }
  }

  /** The guard sends a drop before the snapshot of a seized table, although the source had none. */
  private static boolean emptiesSeizedTable(Namespace name, String version, List<TableStep> later) {
    return !later.isEmpty()
        && later.getFirst().equals(new TableStep.Reset(name, version, /* keepsRows= */ false));
  }

  /** An operator who misses a table must find the reason in the log. */
  private void logDrop(Namespace collection, String version, String event) {
    if (PrivateFields.isTemporary(collection) || isReplacedAfter(collection, version)) {
      return;
    }
    String effect =
        switch (DropAction.of(options, collection)) {
          case REMOVE -> "drops or empties its table";
          case MARK -> "marks all its rows as deleted";
          case KEEP -> "keeps its rows, because of `on_drop: keep`";
        };
    LOG.info("collection {} {} in the source; Millrace {}", collection, event, effect);
  }

  private void rename(TableStep.Rename step, List<TableStep> later) throws E {
    Namespace from = step.from();
    Namespace to = step.to();
    if (isReplacedAfter(from, step.version())) {
      return;
    }
    tables.attemptAlone(
        Set.copyOf(List.of(from, to)),
        () -> {
          // If the rename arrives again after a crash, the dead letters and the suspension under
          // the new name are those of the renamed collection, and must stay.
          boolean isRepeated = tables.renameVersion(to).compareTo(step.version()) >= 0;
          if (!isRepeated) {
            deadLetters.dropped(transaction, to);
          }
          DropAction replaced = DropAction.of(options, step);
          if (replaced == DropAction.REMOVE && isSweptLater(to, later)) {
            tables.renameBeforeSnapshot(step);
          } else {
            tables.rename(step, replaced);
          }
          deadLetters.moved(transaction, from, to);
          if (!isRepeated || suspensions.contains(from)) {
            suspensions.move(from, to);
          }
        });
    if (!PrivateFields.isTemporary(from)) {
      LOG.info("collection {} was renamed to {} in the source", from, to);
    }
    // MongoDB's $out fills a temporary collection and then renames it. If that collection is still
    // suspended here, renaming its table has failed, and a snapshot will fill the table of the new
    // name. Drop the temporary table, or each run of $out would leave one more behind.
    if (PrivateFields.isTemporary(from) && suspensions.contains(from)) {
      drop(from, step.version());
    }
  }

  /** Whether the end of a snapshot, in this batch or a later one, removes the stale rows. */
  private boolean isSweptLater(Namespace collection, List<TableStep> later) {
    CollectionCopy copy = checkpoint.copy().collections().get(collection);
    return !options.keepsRows()
        && ((copy != null && copy.isPending())
            || later.stream()
                .anyMatch(it ->
                    it instanceof TableStep.Sweep sweep && sweep.namespace().equals(collection)));
  }

  /**
   * Whether another collection was renamed to this name after {@code version}. A step of that
   * version is then a repetition after a crash, and must not touch the other collection's table.
   */
  private boolean isReplacedAfter(Namespace collection, String version) {
    return tables.renameVersion(collection).compareTo(version) > 0;
  }

  private void endSnapshot(TableStep.Sweep step) throws E {
    Namespace collection = step.namespace();
    tables.beforeRemovingRows(collection);
    attempt(
        collection,
        () -> {
          // First delete the dead letters from before the snapshot. The remaining ones belong to
          // documents that exist but were rejected, so endSnapshot must keep their old rows.
          if (!step.keepsRows()) {
            deadLetters.swept(transaction, collection, step.version());
          }
          tables.endSnapshot(step);
          suspensions.endSnapshot(collection);
        });
  }

  /** Stores the suspensions, and the last commit point with the number of dead letters. */
  public void finish() throws E {
    if (commitPoint != null
        && !(commitPoint.consistent() && suspensions.preventCommitPoint(checkpoint))) {
      long deadLetterCount = deadLetters.recount(transaction);
      commitPoints.write(transaction, commitPoint, deadLetterCount, isExact());
    }
    deadLetters.prepareCommit(transaction);
    bookkeeping.saveSuspensions(transaction, checkpoint);
    commitPoints.writeExact(transaction, isExact());
  }

  /**
   * Whether the tables are in exactly a state that the source once had. This need not look at
   * suspended collections: they make the commit point inconsistent, and an inconsistent point is
   * never stored as exact.
   */
  private boolean isExact() {
    return checkpoint.isExact() && !deadLetters.mayHaveAny() && !guard.sharesAny();
  }
}
