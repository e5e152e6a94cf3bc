package dev.millrace.internal.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides for each step of a batch what it may do to its tables. */
final class StepGuard implements TableGuard {
  private final Ownership ownership;

  /** The collections of this batch whose tables are foreign. */
  private final Set<Namespace> leftOut = new HashSet<>();

  /**
   * The collections of this batch that a rename should have filled with another pipeline's rows.
   */
  private final Set<Namespace> unfilled = new HashSet<>();

  /** These two are the arguments of {@link Ownership#tidy}. */
  private final Set<Namespace> cleared = new HashSet<>();

  private final Set<Namespace> ended = new HashSet<>();

  StepGuard(Ownership ownership) {
    this.ownership = ownership;
  }

  @Override
  public List<TableStep> admit(List<TableStep> steps, Checkpoint checkpoint) {
    List.of(leftOut, unfilled, cleared, ended).forEach(Set::clear);
    claimTables(steps, checkpoint.copy());
    if (!checkpoint.copy().active()) {
      steps.forEach(this::refuseRenameOfForeignTable);
    }
    List<TableStep> admitted = new ArrayList<>(steps.size());
    steps.forEach(step -> admitted.addAll(allowed(step)));
    return admitted;
  }

  private void claimTables(List<TableStep> steps, CopyState progress) {
    NeededTables needed = new NeededTables(steps, progress, ownership::follows);
    if (needed.requests().entrySet().stream()
            .allMatch(it -> ownership.isSettled(it.getKey(), it.getValue()))
        && needed.removed().stream().allMatch(it -> ownership.owners().claimOf(it).isPresent())) {
      return;
    }
    ownership.claim(needed.withLaterSnapshots());
    if (!progress.active()) {
      // Without snapshots, nothing could make up for the changes that a suspension leaves out.
      for (Namespace name : needed.requests().keySet()) {
        if (ownership.owners().isForeign(name) && ownership.follows(name)) {
          String reason = name + ": " + ownership.refusal(name);
          // The owner frees the temporary table of a $out as soon as it has passed its rename.
          throw PrivateFields.isTemporary(name)
              ? Failure.transientFailure(OwnerMessages.FOREIGN, reason, null)
              : Failure.fatal(OwnerMessages.FOREIGN, reason);
        }
      }
    }
  }

  /** Only a snapshot could bring the rows to the new name. */
  private void refuseRenameOfForeignTable(TableStep step) {
    if (step instanceof TableStep.Rename it
        && ownership.owners().isForeign(it.from())
        && ownership.follows(it.to())) {
      throw Failure.fatal(
          OwnerMessages.FOREIGN,
          "%s was renamed to %s, but its rows cannot follow, because its table belongs to %s. Set `snapshot: initial`, or exclude both collections"
              .formatted(
                  it.from(),
                  it.to(),
                  OwnerMessages.described(ownership.owners().othersOf(it.from()))));
    }
  }

  private List<TableStep> allowed(TableStep step) {
    return switch (step) {
      case TableStep.Rows rows -> List.of(withoutForeign(rows));
      case TableStep.Create it -> mayWrite(it.namespace()) ? List.of(it) : List.of();
      case TableStep.Drop it -> {
        noteEnd(it.namespace());
        unfilled.remove(it.namespace());
        yield mayRemove(it.namespace()) ? List.of(it) : List.of();
      }
      case TableStep.Rename it -> allowedRename(it);
      case TableStep.Reset it -> allowedReset(it);
      case TableStep.Sweep it when mayRemove(it.namespace()) -> List.of(it);
      case TableStep.Sweep it ->
          mayWrite(it.namespace())
              ? List.of(new TableStep.Sweep(it.namespace(), it.version(), /* keepsRows= */ true))
              : List.of();
      // The target asks ownsAlone() for each table of the database.
      case TableStep.DropDatabase it -> List.of(it);
      case TableStep.Commit it -> List.of(it);
    };
  }

  private TableStep withoutForeign(TableStep.Rows step) {
    if (step.byNamespace().keySet().stream().allMatch(this::mayWrite)) {
      return step;
    }
    Map<Namespace, Map<String, Row>> rows = new LinkedHashMap<>(step.byNamespace());
    rows.keySet().removeIf(it -> !mayWrite(it));
    return new TableStep.Rows(rows, step.renewed(), step.softDeletes(), step.retried());
  }

  private List<TableStep> allowedRename(TableStep.Rename step) {
    noteEnd(step.from());
    boolean mayEmpty = mayRemove(step.from());
    boolean mayMove = mayRemove(step.to()) && mayEmpty && !ownership.owners().isSeized(step.from());
    if (unfilled.remove(step.from()) || !mayMove) {
      unfilled.add(step.to());
    }
    if (mayMove) {
      return List.of(step);
    }
    // The rows cannot follow their collection, so for their table the rename is a drop.
    boolean staysAsArchive = step.keepsRows() && !PrivateFields.isTemporary(step.from());
    return mayEmpty && !staysAsArchive
        ? List.of(new TableStep.Drop(step.from(), step.version()))
        : List.of();
  }

  private List<TableStep> allowedReset(TableStep.Reset step) {
    Namespace name = step.namespace();
    if (!mayWrite(name)) {
      return List.of();
    }
    unfilled.remove(name);
    if (!mayRemove(name)) {
      return List.of(new TableStep.Reset(name, step.version(), /* keepsRows= */ true));
    }
    if (ownership.owners().isSeized(name) && !step.keepsRows()) {
      // The versions of these rows come from another server's clock. If it is ahead, the snapshot
      // could neither replace nor sweep them.
      cleared.add(name);
      return List.of(new TableStep.Drop(name, step.version()), step);
    }
    return List.of(step);
  }

  private boolean mayWrite(Namespace name) {
    if (ownership.owners().isForeign(name)) {
      leftOut.add(name);
      return false;
    }
    return true;
  }

  /** Whether a sweep, drop or rename may remove rows, which a shared table forbids. */
  private boolean mayRemove(Namespace name) {
    return mayWrite(name) && !ownership.owners().isShared(name);
  }

  private void noteEnd(Namespace name) {
    if (PrivateFields.isTemporary(name)) {
      ended.add(name);
    }
  }

  @Override
  public void settle(Suspensions suspensions, Checkpoint checkpoint) {
    for (Namespace name : leftOut) {
      CollectionCopy progress = checkpoint.copy().collections().get(name);
      // A snapshot without a UUID has not begun. It covers what was left out, and its first step
      // may still win the table.
      if (progress != null && progress.uuid() != null) {
        suspensions.suspend(
            name, OwnerMessages.FOREIGN + ": " + ownership.refusal(name), checkpoint);
      } else if (progress == null || !progress.isPending()) {
        suspensions.end(name);
      }
    }
    for (Namespace name : unfilled) {
      if (!leftOut.contains(name) && NeededTables.uuidOf(name, checkpoint.copy()) != null) {
        suspensions.requestSnapshot(
            name, "it was renamed, and another pipeline writes one of the two tables", checkpoint);
      }
    }
  }

  @Override
  public void committed() {
    if (!cleared.isEmpty() || !ended.isEmpty()) {
      ownership.tidy(cleared, ended);
    }
  }

  @Override
  public boolean ownsAlone(Namespace collection) {
    return ownership.owners().isOwn(collection) && !ownership.owners().isShared(collection);
  }

  @Override
  public boolean sharesAny() {
    return ownership.sharesAny();
  }

  @Override
  public Set<Namespace> claimed() {
    return ownership.claimed();
  }
}
