package dev.millrace.targets.kafka.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.table.DocumentKey;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.kafka.client.OffsetRange;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.records.HeaderMaker;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.topics.RecordOwners;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * Finds the documents that need tombstones after a drop, a rename or a new snapshot of their
 * collection. It reads the topic from the beginning. Each tombstone must go to the partition of the
 * record that it deletes, even if the key now maps to another partition.
 */
final class StaleKeys {
  /** The number of key hashes that one pass keeps in memory: 32 MB. */
  private static final long MAX_KEYS_PER_PASS = 4L << 20;

  private final TopicNames topics;
  private final TopicCatalog catalog;
  private final TopicReader reader;
  private final RecordOwners owners;
  private final List<Outgoing> records;

  /** The offset ranges of each topic before the transaction. */
  private final Map<String, List<OffsetRange>> ranges = new HashMap<>();

  /**
   * The stale keys of each completed snapshot, by index in {@code records}. Finding them is slow,
   * so it happens before the transaction.
   */
  private final Map<Integer, Collection<PartitionKey>> swept = new HashMap<>();

  /**
   * The keys that other pipelines and programs have written, for each dropped or renamed
   * collection.
   */
  private final Map<Namespace, KeyHashes> foreignKeys = new HashMap<>();

  /** The other pipelines whose records were read, by topic. */
  private final Map<String, Set<String>> otherOwners = new TreeMap<>();

  /** The source has contradicted a sweep, so the batch must be written without it. */
  static final class RefusedSweepException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The index of the sweep's record in the batch. */
    final int index;

    final transient Namespace collection;
    final transient Reason reason;

    RefusedSweepException(int index, Namespace collection, Reason reason) {
      super(reason.toString(), null, false, false);
      this.index = index;
      this.collection = collection;
      this.reason = reason;
    }
  }

  /**
   * What decides which stale keys of a snapshot get tombstones.
   *
   * @param through the checkpoint of the batch
   * @param rejected returns the ids of a collection's dead letters. Their last records stay
   */
  record SweepRules(
      SweepCheck check, Checkpoint through, Function<Namespace, Set<String>> rejected) {}

  private record PartitionKey(int partition, ByteBuffer key) {}

  private enum Content {
    OWN_DOCUMENT,
    FOREIGN_DOCUMENT,
    TOMBSTONE
  }

  /**
   * Receives each record of a collection. A seized record has an empty version, and so counts as
   * the oldest.
   */
  private interface RecordVisitor {
    void visit(int partition, byte[] key, Content content, String version);
  }

  /**
   * Call before the transaction begins, because a consumer cannot read past an open transaction.
   *
   * @param records the records of the transaction
   * @throws RefusedSweepException if a sweep must write no tombstones
   */
  StaleKeys(
      TopicNames topics,
      TopicCatalog catalog,
      TopicReader reader,
      RecordOwners owners,
      List<Outgoing> records,
      SweepRules rules)
      throws ExecutionException, InterruptedException {
    this.topics = topics;
    this.catalog = catalog;
    this.reader = reader;
    this.owners = owners;
    this.records = records;
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i) instanceof Outgoing.Tombstones it) {
        for (Namespace namespace : namespaces(it.collection())) {
          String topic = topics.of(namespace);
          if (!ranges.containsKey(topic)) {
            ranges.put(topic, reader.all(topicOf(namespace).name()));
          }
        }
        if (it.collection() instanceof CollectionChange.Swept sweep) {
          swept.put(i, confirmed(sweep.namespace(), i, notWrittenSince(sweep, i), rules));
        } else {
          namespaces(it.collection())
              .forEach(name -> foreignKeys.computeIfAbsent(name, this::findForeignKeys));
        }
      }
    }
    otherOwners.forEach((topic, all) -> RecordOwners.warning(topic, all).log(StaleKeys.class));
  }

  private KeyHashes findForeignKeys(Namespace namespace) {
    KeyHashes foreign = new KeyHashes();
    forEachRecord(
        namespace,
        0,
        (partition, key, content, version) -> {
          if (content == Content.FOREIGN_DOCUMENT) {
            foreign.add(foreign.hash(key));
          }
        });
    return foreign;
  }

  private Collection<PartitionKey> confirmed(
      Namespace collection, int index, Collection<PartitionKey> stale, SweepRules rules) {
    int prefix = keyPrefix(collection).length;
    Function<PartitionKey, String> idOf =
        it -> new String(it.key().array(), prefix, it.key().limit() - prefix, UTF_8);
    Set<String> rejected = rules.rejected().apply(collection);
    stale.removeIf(it -> !rejected.isEmpty() && rejected.contains(deadLetterId(idOf.apply(it))));
    Verdict verdict =
        rules
            .check()
            .review(collection, rules.through(), ids -> stale.stream().map(idOf).forEach(ids));
    return switch (verdict) {
      case Verdict.All all -> stale;
      case Verdict.NothingStale nothing -> List.of();
      case Verdict.Only(Set<String> ids) ->
          stale.stream().filter(it -> ids.contains(idOf.apply(it))).toList();
      case Verdict.Refused(Reason reason) ->
          throw new RefusedSweepException(index, collection, reason);
    };
  }

  /** A dead letter has the hash of a long id. */
  private static String deadLetterId(String id) {
    return DocumentKey.of(id, null).map(RawValue::of).map(LoggedDeadLetters.ID).orElse(id);
  }

  private byte[] keyPrefix(Namespace namespace) {
    return topics.isShared() ? RecordMaker.utf8(RecordMaker.prefix(namespace)) : new byte[0];
  }

  private TopicCatalog.Topic topicOf(Namespace namespace) {
    return catalog.topic(topics.of(namespace));
  }

  private static List<Namespace> namespaces(CollectionChange change) {
    return switch (change) {
      case CollectionChange.None it -> List.of();
      case CollectionChange.Reset it -> List.of();
      case CollectionChange.Dropped it -> List.of(it.namespace());
      case CollectionChange.Swept it -> List.of(it.namespace());
      case CollectionChange.Renamed it -> List.of(it.from(), it.to());
    };
  }

  /**
   * Reports the keys that need a tombstone.
   *
   * @param index the index of the record that requests the tombstones
   * @param stale receives each partition and key, possibly more than once
   */
  void find(int index, CollectionChange change, BiConsumer<TopicPartition, byte[]> stale) {
    for (Namespace namespace : namespaces(change)) {
      String topic = topicOf(namespace).name();
      Consumer<PartitionKey> report =
          it -> stale.accept(new TopicPartition(topic, it.partition()), it.key().array());
      Collection<PartitionKey> found = swept.get(index);
      if (found != null) {
        found.forEach(report);
      } else {
        forEachOwnKey(namespace, index, report);
      }
    }
  }

  /**
   * Keeps in memory only the keys that another pipeline has written too. Their last record decides.
   */
  private void forEachOwnKey(Namespace namespace, int index, Consumer<PartitionKey> each) {
    KeyHashes foreign = Objects.requireNonNull(foreignKeys.get(namespace));
    Set<PartitionKey> contested = new HashSet<>();
    forEachRecord(
        namespace,
        index,
        (partition, key, content, version) -> {
          PartitionKey it = new PartitionKey(partition, ByteBuffer.wrap(key));
          if (content != Content.OWN_DOCUMENT) {
            contested.remove(it);
          } else if (foreign.has(foreign.hash(key))) {
            contested.add(it);
          } else {
            each.accept(it);
          }
        });
    contested.forEach(each);
  }

  /**
   * Finds the keys that were not written since the snapshot began. To limit memory, a large topic
   * is read several times, each time for another subset of its keys.
   */
  private Collection<PartitionKey> notWrittenSince(CollectionChange.Swept sweep, int index) {
    String since = RowVersion.afterAll(sweep.since());
    long offsets =
        rangesOf(sweep.namespace()).stream().mapToLong(range -> range.end() - range.from()).sum();
    long passes = 1 + offsets / MAX_KEYS_PER_PASS;
    TopicCatalog.Topic topic = topicOf(sweep.namespace());
    Set<PartitionKey> stale = new HashSet<>();
    Set<Integer> withOldVersions = new TreeSet<>();
    for (long i = 0; i < passes; i++) {
      long pass = i;
      KeyHashes fresh = new KeyHashes();
      forEachRecord(
          sweep.namespace(),
          index,
          (partition, key, content, version) -> {
            long hash = fresh.hash(key);
            if (version.compareTo(since) >= 0 && Math.floorMod(hash, passes) == pass) {
              fresh.add(hash);
            }
          });
      forEachRecord(
          sweep.namespace(),
          index,
          (partition, key, content, version) -> {
            long hash = fresh.hash(key);
            if (Math.floorMod(hash, passes) != pass) {
              return;
            }
            if (content == Content.FOREIGN_DOCUMENT) {
              stale.remove(new PartitionKey(partition, ByteBuffer.wrap(key)));
            } else if (content == Content.OWN_DOCUMENT && version.compareTo(since) < 0) {
              if (!fresh.has(hash)) {
                stale.add(new PartitionKey(partition, ByteBuffer.wrap(key)));
              } else if (partition != topic.partition(key)) {
                // This is an outdated record of a document whose current record is in another
                // partition. Warn, but write no tombstone: consumers could read it after the
                // current
                // record, and delete a document that exists.
                withOldVersions.add(partition);
              }
            }
          });
    }
    if (!withOldVersions.isEmpty()) {
      Warning.of(
              "MR-KAFKA-PARTITIONS",
              "partitions {} of topic {topic} contain old versions of documents whose keys have moved to other partitions",
              withOldVersions,
              topic.name())
          .advice("To remove them, delete the topic: Millrace fills it again")
          .about(sweep.namespace())
          .log(StaleKeys.class);
    }
    return stale;
  }

  private List<OffsetRange> rangesOf(Namespace namespace) {
    return ranges.getOrDefault(topics.of(namespace), List.of());
  }

  /** Visits a collection's records in its topic, then those in the batch before {@code index}. */
  private void forEachRecord(Namespace namespace, int index, RecordVisitor visitor) {
    byte[] prefix = keyPrefix(namespace);
    reader.read(
        rangesOf(namespace),
        record -> {
          byte[] key = record.key();
          if (key != null && startsWith(key, prefix)) {
            visit(namespace, record, visitor);
          }
        });
    TopicCatalog.Topic topic = topicOf(namespace);
    for (Outgoing record : records.subList(0, index)) {
      if (record instanceof Outgoing.OfDocument it && it.document().namespace().equals(namespace)) {
        String version = HeaderMaker.version(new RecordHeaders(it.headers()));
        visitor.visit(
            topic.partition(it.key()),
            it.key(),
            it.value() == null ? Content.TOMBSTONE : Content.OWN_DOCUMENT,
            version);
      }
    }
  }

  private void visit(
      Namespace namespace, ConsumerRecord<byte[], byte[]> record, RecordVisitor visitor) {
    Optional<String> owner = owners.otherWriterOf(namespace, record);
    if (owner.isPresent()) {
      otherOwners.computeIfAbsent(record.topic(), any -> new TreeSet<>()).add(owner.get());
      visitor.visit(record.partition(), record.key(), Content.FOREIGN_DOCUMENT, "");
    } else {
      visitor.visit(
          record.partition(),
          record.key(),
          record.value() == null ? Content.TOMBSTONE : Content.OWN_DOCUMENT,
          owners.isSeized(namespace, record) ? "" : HeaderMaker.version(record.headers()));
    }
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
