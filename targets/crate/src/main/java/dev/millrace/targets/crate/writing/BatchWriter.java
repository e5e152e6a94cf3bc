package dev.millrace.targets.crate.writing;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import dev.millrace.targets.crate.client.Blame;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.state.CommitTable;
import dev.millrace.targets.crate.state.DeadLetters;
import dev.millrace.targets.crate.state.SuspendedTables;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the steps of a batch in order. If a table rejects writes, its collection is suspended:
 * its changes are skipped while the other collections continue. The tables of one step are written
 * at the same time.
 *
 * <p>A failed drop or rename fails the batch instead of suspending the collection. The catalog has
 * recorded the operation and completes it at the next start, and no row may be written to that
 * table until then.
 */
public final class BatchWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);

  private static final Set<String> CODES_THAT_LEAVE_ROWS_INTACT =
      Set.of("MR-CRATE-BLOCKED", "MR-CRATE-PRIVILEGE");

  private final CrateClient client;
  private final CrateCatalog tables;
  private final DeadLetters deadLetters;
  private final SuspendedTables suspended;
  private final CommitTable commits;

  public BatchWriter(
      CrateClient client,
      CrateCatalog tables,
      DeadLetters deadLetters,
      SuspendedTables suspended,
      CommitTable commits) {
    this.client = client;
    this.tables = tables;
    this.deadLetters = deadLetters;
    this.suspended = suspended;
    this.commits = commits;
  }

  public void write(List<TableStep> steps, Checkpoint through) {
    if (suspended.cannotBeRepaired(through)) {
      throw Failure.fatal(
          "MR-CRATE-SUSPENDED",
          "%s: the tables of these collections lack changes, because they rejected writes: %s. With `snapshot: never` Millrace cannot read them again. Set `snapshot: initial`, or, to accept missing changes, delete the rows of these collections from the table millrace_suspended"
              .formatted(client.name(), suspended.reasons().keySet()));
    }
    suspended.resume();
    steps.forEach(step -> apply(step, through));
    suspended.flush();
    deadLetters.prepareCommit(client);
    deadLetters.committed();
  }

  private void apply(TableStep step, Checkpoint through) {
    switch (step) {
      case TableStep.Rows rows -> writeTables(rows, through);
      case TableStep.Create(Namespace name) ->
          writeOrSuspend(name, through, () -> tables.rows(name));
      case TableStep.Drop drop when tables.isReplacedAfter(drop.namespace(), drop.version()) -> {}
      case TableStep.Rename rename
          when tables.isReplacedAfter(rename.from(), rename.version()) -> {}
      case TableStep.Drop(Namespace name, String version) -> {
        tables.drop(name, version);
        deadLetters.dropped(client, name);
        suspended.end(name);
      }
      case TableStep.DropDatabase(String database, String version) -> {
        tables.dropDatabase(database, version);
        deadLetters.databaseDropped(client, database);
        suspended.databaseDropped(database);
      }
      case TableStep.Rename rename -> {
        Namespace from = rename.from();
        Namespace to = rename.to();
        // After a crash, the same rename can arrive again. The dead letters and suspension under
        // the new name are then the renamed collection's own, and must stay.
        boolean isRepeated = tables.isRenamedAlready(to, rename.version());
        if (!isRepeated) {
          deadLetters.dropped(client, to);
        }
        tables.rename(rename);
        deadLetters.moved(client, from, to);
        if (!isRepeated || suspended.contains(from)) {
          suspended.renamed(from, to);
        }
        suspended.abortRefill(to);
        suspended.flush();
      }
      case TableStep.Reset(Namespace name, String version, boolean keepsRows) -> {
        // A new snapshot begins. The old rows stay readable until it is complete.
        suspended.beginRefill(name, RowVersion.time(version));
        writeOrSuspend(name, through, () -> tables.rows(name));
      }
      case TableStep.Sweep(Namespace name, String version, boolean keepsRows) ->
          writeOrSuspend(name, through, () -> sweep(name, version, keepsRows));
      case TableStep.Commit(CommitPoint point) -> {
        tables.refresh();
        deadLetters.forgetDiscarded();
        if (!point.consistent() || !suspended.preventCommitPoint(through)) {
          commits.write(point, deadLetters.recount(client), through.term());
        }
      }
    }
  }

  private void writeTables(TableStep.Rows step, Checkpoint through) {
    for (Namespace name : step.byNamespace().keySet()) {
      if (!tables.hasName(name)) {
        writeOrSuspend(name, through, () -> tables.rows(name));
      }
    }
    List<Namespace> names =
        step.byNamespace().keySet().stream().filter(name -> !suspended.isLeftOut(name)).toList();
    // If an error concerns only one table, still write the other tables. The failing table may be
    // suspended, and the batch then counts as delivered, so unwritten rows of the other tables
    // would be lost.
    client
        .turns()
        .run(names, name -> writeRows(name, step), e -> !Blame.isAssigned(e))
        .forEach((name, e) -> suspendOrThrow(name, through, e));
  }

  private void writeRows(Namespace name, TableStep.Rows step) {
    Map<String, Row> rows = new LinkedHashMap<>(step.byNamespace().getOrDefault(name, Map.of()));
    // After a restart, changes can arrive again for a collection that a rename has since replaced.
    // Skip them. Snapshot rows always come from the current collection, so they stay.
    rows.values()
        .removeIf(row ->
            !RowVersion.isOfSnapshot(row.version()) && tables.isReplacedAfter(name, row.version()));
    Set<String> refreshed = step.renewed().getOrDefault(name, Set.of());
    RowWriter writer = tables.rowsForWriting(name);
    if (!refreshed.isEmpty()) {
      // These documents were re-read from the source. Reload the columns first, because the user
      // may have changed a column that rejected them earlier.
      writer.table().reloadColumns();
      Map<String, Row> replacing = new HashMap<>(rows);
      replacing.keySet().retainAll(refreshed);
      writer.deleteNewerRows(replacing);
    }
    deadLetters.beginRows(name, step.retried().getOrDefault(name, Set.of()));
    writer.write(rows);
    deadLetters.endRows(name, rows, refreshed);
  }

  private void sweep(Namespace name, String version, boolean keepsRows) {
    if (!keepsRows) {
      deadLetters.swept(client, name, version);
      tables.rowsForWriting(name).remover().sweep(version, deadLetters.ids(name));
    }
    suspended.end(name);
  }

  private void writeOrSuspend(Namespace name, Checkpoint through, Runnable write) {
    if (suspended.isLeftOut(name)) {
      return;
    }
    try {
      write.run();
    } catch (MillraceException e) {
      suspendOrThrow(name, through, e);
    }
  }

  private void suspendOrThrow(Namespace name, Checkpoint through, RuntimeException error) {
    // Suspend a collection only if others can then continue. Otherwise retry the batch, which is
    // cheaper than the snapshot that a suspension may need.
    boolean helps = suspended.contains(name) || suspended.othersContinue(Set.of(name), through);
    if (!helps || !Blame.isAssigned(error)) {
      throw error;
    }
    Failure failure = ((MillraceException) error).failure();
    String reason = failure.code() + ": " + failure.message();
    commits.withdraw("a collection is suspended");
    tables.close(name);
    suspended.abortRefill(name);
    if (CODES_THAT_LEAVE_ROWS_INTACT.contains(failure.code())) {
      suspended.leaveOut(name, reason, through);
    } else {
      suspended.suspend(name, reason, through);
    }
    suspended.flush();
    LOG.warn(
        "MR-CRATE-SUSPENDED: the table of collection {} rejects writes: {}. The other collections continue. Millrace tries again by itself and then brings it up to date",
        name,
        reason);
  }
}
