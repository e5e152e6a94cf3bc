package dev.millrace.targets.iceberg.writer;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.commit.Contents;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The dead letters of the next commit. They are in memory, because the state table has them all.
 */
final class DeadLetters
    extends DeadLetterRules<Map<DeadLetterId, Contents.Rejected>, RuntimeException> {
  private static final int LIMIT = 10_000;

  private final Map<DeadLetterId, Contents.Rejected> open = new LinkedHashMap<>();

  /**
   * The current dead letters, which the methods of {@link DeadLetterRules} take as their storage.
   */
  Map<DeadLetterId, Contents.Rejected> open() {
    return open;
  }

  void continueFrom(List<Contents.Rejected> stored) {
    open.clear();
    stored.forEach(it -> open.put(it.address(), it));
    restore(countStored(open));
  }

  @Override
  protected Map<Namespace, Long> countStored(Map<DeadLetterId, Contents.Rejected> all) {
    return all.keySet().stream()
        .collect(Collectors.groupingBy(DeadLetterId::namespace, Collectors.counting()));
  }

  @Override
  protected Set<String> among(
      Map<DeadLetterId, Contents.Rejected> all, Namespace collection, Collection<String> ids) {
    return ids.stream()
        .filter(id -> all.containsKey(new DeadLetterId(collection, id)))
        .collect(Collectors.toSet());
  }

  @Override
  protected void put(Map<DeadLetterId, Contents.Rejected> all, List<DeadLetter> deadLetters) {
    deadLetters.forEach(it -> all.put(it.address(), Contents.Rejected.of(it)));
    if (all.size() > LIMIT) {
      throw Failure.fatal(
          "MR-ICEBERG-LETTERS",
          "more than %,d documents are dead letters, among them some of %s. Correct them in MongoDB, then run `millrace deadletters discard --all` and `millrace restart`"
              .formatted(LIMIT, deadLetters.getFirst().namespace()));
    }
  }

  @Override
  protected void updateReasons(
      Map<DeadLetterId, Contents.Rejected> all, List<DeadLetter> deadLetters) {
    deadLetters.forEach(it ->
        all.computeIfPresent(
            it.address(),
            (address, old) ->
                new Contents.Rejected(
                    old.collection(), old.id(), old.version(), it.code(), it.reason())));
  }

  @Override
  protected boolean delete(
      Map<DeadLetterId, Contents.Rejected> all, Namespace collection, Collection<String> ids) {
    int before = all.size();
    ids.forEach(id -> all.remove(new DeadLetterId(collection, id)));
    return all.size() < before;
  }

  @Override
  protected void deleteAll(Map<DeadLetterId, Contents.Rejected> all, Namespace collection) {
    all.values().removeIf(it -> it.collection().equals(collection));
  }

  @Override
  protected void deleteOlder(
      Map<DeadLetterId, Contents.Rejected> all, Namespace collection, String version) {
    all.values()
        .removeIf(it -> it.collection().equals(collection) && it.version().compareTo(version) < 0);
  }

  @Override
  protected void move(Map<DeadLetterId, Contents.Rejected> all, Namespace from, Namespace to) {
    List<Contents.Rejected> moved =
        all.values().stream()
            .filter(it -> it.collection().equals(from))
            .map(it -> new Contents.Rejected(to, it.id(), it.version(), it.code(), it.reason()))
            .toList();
    deleteAll(all, from);
    moved.forEach(it -> all.put(it.address(), it));
  }
}
