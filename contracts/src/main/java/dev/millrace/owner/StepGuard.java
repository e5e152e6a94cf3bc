package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Decides for each step of a batch what it may do to its tables. */
final class StepGuard implements TableGuard {
  private final Ownership ownership;
  private final OccupiedTables occupied;

  /** The collections of this batch whose tables are foreign or occupied. */
  private final Set<Namespace> leftOut = new HashSet<>();

  /**
   * The collections of this batch that a rename should have filled with another pipeline's rows.
   */
  private final Set<Namespace> unfilled = new HashSet<>();

  /** The seized tables whose former rows this batch removes or replaces. */
  private final Set<Namespace> cleared = new HashSet<>();

  private Set<Namespace> ended = Set.of();

  /** Without snapshots, the collections whose creation this start has delivered. */
  private final Set<Namespace> created = new HashSet<>();

  StepGuard(Ownership ownership, OccupiedTables occupied) {
    this.ownership = ownership;
    this.occupied = occupied;
  }

  @Override
  public List<TableStep> admit(List<TableStep> steps, Checkpoint checkpoint) {
    List.of(leftOut, unfilled, cleared).forEach(Set::clear);
    NeededTables needed = new NeededTables(steps, checkpoint.copy(), ownership::follows);
    ended = needed.ended();
    occupied.review(needed);
    claimTables(needed, checkpoint.copy());
    if (!checkpoint.copy().active()) {
      refuseToSkip(needed);
      steps.forEach(this::refuseRenameOfForeignTable);
      refuseRepeatedRenames(steps);
    }
    List<TableStep> admitted = new ArrayList<>(steps.size());
    warnOfSkippedEnds();
    steps.forEach(step -> admitted.addAll(allowed(step)));
    return admitted;
  }

  private void claimTables(NeededTables needed, CopyState progress) {
    List<Namespace> unsettled =
        needed.requests().entrySet().stream()
            .filter(it -> !ownership.isSettled(it.getKey(), it.getValue()))
            .map(Map.Entry::getKey)
            .filter(it -> !occupied.contains(it))
            .toList();
    List<Namespace> missing =
        needed.removed().stream()
            .filter(it ->
                ended.contains(it)
                    || (ownership.hasWaitedFor(it) && NeededTables.uuidOf(it, progress) == null))
            .toList();
    boolean mayBeOutdated =
        Stream.concat(unsettled.stream(), missing.stream()).anyMatch(this::isForeignAndFollowed)
            || unsettled.stream().anyMatch(this::mayHaveFirstClaim)
            || needed.removed().stream().anyMatch(it -> ownership.owners().claimOf(it).isEmpty())
            || needed.endangered().anyMatch(this::mayHaveNewPartner);
    if (mayBeOutdated) {
      ownership.reread();
    } else if (unsettled.isEmpty()) {
      return;
    }
    Map<Namespace, Ownership.Request> requests = needed.withLaterSnapshots();
    // An owner that has stopped will not deliver the end of its collection.
    List<Namespace> orphans =
        missing.stream()
            .filter(this::isForeignAndFollowed)
            .filter(ownership::hasRowsOfOwnSource)
            .toList();
    orphans.forEach(
        it -> requests.put(it, new Ownership.Request(NeededTables.uuidOf(it, progress), true)));
    ownership.claim(occupied.without(requests));
    // Such a table can be outdated, so a rename must not count on its rows.
    unfilled.addAll(orphans);
  }

  private boolean isForeignAndFollowed(Namespace name) {
    return ownership.owners().isForeign(name) && ownership.follows(name);
  }

  /** A pipeline gets no notice if another one starts, or gets private fields. */
  private boolean mayHaveFirstClaim(Namespace name) {
    return ownership.owners().claimOf(name).isEmpty();
  }

  /** A pipeline gets no notice if another one begins to share its table. */
  private boolean mayHaveNewPartner(Namespace name) {
    return ownership.sharesAny() || ownership.owners().mayGetPartner(name);
  }

  /** Without snapshots, nothing could make up for the changes that a suspension leaves out. */
  private void refuseToSkip(NeededTables needed) {
    Stream.concat(
            needed.requests().keySet().stream(), ended.stream().filter(ownership::awaitsOwner))
        .filter(this::isForeignAndFollowed)
        .findFirst()
        .ifPresent(name -> {
          String reason = name + ": " + ownership.refusal(name);
          // The owner frees the temporary table of a $out as soon as it has passed its rename.
          throw ownership.awaitsOwner(name) || PrivateFields.isTemporary(name)
              ? Failure.transientFailure(OwnerMessages.FOREIGN, reason, null)
              : Failure.fatal(OwnerMessages.FOREIGN, reason);
        });
  }

  private void warnOfSkippedEnds() {
    for (Namespace name : ended) {
      List<Writer> others = ownership.owners().othersOf(name);
      if (!others.isEmpty() && ownership.follows(name) && !PrivateFields.isTemporary(name)) {
        ownership.warn(
            ownership.owners().isOwn(name) ? OwnerMessages.SHARED : OwnerMessages.FOREIGN,
            Map.of(
                name,
                "this pipeline leaves the rows in the table after a drop or rename, because they can be those of "
                    + OwnerMessages.described(others)));
      }
    }
  }

  /**
   * A successor repeats the changes that its predecessor delivered while it waited. A repeated
   * rename would replace the moved rows with the few that were repeated.
   */
  private void refuseRepeatedRenames(List<TableStep> steps) {
    for (TableStep step : steps) {
      if (step instanceof TableStep.Create it) {
        created.add(it.namespace());
      } else if (step instanceof TableStep.Drop it) {
        created.remove(it.namespace());
      } else if (step instanceof TableStep.Rename it
          && !created.remove(it.from())
          && !it.keepsRows()) {
        ownership
            .delivererOf(it)
            .ifPresent(other -> {
              throw Failure.fatal(
                  OwnerMessages.FOREIGN,
                  "the rename of %s to %s would DELETE rows, because %s has already applied it. Set `snapshot: initial`, which makes both tables current"
                      .formatted(it.from(), it.to(), other.description()));
            });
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
      case TableStep.Rows rows -> List.of(overSeizedRows(withoutForeign(rows)));
      case TableStep.Create it -> mayWrite(it.namespace()) ? List.of(it) : List.of();
      case TableStep.Drop it -> {
        unfilled.remove(it.namespace());
        yield mayRemove(it.namespace()) ? List.of(it) : List.of();
      }
      case TableStep.Rename it -> allowedRename(it);
      case TableStep.Reset it -> allowedReset(it);
      case TableStep.Sweep it when mayRemove(it.namespace()) -> {
        if (ownership.owners().isSeized(it.namespace())) {
          cleared.add(it.namespace());
        }
        yield List.of(it);
      }
      case TableStep.Sweep it ->
          mayWrite(it.namespace())
              ? List.of(new TableStep.Sweep(it.namespace(), it.version(), /* keepsRows= */ true))
              : List.of();
      // The target asks ownsAlone() for each table of the database.
      case TableStep.DropDatabase it -> List.of(it);
      case TableStep.Commit it -> List.of(it);
    };
  }

  /**
   * The kept rows of another source can have versions in the future, so the first snapshot must
   * ignore their versions.
   */
  private TableStep.Rows overSeizedRows(TableStep.Rows step) {
    Map<Namespace, Set<String>> renewed = new HashMap<>(step.renewed());
    step.byNamespace()
        .forEach((name, rows) -> {
          if (ownership.owners().isSeized(name) && !cleared.contains(name)) {
            renewed.put(name, Set.copyOf(rows.keySet()));
          }
        });
    return renewed.equals(step.renewed())
        ? step
        : new TableStep.Rows(step.byNamespace(), renewed, step.softDeletes(), step.retried());
  }

  private TableStep.Rows withoutForeign(TableStep.Rows step) {
    if (step.byNamespace().keySet().stream().allMatch(this::mayWrite)) {
      return step;
    }
    Map<Namespace, Map<String, Row>> rows = new LinkedHashMap<>(step.byNamespace());
    rows.keySet().removeIf(it -> !mayWrite(it));
    return new TableStep.Rows(rows, step.renewed(), step.softDeletes(), step.retried());
  }

  private List<TableStep> allowedRename(TableStep.Rename step) {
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
      if (!ownership.keepsRows()) {
        cleared.add(name);
      }
      return List.of(new TableStep.Drop(name, step.version()), step);
    }
    return List.of(step);
  }

  private boolean mayWrite(Namespace name) {
    if (ownership.isDenied(name) || occupied.contains(name)) {
      leftOut.add(name);
      return false;
    }
    return true;
  }

  /** Whether a sweep, drop or rename may remove rows, which a shared table forbids. */
  private boolean mayRemove(Namespace name) {
    return mayWrite(name) && !ownership.owners().isShared(name);
  }

  @Override
  public void settle(Suspensions suspensions, Checkpoint checkpoint) {
    for (Namespace name : leftOut) {
      CollectionCopy progress = checkpoint.copy().collections().get(name);
      // A snapshot without a UUID has not begun. It covers what was left out, and its first step
      // may still win the table.
      if (progress != null && progress.uuid() != null) {
        Reason reason =
            occupied
                .reasonFor(name)
                .orElseGet(() -> Reason.Kind.FOREIGN.with(ownership.refusal(name)));
        suspensions.suspend(name, reason, checkpoint);
      } else if (progress == null || !progress.isPending()) {
        suspensions.end(name);
      }
    }
    for (Namespace name : unfilled) {
      if (!leftOut.contains(name) && NeededTables.uuidOf(name, checkpoint.copy()) != null) {
        suspensions.requestSnapshot(
            name,
            Reason.other("it was renamed, and one of the two tables is not this pipeline's"),
            checkpoint);
      }
    }
  }

  @Override
  public void committed() {
    ownership.inherited().clear();
    ownership.markCleared(cleared);
    ownership.tidy(ended);
    occupied.ended(ended);
  }

  @Override
  public Set<Namespace> inherited() {
    return Set.copyOf(ownership.inherited());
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
