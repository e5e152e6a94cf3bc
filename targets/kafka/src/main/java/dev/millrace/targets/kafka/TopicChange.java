package dev.millrace.targets.kafka;

import java.util.Optional;

/** Something that was done to a topic, and that {@link TopicRecovery} has to act on. */
enum TopicChange {
  DELETED("was deleted"),
  REPLACED("was deleted and created again"),
  /** Not while its records expire: each new snapshot would expire as well. */
  TRUNCATED("has lost records"),
  /** Not if its keys have to stay in their partitions. */
  GROWN("has more partitions");

  private final String words;

  TopicChange(String words) {
    this.words = words;
  }

  static Optional<TopicChange> of(
      KafkaTarget config, TopicCatalog.Topic before, TopicSurvey survey) {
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
    return now.partitions() > before.partitions() && !keysStay(config, now)
        ? Optional.of(GROWN)
        : Optional.empty();
  }

  /**
   * Compaction works within a partition, so a key that moves leaves its last record behind for
   * ever. A tombstone there is no remedy: a consumer may read it after the key's new record. A
   * topic with unknown settings may be compacted.
   */
  static boolean keysStay(KafkaTarget config, TopicFacts topic) {
    return config.isTable(topic.name())
        || topic.settings().isEmpty()
        || topic.has(TopicSettings::isCompacted);
  }

  String sentence(String topic) {
    return "topic " + topic + " " + words;
  }
}
