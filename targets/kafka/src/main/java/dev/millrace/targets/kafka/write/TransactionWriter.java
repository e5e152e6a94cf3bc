package dev.millrace.targets.kafka.write;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.sink.internal.Suspensions.Suspension;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.topics.OpenTopics;
import dev.millrace.targets.kafka.topics.OtherPipelines;
import dev.millrace.targets.kafka.topics.RecordOwners;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes each batch and the pipeline's state in one transaction. A failed batch is not sent again:
 * the next start reads from the state topic whether it was committed. Only a batch with an
 * oversized record is repeated, because its transaction is known to be aborted. One thread writes;
 * any thread may call the other methods.
 */
final class TransactionWriter {
  private final KafkaSettings config;
  private final Producer<byte[], byte[]> producer;
  private final OpenTopics topics;
  private final Suspensions suspensions = new Suspensions();
  private final LargeRecords largeRecords;
  private final TopicReaders readers;
  private final OtherPipelines others;
  private final StateTopic state;
  private final StateOffsets offsets;
  private final DeadLetters deadLetters;
  private final SweepCheck sweepCheck;

  /** The state of the last committed transaction; initially the state found at startup. */
  private volatile StateTopic.State current;

  /** Counts the requests to write the whole state. It begins at 1, because each start writes it. */
  private final AtomicLong stateRequests = new AtomicLong(1);

  private volatile long fulfilledRequests;
  private volatile long stateOffset;

  /**
   * The first record in the current transaction to fail as too large. Later failures are ignored,
   * because the producer reports the same exception for all unsent records, even those that fit.
   */
  private final AtomicReference<@Nullable TooLarge> tooLarge = new AtomicReference<>();

  /**
   * A record that Kafka rejected as too large.
   *
   * @param document null if the record does not belong to a document
   */
  private record TooLarge(String topic, Outgoing.@Nullable OfDocument document) {}

  TransactionWriter(
      KafkaSettings config,
      Producer<byte[], byte[]> producer,
      OpenTopics topics,
      LargeRecords largeRecords,
      TopicReaders readers,
      OtherPipelines others,
      DeadLetters deadLetters,
      SweepCheck sweepCheck,
      StateTopic.State start) {
    this.config = config;
    this.producer = producer;
    this.topics = topics;
    this.largeRecords = largeRecords;
    this.readers = readers;
    this.others = others;
    this.state = new StateTopic(config.stateTopic());
    this.offsets = new StateOffsets(producer, config.where());
    this.deadLetters = deadLetters;
    this.sweepCheck = sweepCheck;
    this.current = start;
  }

  TopicCatalog catalog() {
    return current.catalog();
  }

  /** The offset of the last record with the whole state. Not valid while {@link #isStateDue}. */
  long stateOffset() {
    return stateOffset;
  }

  /** Makes the next transaction write the whole state. */
  void requestFullState() {
    stateRequests.incrementAndGet();
  }

  boolean isStateDue() {
    return stateRequests.get() > fulfilledRequests;
  }

  /** Commits the initial state, without other records. */
  void writeState() throws ExecutionException, InterruptedException {
    commit(new ArrayList<>(), current, catalog().suspended());
  }

  /** Adopts the present records of these collections, and returns those whose topics have any. */
  Set<Namespace> seize(Set<Namespace> collections, TopicReader reader)
      throws ExecutionException, InterruptedException {
    Set<Namespace> seized = new HashSet<>();
    for (Namespace name : collections) {
      if (topics.seize(name, reader)) {
        seized.add(name);
      }
    }
    current =
        current.with(
            new TopicCatalog(topics.all(), catalog().suspended(), catalog().withDeadLetters()));
    writeState();
    return seized;
  }

  /**
   * Called before each batch, with the last stored checkpoint and the collections whose suspensions
   * the batch ends.
   */
  void continuesFrom(Checkpoint stored, Set<Namespace> resumed) {
    suspensions.continuesFrom(stored, resumed);
  }

  /** Writes the records and the checkpoint, and waits for the commit. */
  void write(List<Outgoing> records, Checkpoint through)
      throws ExecutionException, InterruptedException {
    if (deadLetters.count() > 0 && records.stream().anyMatch(TransactionWriter::isCommitPoint)) {
      deadLetters.load(readers);
    }
    Map<Namespace, Suspension> before = catalog().suspended();
    suspensions.restore(before);
    suspensions.resume();
    WritableRecords writable = new WritableRecords(config, topics, suspensions, through);
    for (Outgoing record : records) {
      writable.add(record);
    }
    largeRecords.replaceRetries(writable.records(), topics);
    commitWithoutRefusedSweeps(writable, through);
    writable
        .suspended()
        .forEach((name, it) -> {
          if (!it.equals(before.get(name)) && !it.reason().root().is(Reason.Kind.SWEEP_REFUSED)) {
            Warning.of(
                    "MR-KAFKA-SUSPENDED",
                    "Millrace writes no changes of {collection} until it can use its topic, and then brings it up to date. {}",
                    name,
                    it.reason())
                .log(TransactionWriter.class);
          }
        });
  }

  private void commitWithoutRefusedSweeps(WritableRecords writable, Checkpoint through)
      throws ExecutionException, InterruptedException {
    while (true) {
      try {
        commit(writable.records(), current.at(through), writable.suspended());
        return;
      } catch (StaleKeys.RefusedSweepException e) {
        // No transaction has begun yet.
        writable.records().remove(e.index);
        suspensions.requestSnapshot(e.collection, e.reason, through);
      }
    }
  }

  private static boolean isCommitPoint(Outgoing record) {
    return record.collection() == CollectionChange.None.COMMITTED
        || record.collection() == CollectionChange.None.WITHDRAWN;
  }

  private void commit(
      List<Outgoing> records, StateTopic.State through, Map<Namespace, Suspension> suspended)
      throws ExecutionException, InterruptedException {
    long requests = stateRequests.get();
    if (requests > fulfilledRequests) {
      state.forgetFullState();
    }
    while (true) {
      DeadLetters.Changes changes = deadLetters.changes(records);
      if (!changes.records().isEmpty()) {
        topics.open(config.deadLetterTopic(), true);
      }
      StateTopic.State after = through.with(catalogAfter(suspended, changes.collections()));
      StateTopic.PendingRecord next = state.next(after);
      Optional<TooLarge> rejected = attempt(records, changes, next, through);
      if (rejected.isEmpty()) {
        changes.apply();
        current = after;
        fulfilledRequests = requests;
        return;
      }
      Outgoing.OfDocument document = rejected.get().document();
      if (document == null) {
        throw largeRecords.failure(rejected.get().topic(), next);
      }
      largeRecords.replace(records, document, rejected.get().topic());
    }
  }

  /**
   * Returns the catalog after this batch. Reuses an unchanged one, which may have thousands of
   * topics.
   */
  private TopicCatalog catalogAfter(
      Map<Namespace, Suspension> suspended, Set<Namespace> withNewDeadLetters) {
    TopicCatalog before = catalog();
    if (topics.all().size() == before.topics().size()
        && suspended.equals(before.suspended())
        && before.withDeadLetters().containsAll(withNewDeadLetters)) {
      return before;
    }
    Set<Namespace> withDeadLetters = new HashSet<>(before.withDeadLetters());
    withDeadLetters.addAll(withNewDeadLetters);
    return new TopicCatalog(topics.all(), suspended, withDeadLetters);
  }

  /** Runs the transaction once. If a record is too large, aborts it and returns that record. */
  private Optional<TooLarge> attempt(
      List<Outgoing> records,
      DeadLetters.Changes changes,
      StateTopic.PendingRecord next,
      StateTopic.State through)
      throws ExecutionException, InterruptedException {
    if (records.stream().noneMatch(Outgoing.Tombstones.class::isInstance)) {
      return attempt(records, Optional.empty(), changes, next);
    }
    var rules =
        new StaleKeys.SweepRules(
            sweepCheck, through.checkpoint().orElseThrow(), changes::idsAfterCommit);
    var owners =
        new RecordOwners(
            others,
            next.catalog(),
            Stream.of(through, current).flatMap(it -> it.checkpoint().stream()).toList());
    return readers.with(reader -> {
      StaleKeys stale =
          new StaleKeys(config.topics(), next.catalog(), reader, owners, records, rules);
      return attempt(records, Optional.of(stale), changes, next);
    });
  }

  private Optional<TooLarge> attempt(
      List<Outgoing> records,
      Optional<StaleKeys> stale,
      DeadLetters.Changes changes,
      StateTopic.PendingRecord next)
      throws ExecutionException, InterruptedException {
    tooLarge.set(null);
    try {
      producer.beginTransaction();
      for (int i = 0; i < records.size(); i++) {
        send(records, i, stale, next.catalog());
      }
      changes.records().forEach(record -> send(record, null));
      Future<RecordMetadata> last = send(next.record(), null);
      offsets.commit();
      if (next.isFull()) {
        stateOffset = last.get().offset();
        state.fullStateCommitted(next, stateOffset);
      }
      return Optional.empty();
    } catch (KafkaException e) {
      if (tooLarge.get() == null && !KafkaErrors.isTooLarge(e)) {
        throw e;
      }
      // Abort before reading tooLarge: the records' callbacks set it, and only after the abort have
      // they all run.
      producer.abortTransaction();
      TooLarge first = tooLarge.get();
      if (first == null) {
        throw e;
      }
      return Optional.of(first);
    }
  }

  private void send(
      List<Outgoing> records, int index, Optional<StaleKeys> stale, TopicCatalog catalog) {
    switch (records.get(index)) {
      case Outgoing.OfDocument it -> {
        TopicCatalog.Topic topic = catalog.topic(it.topic());
        send(
            record(topic.name(), topic.partition(it.key()), it.key(), it.value(), it.headers()),
            it);
      }
      case Outgoing.OfCollection it -> {
        for (String configuredName : it.topics()) {
          String topic =
              config.isInternal(configuredName)
                  ? configuredName
                  : catalog.topic(configuredName).name();
          int partitions = producer.partitionsFor(topic).size();
          for (int i = 0; i < partitions; i++) {
            send(record(topic, i, it.key(), it.value(), it.headers()), null);
          }
        }
      }
      case Outgoing.Tombstones it ->
          stale
              .orElseThrow()
              .find(
                  index,
                  it.collection(),
                  (partition, key) ->
                      send(
                          record(partition.topic(), partition.partition(), key, null, List.of()),
                          null));
      case Outgoing.Unwritten it -> {}
      case Outgoing.Rejected it -> {}
    }
  }

  private Future<RecordMetadata> send(
      ProducerRecord<byte[], byte[]> record, Outgoing.@Nullable OfDocument document) {
    String topic = record.topic();
    return producer.send(
        record,
        (metadata, e) -> {
          if (e == null && topic.equals(config.stateTopic())) {
            offsets.acknowledged(metadata.offset());
          }
          if (e != null && KafkaErrors.isTooLarge(e)) {
            tooLarge.compareAndSet(null, new TooLarge(topic, document));
          }
        });
  }

  private static ProducerRecord<byte[], byte[]> record(
      String topic, int partition, byte[] key, byte @Nullable [] value, List<Header> headers) {
    return new ProducerRecord<>(topic, partition, key, value, headers);
  }
}
