package dev.millrace.targets.kafka;

import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Probe;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.Target.Exclusive;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.kafka.client.KafkaProbe;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.verify.KafkaTableView;
import dev.millrace.targets.kafka.write.KafkaSink;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A configured Kafka target, which opens its sink, stores and checks. */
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
    implements KafkaSettings, Target {
  KafkaTarget {
    servers = List.copyOf(servers);
    properties = Map.copyOf(properties);
  }

  @Override
  public String type() {
    return KafkaType.NAME;
  }

  @Override
  public Sink open(String pipeline) {
    return open(SinkContext.of(pipeline));
  }

  @Override
  public Sink open(SinkContext context) {
    return new KafkaSink(this, context);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return KafkaCheck.check(this, trial);
  }

  @Override
  public TargetTraits traits() {
    String place = String.join(",", servers.stream().sorted().toList()) + "/" + stateTopic;
    return TargetTraits.USUAL
        .without(NEEDS_DOCUMENTS)
        .withIf(value == ValueForm.DOCUMENT, MIRRORS_DOCUMENTS, NEEDS_DOCUMENTS)
        .withExclusive(new Exclusive(KafkaType.STATE_TOPIC.key(), "topic", place))
        .withLastingSettings(lastingSettings())
        .withRowSettings(Map.of("sink.tombstones", String.valueOf(tombstones)));
  }

  @Override
  public TargetParts parts() {
    TargetParts parts =
        TargetParts.NONE
            .withPositions(this::positions)
            .withDeadLetters(this::deadLetters)
            .withRemovals(this::recordsToRemove)
            .withForeignData(
                (_, collections) -> KafkaCheck.foreignRecords(this, List.copyOf(collections)));
    return value == ValueForm.DOCUMENT
        ? parts.withTables(pipeline -> new KafkaTableView(this, pipeline))
        : parts;
  }

  private List<LastingSetting> lastingSettings() {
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

  private CheckpointStore positions(String pipeline) {
    return new KafkaCheckpointStore(this, pipeline);
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return new KafkaDeadLetterStore(this);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.of(new KafkaRecords(this, pipeline, new KafkaCheckpointStore(this, pipeline)));
  }
}
