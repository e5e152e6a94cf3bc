package dev.millrace.targets.kafka.topics;

import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings of a topic that decide which records it keeps.
 *
 * @param expires whether Kafka deletes records because of their age, or the size of the topic
 * @param hasExplicitPolicy whether {@code cleanup.policy} was set for this topic, not for the
 *     broker
 * @param maxMessageBytes {@code max.message.bytes}
 */
public record TopicSettings(
    boolean isCompacted, boolean expires, boolean hasExplicitPolicy, long maxMessageBytes) {
  static TopicSettings of(Config config) {
    Optional<ConfigEntry> entry =
        Optional.ofNullable(config.get(TopicConfig.CLEANUP_POLICY_CONFIG));
    String policy = entry.map(ConfigEntry::value).orElse("");
    boolean isLimited =
        number(config, TopicConfig.RETENTION_MS_CONFIG).orElse(-1L) >= 0
            || number(config, TopicConfig.RETENTION_BYTES_CONFIG).orElse(-1L) >= 0;
    return new TopicSettings(
        policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT),
        policy.contains(TopicConfig.CLEANUP_POLICY_DELETE) && isLimited,
        entry
            .filter(it -> it.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
            .isPresent(),
        number(config, TopicConfig.MAX_MESSAGE_BYTES_CONFIG).orElse(Long.MAX_VALUE));
  }

  private static Optional<Long> number(Config config, String name) {
    return Optional.ofNullable(config.get(name)).map(ConfigEntry::value).map(Long::valueOf);
  }
}
