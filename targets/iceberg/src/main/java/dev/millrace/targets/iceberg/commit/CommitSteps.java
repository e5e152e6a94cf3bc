package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableErrors;
import dev.millrace.targets.iceberg.catalog.TableJobs;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.Table;

/**
 * Applies a {@link PendingCommit} to the catalog. Each step recognizes its table by id, and does
 * nothing if it is done already. A table that rejects its step suspends only its own collection.
 */
final class CommitSteps {
  private final Lake lake;
  private final TableCommitter committer;
  private final PendingCommit commit;
  private final Optional<Checkpoint> previous;
  private final Checkpoint checkpoint;
  private final TableMoves moves;
  private final long changedAt;
  private final Set<String> failedTables = new HashSet<>();
  private Contents result;

  /**
   * @param requireFence runs before each drop and rename, because catalogs have no conditional ones
   */
  CommitSteps(
      Lake lake,
      TableCommitter committer,
      PendingCommit commit,
      Optional<Checkpoint> previous,
      Checkpoint checkpoint,
      Runnable requireFence) {
    this.lake = lake;
    this.committer = committer;
    this.commit = commit;
    this.previous = previous;
    this.checkpoint = checkpoint;
    this.changedAt = commit.changedAt();
    this.moves = committer.moves(lake, commit, requireFence);
    this.result = commit.contents();
  }

  Contents apply() {
    // Data files are added before a rename or refill, because they have the old table's column ids.
    // Kept rows are marked as deleted afterwards, in their copy, so that readers do not see that
    // step.
    Map<Boolean, List<PendingCommit.TableChange>> afterMoves =
        commit.changes().stream()
            .collect(
                Collectors.partitioningBy(
                    it -> it.files().isEmpty() && moves.isRetired(it.table().id())));
    changeAll(afterMoves.getOrDefault(false, List.of()));
    moves.moveAll(this::notMoved);
    changeAll(afterMoves.getOrDefault(true, List.of()));
    TableJobs.run(
        lake,
        commit.renames().stream()
            .filter(it -> !failedTables.contains(it.tableId()) || isTemporary(it))
            .toList(),
        it -> it,
        moves::removeSources,
        (it, e) -> leftBehind(it.from(), e));
    TableJobs.run(
        lake,
        commit.drops().stream().filter(it -> !result.tables().contains(it)).toList(),
        it -> it,
        it -> moves.remove(it.name(), it.id()),
        this::notDropped);
    return result;
  }

  private void changeAll(List<PendingCommit.TableChange> changes) {
    TableJobs.run(
        lake,
        changes.stream().filter(it -> !failedTables.contains(it.table().id())).toList(),
        it -> WriterIndex.fileOf(it.table().id()),
        this::change,
        this::rejected);
  }

  private void notDropped(Contents.Entry table, RuntimeException e) {
    if (result.table(table.collection()).isPresent()) {
      leftBehind(table.name(), e);
      return;
    }
    // The collection keeps the table, and the new snapshot removes its rows.
    suspend(table.collection(), table.name(), e);
    result = result.withTable(table.collection(), Optional.of(table));
  }

  private void leftBehind(String table, RuntimeException e) {
    if (TableErrors.concernsAllTables(e)) {
      throw e;
    }
    Warning.of(
            TableException.CODE,
            "table {table} keeps old rows, because Millrace can neither drop nor empty it: {}",
            table,
            lake.failures().reason(e))
        .advice("Drop it yourself")
        .log(CommitSteps.class);
  }

  /**
   * Suspends the collection after a failed rename. Its next snapshot fills or creates the table
   * with the new name.
   */
  private void notMoved(PendingCommit.Rename step, RuntimeException e) {
    Namespace collection = step.collection();
    suspend(collection, step.to(), e);
    failedTables.add(step.tableId());
    result =
        result.withTable(
            collection,
            result
                .table(collection)
                .filter(it -> !it.id().equals(step.tableId()))
                .or(() ->
                    commit.drops().stream()
                        .filter(
                            it -> it.collection().equals(collection) && it.name().equals(step.to()))
                        .findFirst()));
    if (isTemporary(step)) {
      return;
    }
    Warning.of(
            TableException.CODE,
            "table {table} keeps old rows, because Millrace cannot move them to table {table}",
            step.from(),
            step.to())
        .advice(
            "If you do not need them, drop it when the snapshot of {collection} is complete",
            collection)
        .about(collection)
        .log(CommitSteps.class);
  }

  /**
   * Whether the rows are in a table that users never query, such as that of a {@code $out}. It is
   * removed even if its rows could not be moved, or each run would leave one more table.
   */
  private boolean isTemporary(PendingCommit.Rename step) {
    return IcebergNames.isTemporary(step.from()) && !moves.isRetired(step.tableId());
  }

  private void change(PendingCommit.TableChange change) {
    Contents.Entry entry = change.table();
    Table table = moves.find(entry);
    if (!TableLabel.COMMIT.of(table).equals(entry.commit())
        && !change.files().stream().allMatch(it -> it.contains(ParquetFiles.marker(table)))) {
      throw new TableException(
          "table %s got its rows from a table that rejected the last changes, so it needs a new snapshot"
              .formatted(entry.name()));
    }
    committer.apply(
        table, change, commit.contents().rejectedIds(entry.collection()), changedAt, checkpoint);
  }

  private void rejected(PendingCommit.TableChange change, RuntimeException e) {
    Contents.Entry entry = change.table();
    Namespace collection = entry.collection();
    boolean canCatchUp =
        TableErrors.losesNoRows(e, collection)
            && !result.suspendedCollections().contains(collection);
    String bookmark =
        previous
            .filter(it -> canCatchUp)
            .map(it -> Bookmark.after(it, collection))
            .orElse(Bookmark.NONE);
    suspend(collection, entry.name(), e, bookmark);
    if (canCatchUp && result.table(collection).equals(Optional.of(entry))) {
      result = result.withTable(collection, Optional.of(entry.at(change.previousCommit())));
    }
  }

  private void suspend(Namespace collection, String table, RuntimeException e) {
    suspend(collection, table, e, Bookmark.NONE);
  }

  private void suspend(Namespace collection, String table, RuntimeException e, String bookmark) {
    String reason = TableErrors.blame(lake, e, collection, table, checkpoint.copy().active());
    if (!checkpoint.copy().active()) {
      throw IcebergFailures.withoutSnapshots(reason);
    }
    result =
        result.with(
            new Contents.Suspended(
                collection, reason, checkpoint.position().clusterTime(), bookmark));
  }
}
