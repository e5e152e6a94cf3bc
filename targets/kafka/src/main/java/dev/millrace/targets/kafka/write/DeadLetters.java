package dev.millrace.targets.kafka.write;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.records.DeadLetterRecords;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Keeps a pipeline's dead letters in memory, and creates the records that change their topic. */
final class DeadLetters extends DeadLetterRules<DeadLetters.Changes, RuntimeException> {
  private final String topic;
  private Map<DeadLetterId, DeadLetter> stored = new TreeMap<>(DeadLetterRecords.ORDER);

  DeadLetters(String topic) {
    this.topic = topic;
  }

  /** Reloads the dead letters from their topic, because the user may have discarded some. */
  void load(TopicReaders readers) throws ExecutionException, InterruptedException {
    stored = readers.with(reader -> DeadLetterRecords.read(reader, topic));
    restore(countStored(new Changes()));
  }

  List<DeadLetter> page(DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
    return DeadLetterRecords.page(stored.values(), filter, after, limit);
  }

  /** Returns the collections that have dead letters. */
  Set<Namespace> collections() {
    return stored.keySet().stream().map(DeadLetterId::namespace).collect(Collectors.toSet());
  }

  /** Returns how a transaction with these records changes the committed dead letters. */
  Changes changes(List<Outgoing> records) {
    rolledBack();
    Changes changes = new Changes();
    for (Outgoing record : records) {
      switch (record) {
        case Outgoing.OfDocument it when it.document().isPatch() -> {}
        case Outgoing.OfDocument it ->
            accepted(changes, it.document().namespace(), List.of(it.document().id()));
        case Outgoing.OfCollection it -> applyCollectionChange(changes, it.collection());
        case Outgoing.Tombstones it -> applyCollectionChange(changes, it.collection());
        case Outgoing.Unwritten it -> {}
        case Outgoing.Rejected it -> rejected(changes, List.of(it.letter()), any -> it.isRetry());
      }
    }
    prepareCommit(changes);
    return changes;
  }

  private void applyCollectionChange(Changes changes, CollectionChange change) {
    switch (change) {
      case CollectionChange.None it -> {}
      case CollectionChange.Reset it -> {}
      case CollectionChange.Dropped it when it.namespace().collection().isEmpty() ->
          databaseDropped(changes, it.namespace().database());
      case CollectionChange.Dropped it -> dropped(changes, it.namespace());
      case CollectionChange.Swept it ->
          swept(changes, it.namespace(), RowVersion.afterAll(it.since()));
      case CollectionChange.Renamed it -> renamed(changes, it.from(), it.to());
    }
  }

  @Override
  protected Map<Namespace, Long> countStored(Changes changes) {
    return changes
        .afterCommit()
        .collect(Collectors.groupingBy(DeadLetter::namespace, Collectors.counting()));
  }

  @Override
  protected Set<String> among(Changes changes, Namespace collection, Collection<String> ids) {
    return ids.stream()
        .filter(id -> changes.has(new DeadLetterId(collection, id)))
        .collect(Collectors.toSet());
  }

  @Override
  protected void put(Changes changes, List<DeadLetter> deadLetters) {
    deadLetters.forEach(
        deadLetter -> changes.changed.put(deadLetter.address(), Optional.of(deadLetter)));
  }

  /**
   * Leaves the stored reasons of existing dead letters unchanged. An update would need another
   * record, which consumers would mistake for a new rejection.
   */
  @Override
  protected void updateReasons(Changes changes, List<DeadLetter> deadLetters) {}

  @Override
  protected boolean delete(Changes changes, Namespace collection, Collection<String> ids) {
    boolean hadAny = false;
    for (String id : ids) {
      hadAny |= changes.remove(new DeadLetterId(collection, id));
    }
    return hadAny;
  }

  @Override
  protected void deleteAll(Changes changes, Namespace collection) {
    changes.afterCommit(collection).forEach(deadLetter -> changes.remove(deadLetter.address()));
  }

  @Override
  protected void deleteOlder(Changes changes, Namespace collection, String version) {
    for (DeadLetter it : changes.afterCommit(collection)) {
      boolean isRead = it.change().equals("read");
      String rowVersion = isRead ? RowVersion.afterAll(it.time()) : RowVersion.digits(it.time());
      if (rowVersion.compareTo(version) < 0) {
        changes.remove(it.address());
      }
    }
  }

  @Override
  protected void move(Changes changes, Namespace from, Namespace to) {
    for (DeadLetter deadLetter : changes.afterCommit(from)) {
      changes.remove(deadLetter.address());
      put(changes, List.of(LoggedDeadLetters.renamed(deadLetter, to)));
    }
  }

  /** The dead letters that one transaction writes or deletes. */
  final class Changes {
    private final Map<DeadLetterId, Optional<DeadLetter>> changed = new LinkedHashMap<>();

    private boolean has(DeadLetterId address) {
      Optional<DeadLetter> latest =
          changed.getOrDefault(address, Optional.ofNullable(stored.get(address)));
      return latest.isPresent();
    }

    private boolean remove(DeadLetterId address) {
      if (stored.containsKey(address)) {
        changed.put(address, Optional.empty());
        return true;
      }
      return changed.remove(address) != null;
    }

    private Stream<DeadLetter> written() {
      return changed.values().stream().flatMap(Optional::stream);
    }

    private Stream<DeadLetter> afterCommit() {
      return Stream.concat(
          stored.values().stream().filter(it -> !changed.containsKey(it.address())), written());
    }

    private List<DeadLetter> afterCommit(Namespace collection) {
      return afterCommit().filter(it -> it.namespace().equals(collection)).toList();
    }

    /** Returns the ids of the dead letters that a collection has after the transaction. */
    Set<String> idsAfterCommit(Namespace collection) {
      return afterCommit(collection).stream().map(DeadLetter::id).collect(Collectors.toSet());
    }

    /** Returns the collections that get new dead letters. */
    Set<Namespace> collections() {
      return written().map(DeadLetter::namespace).collect(Collectors.toSet());
    }

    List<ProducerRecord<byte[], byte[]>> records() {
      return changed.entrySet().stream()
          .map(it -> DeadLetterRecords.record(topic, it.getKey(), it.getValue()))
          .toList();
    }

    /** Call after the transaction is committed. */
    void apply() {
      changed.forEach(
          (address, deadLetter) -> stored.compute(address, (id, old) -> deadLetter.orElse(null)));
      committed();
    }
  }
}
