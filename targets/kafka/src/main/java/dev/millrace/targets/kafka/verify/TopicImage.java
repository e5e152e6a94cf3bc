package dev.millrace.targets.kafka.verify;

import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.client.OffsetRange;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.records.HeaderMaker;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.topics.RecordOwners;
import dev.millrace.targets.kafka.topics.TopicFacts;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The documents that a consumer has after it has read one topic from the beginning, as hashes. Not
 * thread-safe.
 */
final class TopicImage {
  private final TopicNames names;
  private final String configuredName;
  private final TopicFacts topic;
  private final RecordHashes hashes;

  /**
   * The key prefix of this image in {@link #hashes}. A topic that is created again gets a new one.
   */
  private final String section;

  /** The next offset to read. */
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  private final Set<Namespace> collections = new HashSet<>();

  /**
   * @param configuredName the name that the configuration gives the topic
   */
  TopicImage(TopicNames names, String configuredName, TopicFacts topic, RecordHashes hashes) {
    this.names = names;
    this.configuredName = configuredName;
    this.topic = topic;
    this.hashes = hashes;
    this.section = hashes.newSection();
  }

  /**
   * Whether this image still describes the topic; false if the topic was deleted and created again.
   */
  boolean isOf(TopicFacts present) {
    return present.name().equals(topic.name()) && !present.replaces(topic.id());
  }

  /** Reads all records that were committed before this call. */
  void catchUp(TopicReader reader, RecordOwners owners)
      throws ExecutionException, InterruptedException {
    List<OffsetRange> unread =
        reader.all(topic.name()).stream()
            .map(it ->
                new OffsetRange(
                    it.partition(),
                    Math.max(it.from(), positions.getOrDefault(it.partition(), 0L)),
                    it.end()))
            .toList();
    reader.read(unread, it -> apply(it, owners));
    unread.forEach(it -> positions.put(it.partition(), it.end()));
  }

  private void apply(ConsumerRecord<byte[], byte[]> record, RecordOwners owners) {
    if (record.key() == null) {
      return;
    }
    String key = new String(record.key(), StandardCharsets.UTF_8);
    List<Namespace> named =
        HeaderMaker.namespaces(record.headers()).stream()
            .filter(it -> names.of(it).equals(configuredName) && key.startsWith(prefix(it)))
            .toList();
    // A pipeline with another `sink.topic` can write collections that this one maps elsewhere.
    boolean isForeign =
        (named.isEmpty() ? List.of(Namespace.NONE) : named)
            .stream().allMatch(it -> owners.otherOwnerOf(it, record).isPresent());
    hashes.apply(section + key, record.partition(), record.value(), isForeign);
    if (!isForeign) {
      collections.addAll(named);
    }
  }

  private String prefix(Namespace namespace) {
    return names.isShared() ? RecordMaker.prefix(namespace) : "";
  }

  /** Returns the collections that appear in the records' headers. */
  Set<Namespace> collections() {
    return collections;
  }

  /** Returns a page of a collection's keys in order, from the first if {@code after} is null. */
  List<String> keys(Namespace namespace, @Nullable String after, int limit) {
    return hashes.keys(section + prefix(namespace), after, limit);
  }

  Optional<String> hash(Namespace namespace, String key) {
    return hashes.find(section + prefix(namespace) + key);
  }
}
