package dev.millrace.targets.kafka.topics;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.Optional;

/** An outside change to a topic that {@link TopicRecovery} must handle. */
public enum TopicChange {
  DELETED("was deleted"),
  REPLACED("was deleted and created again"),
  /**
   * Records were deleted from the start of the topic. This is not treated as a change if the topic
   * has a retention limit, because Kafka would delete the records of a new snapshot too.
   */
  TRUNCATED("has lost records"),
  /**
   * Partitions were added. Ignored for compacted topics, in which Millrace keeps using the original
   * partitions.
   */
  GROWN("has more partitions");

  private final String description;

  TopicChange(String description) {
    this.description = description;
  }

  public static Optional<TopicChange> of(
      KafkaSettings config, TopicCatalog.Topic before, TopicSurvey survey) {
    TopicFacts now = survey.found().get(before.name());
    if (now == null) {
      return survey.missing().contains(before.name()) ? Optional.of(DELETED) : Optional.empty();
    }
    if (now.replaces(before.id()) || now.partitions() < before.partitions()) {
      return Optional.of(REPLACED);
    }
    if (now.removed() > before.removed() && now.has(it -> !it.expires())) {
      return Optional.of(TRUNCATED);
    }
    return now.partitions() > before.partitions() && !mustKeepPartitions(config, now)
        ? Optional.of(GROWN)
        : Optional.empty();
  }

  /**
   * Whether keys must stay in their partitions if more are added. Compaction works within a
   * partition, so a key that moves leaves its last record behind forever. A tombstone there does
   * not help: a consumer may read it after the key's new record. A topic with unknown settings may
   * be compacted.
   */
  static boolean mustKeepPartitions(KafkaSettings config, TopicFacts topic) {
    return config.isTable(topic.name())
        || topic.settings().isEmpty()
        || topic.has(TopicSettings::isCompacted);
  }

  public String describe(String topic) {
    return "topic " + topic + " " + description;
  }

  /** Returns a transient error, so that the pipeline restarts and handles the changed topic. */
  public MillraceException restartError(String topic) {
    return Failure.transientFailure("MR-KAFKA-TOPIC-CHANGED", describe(topic), null);
  }
}
