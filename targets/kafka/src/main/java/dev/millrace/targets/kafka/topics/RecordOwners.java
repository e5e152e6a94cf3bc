package dev.millrace.targets.kafka.topics;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.targets.kafka.records.HeaderMaker;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Decides which records of documents are another pipeline's, so that no sweep, drop, rename or
 * repair may remove them. It remembers what it has read of other pipelines. Not thread-safe.
 */
public final class RecordOwners {
  public static final String CODE = "MR-KAFKA-FOREIGN";

  private final OtherPipelines others;
  private final KafkaSettings config;
  private final TopicCatalog catalog;
  private final List<Checkpoint> checkpoints;
  private final Map<String, StateTopic.State> states = new HashMap<>();
  private final Map<Signature, Optional<String>> owners = new HashMap<>();

  private record Signature(Namespace collection, String writer) {}

  /**
   * @param checkpoints this pipeline's, the newest first. After a drop, only an older one lists the
   *     collection
   */
  public RecordOwners(OtherPipelines others, TopicCatalog catalog, List<Checkpoint> checkpoints) {
    this.others = others;
    this.config = others.config();
    this.catalog = catalog;
    this.checkpoints = checkpoints;
  }

  /** Describes a pipeline by the result of {@link HeaderMaker#writer}. */
  public static String described(String writer) {
    return writer.isEmpty()
        ? "a connector or a pipeline of Millrace 1.0 or older"
        : "the pipeline with state topic " + writer;
  }

  public static Warning warning(String topic, Collection<String> owners) {
    return Warning.of(
            CODE,
            "topic {topic} can keep deleted documents, because it has records of {}",
            topic,
            String.join(" and ", owners))
        .advice(
            "No snapshot or drop removes their keys, except those of a stopped pipeline with the same source and rules. To keep both, set another `sink.topic`. To DELETE the keys that this source does not have, add --overwrite to `start`, `run` or `copy` once")
        .risk(Warning.Risk.DELETES);
  }

  /**
   * Whether this pipeline has seized the record, whose version may then be of another server's
   * clock.
   */
  public boolean isSeized(Namespace collection, ConsumerRecord<?, ?> record) {
    return adoptedIn(catalog, collection).hasSeized(collection, record.partition(), record.offset())
        && !HeaderMaker.writer(record.headers()).equals(config.stateTopic());
  }

  /**
   * Names the other program or pipeline that has written the record, for a warning. A snapshot or a
   * drop writes a tombstone for the record's key only if the result is empty.
   */
  public Optional<String> otherWriterOf(Namespace collection, ConsumerRecord<?, ?> record) {
    boolean isOfProgram =
        record.value() != null
            && HeaderMaker.version(record.headers()).isEmpty()
            && !isSeized(collection, record);
    return isOfProgram ? Optional.of("another program") : otherOwnerOf(collection, record);
  }

  /**
   * Describes the record's owner; empty if a repair may remove it. A record that is not from
   * Millrace has no owner, so that {@code verify} reports it.
   */
  public Optional<String> otherOwnerOf(Namespace collection, ConsumerRecord<?, ?> record) {
    String writer = HeaderMaker.writer(record.headers());
    if (record.value() == null
        || writer.equals(config.stateTopic())
        || HeaderMaker.version(record.headers()).isEmpty()
        || isSeized(collection, record)) {
      return Optional.empty();
    }
    return owners.computeIfAbsent(new Signature(collection, writer), this::otherOwnerOf);
  }

  private Optional<String> otherOwnerOf(Signature signature) {
    Namespace collection = signature.collection();
    List<String> writers =
        signature.writer().isEmpty() ? writersOfUnsigned(collection) : List.of(signature.writer());
    if (writers.isEmpty() && !adoptedIn(catalog, collection).unsigned()) {
      return Optional.of(described(""));
    }
    return writers.stream()
        .filter(it -> !maySucceed(it, collection))
        .findFirst()
        .map(RecordOwners::described);
  }

  private List<String> writersOfUnsigned(Namespace collection) {
    return others.likelyStateTopics().stream()
        .filter(it -> !catalog.topics().containsKey(it))
        .filter(it -> adoptedIn(stateOf(it).catalog(), collection).unsigned())
        .filter(it ->
            stateOf(it)
                .checkpoint()
                .filter(stored -> mayHaveKeysOf(collection, stored.copy()))
                .isPresent())
        .toList();
  }

  /**
   * A pipeline also has a topic in its catalog if it writes other collections there, or has only
   * seen a rename.
   */
  private boolean mayHaveKeysOf(Namespace collection, CopyState progress) {
    return !progress.active()
        || progress.collections().keySet().stream()
            .map(this::keysOf)
            .anyMatch(keysOf(collection)::equals);
  }

  /** Equal for two collections whose documents get the same keys in the same topic. */
  private String keysOf(Namespace collection) {
    return config.topics().isShared() ? collection.toString() : config.topics().of(collection);
  }

  private boolean maySucceed(String writer, Namespace collection) {
    StateTopic.State state = stateOf(writer);
    Optional<EarlierPipeline> self =
        checkpoints.stream()
            .map(it -> EarlierPipeline.of(config.stateTopic(), it, false, Namespace::toString))
            .filter(it -> it.replicates(collection.toString()))
            .findFirst();
    return self.isPresent()
        && state
            .checkpoint()
            .map(
                it -> EarlierPipeline.of(writer, it, state.holder().isEmpty(), Namespace::toString))
            .filter(it -> it.yieldsTo(self.get(), collection.toString()))
            .isPresent();
  }

  private StateTopic.State stateOf(String writer) {
    return states.computeIfAbsent(writer, others::stateIn);
  }

  private AdoptedRecords adoptedIn(TopicCatalog topics, Namespace collection) {
    TopicCatalog.Topic topic = topics.topics().get(config.topics().of(collection));
    return topic == null ? AdoptedRecords.NONE : topic.adopted();
  }
}
