package dev.millrace.targets.kafka.topics;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.ArrayList;
import java.util.List;

/** Warns about topics that are writable, but may not behave as the user expects. Thread-safe. */
public final class TopicWarnings {
  private final KafkaSettings config;
  private final WarnOnce once = new WarnOnce(TopicWarnings.class);

  public TopicWarnings(KafkaSettings config) {
    this.config = config;
  }

  /** Logs each warning once. */
  public void log(String configuredName, TopicCatalog.Topic before, TopicFacts now) {
    of(configuredName, before, now).forEach(once::warn);
  }

  /**
   * @param configuredName the name that the configuration gives the topic
   */
  public List<Finding> of(String configuredName, TopicCatalog.Topic before, TopicFacts now) {
    List<Finding> warnings = new ArrayList<>();
    String topic = now.name();
    if (!topic.equals(configuredName)) {
      warnings.add(otherName(configuredName, topic));
    }
    if (config.isTable(topic) && now.has(TopicSettings::expires)) {
      warnings.add(
          Warning.of(
                  "MR-KAFKA-RETENTION",
                  "Kafka will DELETE {} from topic {topic}, because its `cleanup.policy` contains `delete`",
                  describeContents(topic),
                  topic)
              .advice("To prevent it: `{}`", compactionCommand(topic))
              .risk(Warning.Risk.DELETES)
              .finding());
    } else if (now.settings().isEmpty() && now.removed() > before.removed()) {
      warnings.add(
          Warning.of(
                  "MR-KAFKA-RETENTION",
                  "Kafka has deleted {} from topic {topic}, and Millrace may not read its settings",
                  describeContents(topic),
                  topic)
              .advice(
                  "Make it compacted: `{}`. Then run `millrace snapshot`", compactionCommand(topic))
              .risk(Warning.Risk.DELETES)
              .finding());
    }
    if (!config.isInternal(topic)
        && now.partitions() > before.partitions()
        && TopicChange.mustKeepPartitions(config, now)) {
      warnings.add(Finding.warning("MR-KAFKA-PARTITIONS", unusedPartitions(before, now)));
    }
    if (!config.isInternal(topic)) {
      warnings.addAll(ignoredSettings(before, now));
    }
    warnings.replaceAll(it -> Warning.from(it).naming("topic", topic).finding());
    return warnings;
  }

  private List<Finding> ignoredSettings(TopicCatalog.Topic before, TopicFacts topic) {
    List<Finding> ignored = new ArrayList<>();
    // Do not report `sink.partitions` as ignored if it matches the recorded number of partitions:
    // partitions that were added later have a warning of their own.
    if (config.partitions() > 0
        && config.partitions() != before.partitions()
        && config.partitions() != topic.partitions()) {
      ignored.add(
          ignoredForExistingTopic(
                  topic, topic.partitions(), "fill new topics with another `sink.topic`")
              .at("sink.partitions"));
    }
    if (config.replicas() > 0 && config.replicas() != topic.replicas()) {
      ignored.add(
          ignoredForExistingTopic(
                  topic, topic.replicas(), "change the topic with `kafka-reassign-partitions.sh`")
              .at("sink.replicas"));
    }
    return ignored;
  }

  private static IgnoredSetting ignoredForExistingTopic(
      TopicFacts topic, int number, String otherwise) {
    return IgnoredSetting.because(
        "topic %s already exists with %d".formatted(topic.name(), number),
        "Set it to %d, or %s".formatted(number, otherwise));
  }

  private String unusedPartitions(TopicCatalog.Topic before, TopicFacts now) {
    if (!config.isTable(now.name()) && now.settings().isEmpty()) {
      return "Millrace writes to only %d of the %d partitions of topic %s, because it cannot read whether the topic is compacted. Grant it the permission `DescribeConfigs` on the topic"
          .formatted(before.partitions(), now.partitions(), now.name());
    }
    return "Millrace writes documents to only %d of the %d partitions of topic %s, because compaction needs all records of a key in one partition. To use all, stop Millrace, set `sink.partitions: %d` and delete the topic: Millrace fills it again, unless it has `snapshot: never`"
        .formatted(before.partitions(), now.partitions(), now.name(), now.partitions());
  }

  public static Finding otherName(String configuredName, String topic) {
    return Warning.of(
            "MR-KAFKA-TOPIC-NAME",
            "Millrace writes to topic {topic} instead of {name}, because Kafka allows no two topics whose names differ only in `.` and `_`",
            topic,
            configuredName)
        .finding();
  }

  private String describeContents(String topic) {
    if (topic.equals(config.stateTopic())) {
      return "the resume position";
    }
    return config.isInternal(topic) ? "dead letters" : "documents";
  }

  private String compactionCommand(String topic) {
    return config.alterCommand(topic, "cleanup.policy=compact");
  }
}
