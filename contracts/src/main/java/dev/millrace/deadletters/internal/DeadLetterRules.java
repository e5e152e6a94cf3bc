package dev.millrace.deadletters.internal;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides when dead letters are stored, moved and deleted, and counts and logs them. A subclass
 * supplies the storage. A document has at most one dead letter, and only while the target lacks its
 * newest state. Collections without dead letters cost no request.
 *
 * <p>A target reports the events of a batch, calls {@link #prepareCommit} in the batch's
 * transaction, and then {@link #committed} or {@link #rolledBack}. Any thread may call {@link
 * #count}. All other methods belong to the writing thread.
 *
 * @param <T> the open transaction
 * @param <E> the exception of the storage
 */
public abstract class DeadLetterRules<T, E extends Exception> {
  private volatile Map<Namespace, Long> committedCounts = Map.of();

  /** Has a key for each collection that may have dead letters in the open transaction. */
  private Map<Namespace, Long> counts = new HashMap<>();

  private boolean areCountsStale;

  private final DeadLetterLog log = new DeadLetterLog(System::nanoTime);

  /** The new dead letters of the open transaction. A repeated attempt adds none twice. */
  private final Map<DeadLetterId, DeadLetter> unlogged = new LinkedHashMap<>();

  /** Counts the dead letters of each collection that has any. */
  protected abstract Map<Namespace, Long> countStored(T transaction) throws E;

  /** Returns those of the ids that have a dead letter. */
  protected abstract Set<String> among(T transaction, Namespace collection, Collection<String> ids)
      throws E;

  /** Stores dead letters, each in place of an older one of its document. */
  protected abstract void put(T transaction, List<DeadLetter> deadLetters) throws E;

  /** Updates code, reason and document of those dead letters that are still stored. */
  protected abstract void updateReasons(T transaction, List<DeadLetter> deadLetters) throws E;

  /**
   * Deletes the dead letters with these ids. Returns true if a recount is needed because any may
   * have been deleted.
   */
  protected abstract boolean delete(T transaction, Namespace collection, Collection<String> ids)
      throws E;

  protected abstract void deleteAll(T transaction, Namespace collection) throws E;

  /** Deletes the dead letters whose row version is lower than this one. */
  protected abstract void deleteOlder(T transaction, Namespace collection, String version) throws E;

  protected abstract void move(T transaction, Namespace from, Namespace to) throws E;

  /** Starts from the counts of the stored dead letters. */
  protected final void restore(Map<Namespace, Long> stored) {
    committedCounts = Map.copyOf(stored);
    rolledBack();
  }

  /** Returns the number of dead letters as of the last commit. */
  public final long count() {
    return sum(committedCounts);
  }

  /** Whether any collection may have dead letters in the open transaction. */
  public final boolean mayHaveAny() {
    return !counts.isEmpty();
  }

  public final boolean mayHaveAny(Namespace collection) {
    return counts.containsKey(collection);
  }

  /**
   * Stores the dead letters of rejected documents. An automatic retry keeps the time and version of
   * its dead letter, and does not restore one that the user has discarded.
   */
  public final void rejected(
      T transaction, List<DeadLetter> deadLetters, Predicate<DeadLetter> isRetry) throws E {
    List<DeadLetter> retried = deadLetters.stream().filter(isRetry).toList();
    if (!retried.isEmpty()) {
      updateReasons(transaction, retried);
      areCountsStale = true;
    }
    List<DeadLetter> others = deadLetters.stream().filter(isRetry.negate()).toList();
    if (!others.isEmpty()) {
      noteNew(transaction, others);
      put(transaction, others);
      others.forEach(deadLetter -> changed(deadLetter.namespace()));
    }
  }

  /** A document that is rejected again keeps its one dead letter, which the log has counted. */
  private void noteNew(T transaction, List<DeadLetter> deadLetters) throws E {
    Map<Namespace, List<DeadLetter>> byCollection =
        deadLetters.stream()
            .collect(
                Collectors.groupingBy(
                    DeadLetter::namespace, LinkedHashMap::new, Collectors.toList()));
    for (Map.Entry<Namespace, List<DeadLetter>> each : byCollection.entrySet()) {
      List<String> ids = each.getValue().stream().map(DeadLetter::id).toList();
      Set<String> known =
          mayHaveAny(each.getKey()) ? among(transaction, each.getKey(), ids) : Set.of();
      each.getValue().stream()
          .filter(it -> !known.contains(it.id()))
          .forEach(it -> unlogged.put(it.address(), it.withoutDocument()));
    }
  }

  /** Deletes the dead letters of documents that the target has written or deleted. */
  public final void accepted(T transaction, Namespace collection, Collection<String> ids) throws E {
    if (mayHaveAny(collection) && !ids.isEmpty() && delete(transaction, collection, ids)) {
      changed(collection);
    }
  }

  /**
   * Deletes the dead letters that are older than a snapshot which has just completed. That snapshot
   * did not find their documents, so these no longer exist.
   */
  public final void swept(T transaction, Namespace collection, String snapshotVersion) throws E {
    if (mayHaveAny(collection)) {
      deleteOlder(transaction, collection, snapshotVersion);
      changed(collection);
    }
  }

  public final void dropped(T transaction, Namespace collection) throws E {
    if (mayHaveAny(collection)) {
      deleteAll(transaction, collection);
      changed(collection);
    }
  }

  public final void databaseDropped(T transaction, String database) throws E {
    for (Namespace collection : List.copyOf(counts.keySet())) {
      if (collection.database().equals(database)) {
        dropped(transaction, collection);
      }
    }
  }

  /**
   * Handles a rename: deletes the dead letters under the new name, whose collection the rename
   * replaces, and then moves those of the renamed collection there.
   */
  public final void renamed(T transaction, Namespace from, Namespace to) throws E {
    dropped(transaction, to);
    moved(transaction, from, to);
  }

  /**
   * Moves the dead letters of a renamed collection, without deleting any. Unlike {@link #renamed},
   * it is safe to repeat, which a target without transactions needs.
   */
  public final void moved(T transaction, Namespace from, Namespace to) throws E {
    if (mayHaveAny(from)) {
      move(transaction, from, to);
      changed(to);
    }
  }

  private void changed(Namespace collection) {
    counts.putIfAbsent(collection, 0L);
    areCountsStale = true;
  }

  /** Counts the stored dead letters again, because the user may have discarded some. */
  public final long recount(T transaction) throws E {
    if (!counts.isEmpty()) {
      counts = new HashMap<>(countStored(transaction));
    }
    areCountsStale = false;
    return sum(counts);
  }

  public final void prepareCommit(T transaction) throws E {
    if (areCountsStale) {
      recount(transaction);
    }
  }

  public final void committed() {
    committedCounts = Map.copyOf(counts);
    log.stored(List.copyOf(unlogged.values()));
    unlogged.clear();
  }

  /** See {@link DeadLetterLog#flush}. Any thread may call it. */
  public final void flushLog() {
    log.flush();
  }

  public final void rolledBack() {
    counts = new HashMap<>(committedCounts);
    unlogged.clear();
    areCountsStale = false;
  }

  private static long sum(Map<Namespace, Long> counts) {
    return counts.isEmpty() ? 0 : counts.values().stream().mapToLong(Long::longValue).sum();
  }
}
