package dev.millrace.targets.kafka.topics;

import dev.millrace.model.Finding;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns about topics that are writable, but may not behave as the user expects. Thread-safe. */
public final class TopicWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(TopicWarnings.class);

  private final KafkaSettings config;
  private final Set<Finding> logged = ConcurrentHashMap.newKeySet();

  public TopicWarnings(KafkaSettings config) {
    this.config = config;
  }

  /** Logs each warning once. */
  public void log(String configuredName, TopicCatalog.Topic before, TopicFacts now) {
    for (Finding warning : of(configuredName, before, now)) {
      if (logged.add(warning)) {
        LOG.warn("{}: {}", warning.code(), warning.message());
      }
    }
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
          Finding.warning(
              "MR-KAFKA-RETENTION",
              "Kafka will DELETE %s from topic %s, because its `cleanup.policy` contains `delete`. To prevent it: `%s`"
                  .formatted(describeContents(topic), topic, compactionCommand(topic))));
    } else if (now.settings().isEmpty() && now.removed() > before.removed()) {
      warnings.add(
          Finding.warning(
              "MR-KAFKA-RETENTION",
              "Kafka has deleted %s from topic %s, and Millrace may not read its settings. Make it compacted: `%s`. Then run `millrace snapshot`"
                  .formatted(describeContents(topic), topic, compactionCommand(topic))));
    }
    if (!config.isInternal(topic)
        && now.partitions() > before.partitions()
        && TopicChange.mustKeepPartitions(config, now)) {
      warnings.add(Finding.warning("MR-KAFKA-PARTITIONS", unusedPartitions(before, now)));
    }
    if (!config.isInternal(topic)) {
      warnings.addAll(ignoredSettings(before, now));
    }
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
    return Finding.warning(
        "MR-KAFKA-TOPIC-NAME",
        "Millrace writes to topic %s instead of %s, because Kafka allows no two topics whose names differ only in `.` and `_`"
            .formatted(topic, configuredName));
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
