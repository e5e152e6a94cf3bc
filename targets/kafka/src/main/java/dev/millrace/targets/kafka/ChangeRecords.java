package dev.millrace.targets.kafka;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.header.Header;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Converts changes to Kafka records for a program that sends the records itself, such as the
 * connector for Kafka Connect. Not thread-safe.
 *
 * <p>The records differ from those of Millrace's own Kafka sink. This class creates no record for a
 * database drop, or for {@code Change.Committed}, which marks a consistent state. And a change of a
 * whole collection, such as a drop, gets one record per topic instead of one per partition.
 */
public final class ChangeRecords {
  private final RecordMaker maker;
  private final TopicNames names;
  private final JsonMode mode;

  /**
   * @param source the pipeline's name, for records in the CloudEvents format
   * @param tombstones whether a tombstone follows the event of a delete
   */
  public ChangeRecords(
      String source,
      TopicNames topics,
      ValueForm value,
      JsonMode json,
      HeaderForm headers,
      boolean tombstones) {
    KafkaTarget target =
        new KafkaTarget(
            List.of(),
            topics,
            "",
            value,
            json,
            headers,
            tombstones,
            Compression.NONE,
            0,
            0,
            MisfitPolicy.STOP,
            Map.of());
    this.maker = RecordMaker.of(target, source);
    this.names = topics;
    this.mode = json;
  }

  /**
   * A Kafka record.
   *
   * @param value null for a tombstone
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record One(String topic, byte[] key, byte @Nullable [] value, List<Header> headers) {}

  /**
   * Returns the records of a change, in order.
   *
   * @param isReplicated tests whether the program replicates a collection. It matters only for a
   *     rename. If the old name is not replicated, the rename gets no record. If only the old name
   *     is replicated, only that name's topic gets a record
   * @throws dev.millrace.model.MillraceException if the configured format cannot represent the
   *     change
   */
  public List<One> of(Change change, Predicate<Namespace> isReplicated) {
    if (change instanceof Change.DatabaseDropped || change instanceof Change.Committed) {
      return List.of();
    }
    List<One> records = new ArrayList<>(2);
    for (Outgoing each : maker.make(change)) {
      switch (each) {
        case Outgoing.OfDocument it ->
            records.add(new One(it.topic(), it.key(), it.value(), it.headers()));
        case Outgoing.OfCollection it -> {
          for (String topic : topics(it, isReplicated)) {
            records.add(new One(topic, it.key(), it.value(), it.headers()));
          }
        }
        // Create no tombstones for a whole collection: finding its keys requires reading the topic,
        // which this class never does.
        case Outgoing.Tombstones it -> {}
        // The configured format has no record for this change of a collection.
        case Outgoing.Unwritten it -> {}
        // Cannot occur: RecordMaker throws an exception instead of rejecting a document.
        case Outgoing.Rejected it -> {}
      }
    }
    return records;
  }

  /** Serializes a document in the JSON format of the records. */
  public byte[] json(BsonDocument document) {
    JsonBuffer json = new JsonBuffer();
    RawValue raw = RawValue.of(document);
    BsonJson.document(raw.bytes(), raw.offset(), mode, json);
    return json.toByteArray();
  }

  /**
   * Returns the topics that get this record. If a collection is renamed from a name that is not
   * replicated to one that is, no topic gets the rename. A snapshot delivers the collection's
   * documents instead.
   */
  private List<String> topics(Outgoing.OfCollection record, Predicate<Namespace> isReplicated) {
    if (!(record.collection() instanceof CollectionChange.Renamed renamed)
        || (isReplicated.test(renamed.from()) && isReplicated.test(renamed.to()))) {
      return record.topics();
    }
    return isReplicated.test(renamed.from()) ? List.of(names.of(renamed.from())) : List.of();
  }

  /** Returns the topic of a collection. */
  public String topic(Namespace collection) {
    return names.of(collection);
  }
}
