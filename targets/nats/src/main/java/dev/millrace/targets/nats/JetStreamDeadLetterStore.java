package dev.millrace.targets.nats;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.deadletters.DeadLetterMessages;
import dev.millrace.targets.nats.deadletters.DeadLetterSubjects;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.StreamAdmin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Lists and discards the dead letters of a stream, in the order of their subjects. */
final class JetStreamDeadLetterStore implements DeadLetterStore {
  private final NatsSession session;
  private final Subjects subjects;
  private final DeadLetterMessages store;

  JetStreamDeadLetterStore(NatsTarget config, String pipeline) {
    this.session = config.connect("millrace dead letters of " + pipeline);
    this.subjects = new Subjects(config.stream(), config.databaseInSubject());
    this.store =
        new DeadLetterMessages(new StreamAdmin(session, config.neededSubjects()), subjects);
  }

  @Override
  public long count(DeadLetterFilter filter) {
    return letters(store.subjects(), filter, Integer.MAX_VALUE).size();
  }

  /**
   * Counts the unresolved dead letters of each collection. Checking whether a later message has
   * resolved a dead letter takes three requests. So if there are many, this counts their subjects,
   * resolved or not, and reads just one unresolved dead letter per collection to learn the
   * collection's name.
   */
  @Override
  public Map<Namespace, Long> countByCollection() {
    SortedSet<String> all = store.subjects();
    if (all.size() <= DeadLetterSubjects.MAX_CHECKED) {
      return letters(all, DeadLetterFilter.ALL, all.size()).stream()
          .collect(Collectors.groupingBy(it -> it.letter().namespace(), Collectors.counting()));
    }
    Map<Namespace, Long> counts = new HashMap<>();
    Map<String, List<String>> byCollection =
        all.stream().collect(Collectors.groupingBy(it -> it.substring(0, it.lastIndexOf('.'))));
    for (List<String> candidates : byCollection.values()) {
      letters(candidates, DeadLetterFilter.ALL, 1)
          .forEach(first -> counts.put(first.letter().namespace(), (long) candidates.size()));
    }
    return counts;
  }

  @Override
  public List<DeadLetter> page(DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
    SortedSet<String> all = store.subjects();
    // tailSet includes its argument. With a NUL appended, the page begins after that subject.
    SortedSet<String> rest =
        after
            .map(last -> all.tailSet(subjects.deadLetter(last.namespace(), last.id()) + '\0'))
            .orElse(all);
    return letters(rest, filter, limit).stream().map(this::withoutKeyIfRenamed).toList();
  }

  private List<DeadLetterMessages.Stored> letters(
      Collection<String> candidates, DeadLetterFilter filter, int limit) {
    List<DeadLetterMessages.Stored> deadLetters = new ArrayList<>();
    for (String subject : candidates) {
      if (deadLetters.size() < limit) {
        store
            .letter(subject)
            .filter(it -> filter.has(it.letter().address()))
            .ifPresent(deadLetters::add);
      }
    }
    return deadLetters;
  }

  /**
   * Keeps retries and replays from reading a document under the old name of its collection. They
   * would not find it there, and would publish a false delete. Both skip a dead letter without a
   * key.
   */
  private DeadLetter withoutKeyIfRenamed(DeadLetterMessages.Stored stored) {
    DeadLetter it = stored.letter();
    if (!store.hasOldName(stored)) {
      return it;
    }
    return new DeadLetter(
        it.namespace(),
        it.id(),
        Optional.empty(),
        it.time(),
        it.version(),
        it.change(),
        it.code(),
        it.reason()
            + ". Its collection was renamed since: discard this dead letter, and take a new snapshot under the new name",
        it.document());
  }

  /**
   * Returns at most one dead letter, because JetStream returns only the last message for a
   * wildcard.
   */
  @Override
  public List<DeadLetter> newest(int limit) {
    return store.letter(subjects.deadLetterWildcard()).map(this::withoutKeyIfRenamed).stream()
        .toList();
  }

  @Override
  public Optional<DeadLetter> find(DeadLetterId address) {
    return store.letter(address).map(this::withoutKeyIfRenamed);
  }

  @Override
  public int discard(List<DeadLetter> deadLetters) {
    int removed = 0;
    for (DeadLetter deadLetter : deadLetters) {
      String subject = subjects.deadLetter(deadLetter.namespace(), deadLetter.id());
      boolean isSame =
          store
              .letter(subject)
              .filter(it -> it.letter().version().equals(deadLetter.version()))
              .isPresent();
      if (isSame) {
        store.purge(subject, OptionalLong.of(Long.parseLong(deadLetter.version())));
        removed++;
      }
    }
    return removed;
  }

  @Override
  public void close() {
    session.close();
  }
}
