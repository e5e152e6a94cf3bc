package dev.millrace.writer.rows;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.model.Namespace;
import dev.millrace.writer.storage.Records;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Maintains the dead letters of a target without transactions. The superclass decides when to store
 * or delete a dead letter, and this class does so in {@code Records}, Millrace's own state in the
 * target.
 *
 * <p>A row and its dead letter are changed by separate writes. A crash between the two is harmless:
 * the change arrives again after the restart, and both writes are repeated.
 *
 * <p>This class caches the document key and the version of every dead letter, so it needs no
 * request to find out whether a document has one.
 */
public final class DeadLetters extends DeadLetterRules<Records, RuntimeException> {
  private static final int PAGE_SIZE = 10_000;

  private final Map<Namespace, Map<String, String>> versionsByKey = new HashMap<>();

  public void load(Records records) {
    versionsByKey.clear();
    List<DeadLetter> page = List.of();
    do {
      Optional<DeadLetterId> after =
          page.isEmpty() ? Optional.empty() : Optional.of(page.getLast().address());
      page = records.deadLetters().page(DeadLetterFilter.ALL, after, PAGE_SIZE);
      page.forEach(it -> versions(it.namespace()).put(it.id(), it.version()));
    } while (page.size() == PAGE_SIZE);
    // Initialize the counts that the superclass keeps.
    restore(countStored(records));
  }

  /**
   * Reloads the cache if the target has a different number of dead letters than the cache. That
   * happens when a user has discarded some.
   */
  public void forgetDiscarded(Records records) {
    long cachedCount = recount(records);
    if (cachedCount > 0 && records.deadLetters().count(DeadLetterFilter.ALL) != cachedCount) {
      load(records);
    }
  }

  /** The keys of the collection's documents that have a dead letter. */
  public Set<String> keys(Namespace collection) {
    return Set.copyOf(versions(collection).keySet());
  }

  Map<String, String> versions(Namespace collection) {
    return versionsByKey.computeIfAbsent(collection, any -> new HashMap<>());
  }

  /** Counts the dead letters of each collection from the cache, without reading the target. */
  @Override
  protected Map<Namespace, Long> countStored(Records records) {
    versionsByKey.values().removeIf(Map::isEmpty);
    return versionsByKey.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> (long) it.getValue().size()));
  }

  @Override
  protected Set<String> among(Records records, Namespace collection, Collection<String> keys) {
    return keys.stream().filter(versions(collection)::containsKey).collect(Collectors.toSet());
  }

  @Override
  protected void put(Records records, List<DeadLetter> deadLetters) {
    for (DeadLetter deadLetter : deadLetters) {
      records.deadLetters().put(deadLetter);
      versions(deadLetter.namespace())
          .merge(deadLetter.id(), deadLetter.version(), (a, b) -> a.compareTo(b) > 0 ? a : b);
    }
  }

  @Override
  protected void updateReasons(Records records, List<DeadLetter> deadLetters) {
    deadLetters.forEach(records.deadLetters()::updateReason);
  }

  /**
   * Deletes the dead letters of these documents. Always returns true, which makes the superclass
   * count the dead letters again.
   */
  @Override
  protected boolean delete(Records records, Namespace collection, Collection<String> keys) {
    for (String key : keys) {
      records.deadLetters().delete(new DeadLetterId(collection, key));
      versions(collection).remove(key);
    }
    return true;
  }

  @Override
  protected void deleteAll(Records records, Namespace collection) {
    delete(records, collection, keys(collection));
  }

  @Override
  protected void deleteOlder(Records records, Namespace collection, String version) {
    Map<String, String> older = new HashMap<>(versions(collection));
    older.values().removeIf(it -> it.compareTo(version) >= 0);
    delete(records, collection, older.keySet());
  }

  /** Moves the dead letters of a renamed collection to its new name. */
  @Override
  protected void move(Records records, Namespace from, Namespace to) {
    for (String key : keys(from)) {
      records
          .deadLetters()
          .find(new DeadLetterId(from, key))
          .map(it ->
              DeadLetter.ofRow(
                  new DeadLetterId(to, key),
                  it.key(),
                  it.version(),
                  it.code(),
                  it.reason(),
                  it.document()))
          .ifPresent(it -> put(records, List.of(it)));
    }
    deleteAll(records, from);
  }
}
