package dev.millrace.owner;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableStep;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the tables that a batch fills, and those from which it only removes rows. */
final class NeededTables {
  private final CopyState progress;
  private final Predicate<Namespace> follows;
  private final Map<Namespace, Ownership.Request> requests = new HashMap<>();
  private final Set<Namespace> removed = new HashSet<>();
  private final Set<Namespace> ended = new LinkedHashSet<>();
  private final Set<Namespace> replaced = new HashSet<>();

  /**
   * @param progress the snapshot progress at the end of the batch
   */
  NeededTables(List<TableStep> steps, CopyState progress, Predicate<Namespace> follows) {
    this.progress = progress;
    this.follows = follows;
    steps.forEach(this::add);
  }

  private void add(TableStep step) {
    switch (step) {
      case TableStep.Rows it -> it.byNamespace().keySet().forEach(this::fills);
      case TableStep.Create it -> fills(it.namespace());
      case TableStep.Rename it -> {
        ends(it.from());
        replaced.add(it.to());
        fills(it.to());
      }
      // A table passes at the start of a snapshot, which replaces its former owner's rows.
      case TableStep.Reset it when uuidOf(it.namespace(), progress) != null -> {
        replaced.add(it.namespace());
        requests.put(it.namespace(), new Ownership.Request(uuidOf(it.namespace(), progress), true));
      }
      case TableStep.Reset it -> removed.add(it.namespace());
      case TableStep.Sweep it -> removed.add(it.namespace());
      case TableStep.Drop it -> ends(it.namespace());
      case TableStep.DropDatabase it -> {}
      case TableStep.Commit it -> {}
    }
  }

  private void ends(Namespace name) {
    removed.add(name);
    ended.add(name);
  }

  /** The collections that were dropped or renamed. */
  Set<Namespace> ended() {
    return ended;
  }

  private void fills(Namespace name) {
    requests.putIfAbsent(
        name,
        new Ownership.Request(uuidOf(name, progress), !progress.active() && follows.test(name)));
  }

  /** Returns null if the collection does not exist, is not followed, or awaits its snapshot. */
  static @Nullable UUID uuidOf(Namespace name, CopyState progress) {
    CollectionCopy copy = progress.collections().get(name);
    return copy == null ? null : copy.uuid();
  }

  Map<Namespace, Ownership.Request> requests() {
    return requests;
  }

  /**
   * The collections whose rows are to be removed. That is no reason to claim their tables, because
   * the source has nothing to put there.
   */
  Set<Namespace> removed() {
    return removed;
  }

  /**
   * The {@link #removed} collections, and those whose rows a rename or the start of a snapshot can
   * remove.
   */
  Stream<Namespace> endangered() {
    return Stream.concat(removed.stream(), replaced.stream());
  }

  /** Adds the tables of all running snapshots, so that thousands of them cost one transaction. */
  Map<Namespace, Ownership.Request> withLaterSnapshots() {
    Map<Namespace, Ownership.Request> all = new HashMap<>(requests);
    progress
        .collections()
        .forEach((name, it) -> {
          if (it.isPending() && it.uuid() != null) {
            all.putIfAbsent(name, new Ownership.Request(it.uuid(), false));
          }
        });
    return all;
  }
}
