package dev.millrace.targets.kafka;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.Outgoing.CollectionChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The dead letters that there are. One ends with the next record of its document, and with its
 * collection, in the same transaction. For the writing thread, but for {@link #count}.
 */
final class DeadLetters {
  private final String topic;
  private final Map<DeadLetterId, DeadLetter> stored = new HashMap<>();
  private volatile long count;

  DeadLetters(String topic) {
    this.topic = topic;
  }

  /** Reads them again: people remove some. */
  void load(TopicReader reader) throws ExecutionException, InterruptedException {
    stored.clear();
    stored.putAll(DeadLetterRecords.read(reader, topic));
    count = stored.size();
  }

  /** How many there are, as far as is known; any thread. */
  long count() {
    return count;
  }

  boolean isAny() {
    return !stored.isEmpty();
  }

  /** The collections that have any. */
  Set<Namespace> collections() {
    return stored.keySet().stream().map(DeadLetterId::namespace).collect(Collectors.toSet());
  }

  /** What these do to the letters. */
  Changes changes(List<Outgoing> records) {
    Changes changes = new Changes();
    for (Outgoing record : records) {
      switch (record) {
        case Outgoing.OfDocument it -> changes.end(it.document());
        case Outgoing.OfCollection it -> changes.happened(it.collection());
        case Outgoing.Tombstones it -> changes.happened(it.collection());
        case Outgoing.Unwritten it -> {}
        case Outgoing.Rejected it ->
            changes.changed.put(it.letter().address(), Optional.of(it.letter()));
      }
    }
    return changes;
  }

  /** Those of one transaction. */
  final class Changes {
    private final Map<DeadLetterId, Optional<DeadLetter>> changed = new LinkedHashMap<>();

    private void end(Outgoing.DocumentChange document) {
      if (!stored.isEmpty() || !changed.isEmpty()) {
        DeadLetterId address = new DeadLetterId(document.namespace(), document.id());
        if (stored.containsKey(address) || changed.containsKey(address)) {
          changed.put(address, Optional.empty());
        }
      }
    }

    private void happened(CollectionChange change) {
      switch (change) {
        case CollectionChange.None it -> {}
        case CollectionChange.Reset it -> {}
        case CollectionChange.Dropped it ->
            letters(letter -> isIn(it.namespace(), letter.namespace())).forEach(this::end);
        case CollectionChange.Swept it ->
            letters(letter ->
                    letter.namespace().equals(it.namespace())
                        && !ClusterTime.isAfter(letter.time(), it.since())
                        && !letter.change().equals("read"))
                .forEach(this::end);
        case CollectionChange.Renamed it -> {
          letters(letter -> letter.namespace().equals(it.to())).forEach(this::end);
          for (DeadLetter letter : letters(letter -> letter.namespace().equals(it.from()))) {
            end(letter);
            changed.put(
                new DeadLetterId(it.to(), letter.id()), Optional.of(moved(letter, it.to())));
          }
        }
      }
    }

    private void end(DeadLetter letter) {
      changed.put(letter.address(), Optional.empty());
    }

    /** Of those that are there by now. */
    private List<DeadLetter> letters(Predicate<DeadLetter> which) {
      Map<DeadLetterId, DeadLetter> all = new HashMap<>(stored);
      changed.forEach((address, letter) ->
          letter.ifPresentOrElse(it -> all.put(address, it), () -> all.remove(address)));
      return all.values().stream().filter(which).toList();
    }

    /** The collections that get any. */
    Set<Namespace> collections() {
      return changed.values().stream()
          .flatMap(Optional::stream)
          .map(DeadLetter::namespace)
          .collect(Collectors.toSet());
    }

    /** What tells of them in the topic. */
    List<ProducerRecord<byte[], byte[]>> records() {
      List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
      changed.forEach((address, letter) -> {
        if (letter.isPresent() || stored.containsKey(address)) {
          records.add(DeadLetterRecords.record(topic, address, letter));
        }
      });
      return records;
    }

    /** The transaction is committed. */
    void settle() {
      changed.forEach((address, letter) ->
          letter.ifPresentOrElse(it -> stored.put(address, it), () -> stored.remove(address)));
      count = stored.size();
    }
  }

  /** Whether a name is that of the collection, or of one in the database. */
  private static boolean isIn(Namespace dropped, Namespace name) {
    return dropped.collection().isEmpty()
        ? name.database().equals(dropped.database())
        : name.equals(dropped);
  }

  private static DeadLetter moved(DeadLetter letter, Namespace to) {
    return new DeadLetter(
        to,
        letter.id(),
        letter.key(),
        letter.time(),
        letter.version(),
        letter.change(),
        letter.code(),
        letter.reason(),
        letter.document());
  }
}
