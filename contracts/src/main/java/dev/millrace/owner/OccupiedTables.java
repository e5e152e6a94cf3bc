package dev.millrace.owner;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.owner.FilledTable.Author;
import dev.millrace.source.PrivateFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a pipeline away from the tables that another program has filled, until the user gives
 * {@code --overwrite}. Rows do not show who wrote them, so the check precedes a table's claim and
 * its first write.
 *
 * <p>A pipeline without snapshots is exempt, because it is meant to update rows that the user has
 * loaded. An instance lasts from one start to the next, and is not thread-safe.
 */
public final class OccupiedTables {
  private final Ownership ownership;
  private final FilledTables target;
  private final Predicate<Namespace> keepsHistory;

  /** The collections that were suspended at the start, and so lack changes already. */
  private final Set<Namespace> suspended;

  /**
   * The collections that the pipeline has not replicated, although the target had rows of them at
   * its first start. Another writer may have put these rows there.
   */
  private final Set<Namespace> found;

  /**
   * The collections for which the user has given {@code --overwrite}, at this start or an earlier
   * one. The checkpoint keeps that consent until their snapshot has ended.
   */
  private final Set<Namespace> consented;

  private final Map<Namespace, FilledTable> occupied = new HashMap<>();

  /** The collections whose tables need no further check until they are dropped or renamed. */
  private final Set<Namespace> usable;

  /**
   * @param progress the snapshot progress in the first checkpoint of this start
   */
  public OccupiedTables(
      Ownership ownership,
      FilledTables target,
      CopyState progress,
      Set<Namespace> suspended,
      Predicate<Namespace> keepsHistory) {
    this.ownership = ownership;
    this.target = target;
    this.keepsHistory = keepsHistory;
    this.suspended = Set.copyOf(suspended);
    this.found = namesIn(progress, CollectionCopy::isFound);
    this.consented = namesIn(progress, OccupiedTables::hasConsent);
    // An ordinary restart asks the target nothing.
    this.usable =
        namesIn(progress, it -> it.status() == CollectionCopy.Status.DONE && it.hasDelivered());
    usable.removeIf(it -> suspended.contains(it) || !ownership.owners().isOwn(it));
  }

  private static Set<Namespace> namesIn(CopyState progress, Predicate<CollectionCopy> condition) {
    return progress.collections().entrySet().stream()
        .filter(it -> condition.test(it.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Whether an earlier {@code --overwrite} still covers the collection's table. */
  public static boolean hasConsent(@Nullable CollectionCopy progress) {
    return progress != null
        && (progress.recovery().claimsTable() || progress.recovery().removalRequested());
  }

  /**
   * The rule. A table with rows is Millrace's if the target lists it as the collection's table. A
   * claim proves less: it precedes the first write, which may have failed, and it outlives a drop.
   * So it counts only for this very collection, and a table that has Millrace's columns.
   *
   * @param uuidOf returns null if the collection's UUID is unknown
   * @param mayBeUnwritten whether the pipeline's own progress leaves open that it has never written
   *     the table. The target's list then counts only together with a claim
   */
  public static Map<Namespace, FilledTable> among(
      Set<Namespace> collections,
      Function<Namespace, @Nullable UUID> uuidOf,
      Predicate<Namespace> mayBeUnwritten,
      Owners owners,
      FilledTables target) {
    Map<Namespace, FilledTable> filled = new TreeMap<>();
    collections.stream()
        .filter(it -> !PrivateFields.isTemporary(it))
        .collect(
            Collectors.groupingBy(
                it -> owners.claimOf(it).isEmpty() && mayBeUnwritten.test(it), Collectors.toSet()))
        .forEach((includesRecorded, names) ->
            filled.putAll(target.filledTables(names, includesRecorded)));
    filled
        .entrySet()
        .removeIf(it ->
            isFilledBy(Author.MILLRACE, it.getValue())
                && owners.hasClaimed(it.getKey(), uuidOf.apply(it.getKey())));
    return filled;
  }

  private static boolean isFilledBy(Author author, FilledTable table) {
    return table instanceof FilledTable.Rows rows && rows.author() == author;
  }

  /** Whether the pipeline's progress has no sign that it has written the collection's table. */
  public static boolean isUnlisted(Namespace name, CopyState progress) {
    CollectionCopy it = progress.collections().get(name);
    return it == null || !hasBegun(it);
  }

  /** The collections whose tables the pipeline has begun to write. */
  public static Set<Namespace> begunIn(CopyState progress) {
    return namesIn(progress, OccupiedTables::hasBegun);
  }

  private static boolean hasBegun(CollectionCopy progress) {
    return !progress.isFound() && progress.status() != CollectionCopy.Status.NOT_COPYABLE;
  }

  /** Returns the source's collections whose tables {@code --overwrite} takes, and warns of it. */
  public Set<Namespace> seize() {
    Map<Namespace, UUID> listed = ownership.collections().orElse(Map.of());
    Map<Namespace, FilledTable> taken = new TreeMap<>(find(listed.keySet(), listed::get));
    taken.values().removeIf(FilledTable.Unsuitable.class::isInstance);
    Map<Namespace, String> warnings = new TreeMap<>();
    taken.forEach((name, table) -> {
      if (table instanceof FilledTable.Rows rows) {
        warnings.put(name, "--overwrite will replace or DELETE the data in " + rows.place());
      }
    });
    ownership.warn(OwnerMessages.SEIZED, warnings);
    return taken.keySet();
  }

  private Map<Namespace, FilledTable> find(
      Set<Namespace> names, Function<Namespace, @Nullable UUID> uuidOf) {
    if (!ownership.takesSnapshots()) {
      return Map.of();
    }
    Map<Namespace, FilledTable> filled =
        among(
            names,
            uuidOf,
            it -> found.contains(it) || suspended.contains(it),
            ownership.owners(),
            target);
    filled.values().removeIf(it -> isFilledBy(Author.REPLACED_PROGRAM, it));
    return filled;
  }

  /**
   * Checks the tables of a batch. Each new snapshot of a waiting collection checks its table again,
   * because the user may have moved the rows.
   *
   * @throws MillraceException if the batch has changes that a later snapshot could not replace
   */
  void review(NeededTables needed) {
    Map<Namespace, Ownership.Request> touched = new HashMap<>(needed.requests());
    touched
        .entrySet()
        .removeIf(it -> ownership.isDenied(it.getKey()) && !it.getValue().maySucceed());
    needed.removed().forEach(it -> touched.putIfAbsent(it, new Ownership.Request(null, false)));
    check(touched);
    for (Namespace name : needed.requests().keySet()) {
      FilledTable table = occupied.get(name);
      if (table != null && needsEveryChange(name) && !suspended.contains(name)) {
        throw table instanceof FilledTable.Unreadable it
            ? new MillraceException(it.error(), null)
            : Failure.fatal(
                OwnerMessages.FOREIGN,
                "%s: %s. The whole pipeline waits, because no snapshot could restore the deleted documents or earlier states that it keeps"
                    .formatted(name, refusal(name, table)));
      }
    }
  }

  /**
   * Checks the requested tables, and leaves out those with another program's rows, so that the
   * pipeline claims none of them.
   */
  Map<Namespace, Ownership.Request> without(Map<Namespace, Ownership.Request> requests) {
    Map<Namespace, Ownership.Request> rest = new HashMap<>(requests);
    rest.keySet().removeIf(occupied::containsKey);
    check(rest);
    rest.keySet().removeIf(occupied::containsKey);
    return rest;
  }

  private void check(Map<Namespace, Ownership.Request> requests) {
    Map<Namespace, @Nullable UUID> due = new HashMap<>();
    requests.forEach((name, request) -> {
      if (!usable.contains(name) && (request.maySucceed() || !occupied.containsKey(name))) {
        due.put(name, request.uuid());
      }
    });
    Map<Namespace, FilledTable> filled = find(due.keySet(), due::get);
    Map<String, Map<Namespace, String>> newsByCode = new TreeMap<>();
    requests.forEach((name, request) -> {
      if (!due.containsKey(name)) {
        return;
      }
      FilledTable table = filled.get(name);
      if (table instanceof FilledTable.Unsuitable) {
        // The user can make it suitable at any time, so the next batch checks it again.
        occupied.remove(name);
        return;
      }
      // A mirror takes the table at the start of a snapshot, which replaces the rows in it.
      if (table == null || (hasConsent(name) && (request.maySucceed() || needsEveryChange(name)))) {
        occupied.remove(name);
        consented.remove(name);
        usable.add(name);
      } else if (!table.equals(occupied.put(name, table))
          && !hasConsent(name)
          && ownership.follows(name)) {
        newsByCode
            .computeIfAbsent(
                table instanceof FilledTable.Unreadable it
                    ? it.error().code()
                    : OwnerMessages.FOREIGN,
                any -> new TreeMap<>())
            .put(name, refusal(name, table));
      }
    });
    newsByCode.forEach(ownership::warn);
  }

  /**
   * Whether {@code --overwrite} covers the table. The source must have the collection, because
   * otherwise its snapshot would only delete the other program's rows.
   */
  private boolean hasConsent(Namespace name) {
    return consented.contains(name)
        && ownership.collections().map(it -> it.containsKey(name)).orElse(true);
  }

  private boolean needsEveryChange(Namespace name) {
    return ownership.follows(name) && (ownership.keepsRows() || keepsHistory.test(name));
  }

  private String refusal(Namespace name, FilledTable table) {
    return switch (table) {
      case FilledTable.Unsuitable it -> throw new IllegalArgumentException("the target refuses it");
      case FilledTable.Unreadable it -> it.error().message();
      case FilledTable.Rows it when hasConsent(name) ->
          it.place() + " passes to this pipeline with its next snapshot";
      case FilledTable.Rows it ->
          OwnerMessages.occupied(ownership.store(), it.place(), ownership.keepsRows());
    };
  }

  boolean contains(Namespace name) {
    return occupied.containsKey(name);
  }

  /** The reason for the suspension of a collection; empty if its table is not occupied. */
  Optional<Reason> reasonFor(Namespace name) {
    return Optional.ofNullable(occupied.get(name))
        .map(it ->
            (it instanceof FilledTable.Rows ? Reason.Kind.FOREIGN : Reason.Kind.OTHER)
                .with(refusal(name, it)));
  }

  /** Notes drops and renames. Another program may use these names before the next collection. */
  void ended(Set<Namespace> names) {
    usable.removeAll(names);
    occupied.keySet().removeAll(names);
  }
}
