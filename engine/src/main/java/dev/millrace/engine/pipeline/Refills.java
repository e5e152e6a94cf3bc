package dev.millrace.engine.pipeline;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopyPlan.Overwrite;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides at a pipeline's start which tables must be refilled by a new snapshot: tables that were
 * emptied in the target, and tables that {@code --overwrite} replaces. The pipeline stores this
 * decision before it writes any row. If it wrote a row first and then crashed, the next start would
 * no longer find the table empty, and would take no snapshot.
 *
 * <p>{@code CopyState} is the snapshot progress of the pipeline, and {@code CollectionCopy} that of
 * one collection. Their {@code again} methods schedule a new snapshot.
 */
final class Refills {
  private static final int MAX_NAMES = 20;

  private Refills() {}

  /**
   * Returns the followed collections whose snapshots have begun, and whose tables may therefore
   * have rows.
   */
  static Set<Namespace> begun(CopyState copy, Set<Namespace> followed) {
    Set<Namespace> begun = new TreeSet<>();
    copy.collections()
        .forEach((name, it) -> {
          // The UUID is recorded when a snapshot begins. A collection with a gap (missed changes
          // that it must catch up on) has no UUID here, although it has had a snapshot.
          if ((it.uuid() != null || it.recovery().gap() != null) && followed.contains(name)) {
            begun.add(name);
          }
        });
    return begun;
  }

  /**
   * Returns the collections whose snapshots have begun, whose tables are empty, and for which the
   * checkpoint does not record that any row was delivered.
   *
   * @param emptyTables whether each table is empty; no entry if that is unknown
   */
  static Set<Namespace> emptyWithoutRecord(
      CopyState copy, Set<Namespace> followed, Map<Namespace, Boolean> emptyTables) {
    Set<Namespace> names = begun(copy, followed);
    names.removeIf(name -> !emptyTables.getOrDefault(name, false) || hasDelivered(copy, name));
    return names;
  }

  private static boolean hasDelivered(CopyState copy, Namespace name) {
    return Objects.requireNonNull(copy.collections().get(name)).hasDelivered();
  }

  /**
   * Schedules snapshots of the tables that are empty although they have received rows. A table can
   * also be empty because all its documents were deleted in MongoDB. The new snapshot then delivers
   * no row, so later starts do not repeat it. For each table that is not empty, the result records
   * that it has received rows.
   *
   * @param notices receives what to log
   */
  static CopyState ofEmptyTables(CopyState copy, StartFacts facts, List<Finding> notices) {
    // A checkpoint of an older Millrace does not record whether events have added rows. In that
    // case, assume that the table has had rows if its collection may have documents.
    Predicate<Namespace> mayHaveHadRows =
        name ->
            facts.history().mayBeOfOldVersion()
                && facts.contents().filter(it -> it.mayHaveDocuments(name)).isPresent();
    Map<Namespace, CollectionCopy> withRows = new HashMap<>();
    Set<Namespace> emptied = new TreeSet<>();
    for (Namespace name : begun(copy, facts.followed())) {
      Boolean isEmpty = facts.emptyTables().get(name);
      if (Boolean.FALSE.equals(isEmpty)) {
        withRows.put(name, Objects.requireNonNull(copy.collections().get(name)).filled());
      } else if (isEmpty != null && (hasDelivered(copy, name) || mayHaveHadRows.test(name))) {
        emptied.add(name);
      }
    }
    if (emptied.isEmpty()) {
      return copy.updating(withRows);
    }
    notices.add(
        Warning.of(
                "MR-SINK-EMPTY",
                "Millrace takes a new snapshot of {collection}, because the target has an empty table that has had rows",
                names(emptied))
            .about(emptied)
            .finding());
    return copy.updating(withRows).again(emptied);
  }

  /**
   * Schedules the snapshots with which {@code --overwrite} makes the target equal to the source.
   */
  static CopyState overwriting(
      CopyState copy, Set<Namespace> followed, StartFacts.Overwriting overwriting) {
    Overwrite request = overwriting.request();
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    if (request.all()) {
      // Begin with the collections whose tables Millrace may have written.
      Set<Namespace> all = new TreeSet<>(overwriting.written());
      copy.collections()
          .forEach((name, it) -> {
            // Skip a collection that the pipeline has never replicated, and knows only because it
            // has found rows of it in the target.
            if (!it.isFound() && followed.contains(name)) {
              all.add(name);
            }
          });
      changed.putAll(claimingSnapshots(copy, all));
    }
    // Foreign tables have rows of another writer, and outdated tables were written with other
    // settings. Request the removal of their old rows, even if the settings normally keep rows.
    for (Set<Namespace> names : List.of(request.foreign(), overwriting.outdated())) {
      names.forEach(name -> {
        CollectionCopy next = again(copy, name);
        changed.put(name, next.with(next.recovery().withRemovalRequested(true)).claimingTable());
      });
    }
    return copy.updating(changed);
  }

  /**
   * Schedules the snapshots of tables that were taken from other pipelines or programs. They leave
   * kept rows in place.
   */
  static CopyState replacing(CopyState copy, Set<Namespace> taken) {
    return copy.updating(claimingSnapshots(copy, taken));
  }

  /** Claiming the table lets a snapshot replace rows that the pipeline did not write. */
  private static Map<Namespace, CollectionCopy> claimingSnapshots(
      CopyState copy, Set<Namespace> names) {
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    for (Namespace name : names) {
      CollectionCopy next = overwritten(copy, name);
      if (next.isPending()) {
        changed.put(name, next.claimingTable());
      }
    }
    return changed;
  }

  /**
   * Returns the collection's progress with a new snapshot, unless it cannot be copied, or a
   * snapshot that replaces its rows has already begun. Such a snapshot continues: if each start
   * with {@code --overwrite} restarted it, it might never finish.
   */
  private static CollectionCopy overwritten(CopyState copy, Namespace name) {
    CollectionCopy it = copy.collections().get(name);
    return it != null
            && (it.status() == Status.NOT_COPYABLE || (it.replaces() && it.uuid() != null))
        ? it
        : again(copy, name);
  }

  private static CollectionCopy again(CopyState copy, Namespace name) {
    CollectionCopy it = copy.collections().get(name);
    return it == null ? CollectionCopy.pending(null, Generation.NONE, true) : it.again();
  }

  /** Lists collections for a message. */
  static String names(Collection<Namespace> collections) {
    return collections.size() > MAX_NAMES
        ? collections.size() + " collections"
        : collections.stream().map(Namespace::toString).collect(Collectors.joining(", "));
  }
}
