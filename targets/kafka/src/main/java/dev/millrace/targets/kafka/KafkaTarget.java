package dev.millrace.targets.kafka;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableView;
import dev.millrace.targets.DeadLetterTarget;
import dev.millrace.targets.TransactionalTarget;
import dev.millrace.targets.Trial;
import dev.millrace.targets.VerifiableTarget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of a Kafka target.
 *
 * @param servers the bootstrap servers, as {@code host:port}
 * @param stateTopic the topic that stores the resume position; its name is also the producer's
 *     transactional id
 * @param tombstones whether a tombstone follows the event of a delete
 * @param partitions of a topic that Millrace creates; 0 for the broker's default
 * @param replicas of a topic that Millrace creates; 0 for the broker's default
 * @param misfits what happens to a document that Kafka rejects
 * @param properties further settings for the Kafka clients
 */
record KafkaTarget(
    List<String> servers,
    TopicNames topics,
    String stateTopic,
    ValueForm value,
    JsonMode json,
    HeaderForm headers,
    boolean tombstones,
    Compression compression,
    int partitions,
    int replicas,
    MisfitPolicy misfits,
    Map<String, Secret> properties)
    implements TransactionalTarget, DeadLetterTarget, VerifiableTarget {

  KafkaTarget {
    servers = List.copyOf(servers);
    properties = Map.copyOf(properties);
  }

  /** Describes the cluster for errors and logs. */
  String where() {
    return "Kafka at " + String.join(",", servers);
  }

  String deadLetterTopic() {
    return stateTopic + ".dead-letters";
  }

  /** Whether this is the state topic or the dead letter topic. */
  boolean isInternal(String topic) {
    return topic.equals(stateTopic) || topic.equals(deadLetterTopic());
  }

  /**
   * Whether Millrace reads the topic back as a table, so that it must keep the last record of each
   * key.
   */
  boolean isTable(String topic) {
    return value == ValueForm.DOCUMENT || isInternal(topic);
  }

  /** Returns the shell command that changes a setting of a topic, for messages. */
  String alterCommand(String topic, String setting) {
    return "kafka-configs.sh --bootstrap-server %s --alter --topic %s --add-config %s"
        .formatted(servers.getFirst(), topic, setting);
  }

  @Override
  public String type() {
    return KafkaType.NAME;
  }

  @Override
  public Sink open(String pipeline) {
    return new KafkaSink(this, pipeline);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return KafkaCheck.check(this, trial);
  }

  @Override
  public Map<Namespace, String> foreignRows(
      String pipeline, Set<Namespace> collections, Set<Namespace> recorded) {
    return KafkaCheck.foreignRecords(
        this, collections.stream().filter(it -> !recorded.contains(it)).toList());
  }

  @Override
  public List<LastingSetting> lastingSettings() {
    return List.of(
        LastingSetting.ofDocuments("sink.topic", topics.template()),
        LastingSetting.ofDocuments("sink.value", value),
        LastingSetting.ofDocuments("sink.json", json),
        LastingSetting.ofDocuments("sink.headers", headers));
  }

  @Override
  public Probe probe() {
    return new KafkaProbe(this);
  }

  @Override
  public CheckpointStore positions(String pipeline) {
    return new KafkaCheckpointStore(this, pipeline);
  }

  @Override
  public Optional<DeadLetterStore> deadLetters(String pipeline) {
    return Optional.of(new KafkaDeadLetterStore(this));
  }

  @Override
  public Optional<TableView> tables(String pipeline) {
    return value == ValueForm.DOCUMENT
        ? Optional.of(new KafkaTableView(this, pipeline))
        : Optional.empty();
  }

  @Override
  public boolean needsDocuments() {
    return value == ValueForm.DOCUMENT;
  }

  @Override
  public Optional<Exclusive> exclusive() {
    return Optional.of(
        new Exclusive(
            KafkaType.STATE_TOPIC.key(),
            "topic",
            String.join(",", servers.stream().sorted().toList()) + "/" + stateTopic));
  }
}
