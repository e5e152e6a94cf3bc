package dev.millrace.targets.kafka.settings;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.settings.Secret;
import java.util.List;
import java.util.Map;

/** The settings of a Kafka target, and the names that follow from them. */
public interface KafkaSettings {
  /** The bootstrap servers, as {@code host:port}. */
  List<String> servers();

  TopicNames topics();

  /**
   * The topic that stores the resume position. Its name is also the producer's transactional id.
   */
  String stateTopic();

  ValueForm value();

  JsonMode json();

  HeaderForm headers();

  /** Whether a tombstone follows the event of a delete. */
  boolean tombstones();

  Compression compression();

  /** The number of partitions of a topic that Millrace creates; 0 for the broker's default. */
  int partitions();

  /** The number of replicas of a topic that Millrace creates; 0 for the broker's default. */
  int replicas();

  /** What happens to a document that Kafka rejects. */
  MisfitPolicy misfits();

  /** The user's properties for the Kafka clients. */
  Map<String, Secret> properties();

  /** Describes the cluster for errors and logs. */
  default String where() {
    return "Kafka at " + String.join(",", servers());
  }

  default String deadLetterTopic() {
    return stateTopic() + ".dead-letters";
  }

  /** Whether this is the state topic or the dead letter topic. */
  default boolean isInternal(String topic) {
    return topic.equals(stateTopic()) || topic.equals(deadLetterTopic());
  }

  /**
   * Whether Millrace reads the topic back as a table, so that it must keep the last record of each
   * key.
   */
  default boolean isTable(String topic) {
    return value() == ValueForm.DOCUMENT || isInternal(topic);
  }

  /** Returns the shell command that changes a setting of a topic, for messages. */
  default String alterCommand(String topic, String setting) {
    return "kafka-configs.sh --bootstrap-server %s --alter --topic %s --add-config %s"
        .formatted(servers().getFirst(), topic, setting);
  }
}
