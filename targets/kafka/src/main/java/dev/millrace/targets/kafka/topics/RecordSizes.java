package dev.millrace.targets.kafka.topics;

import static org.apache.kafka.common.config.TopicConfig.MAX_MESSAGE_BYTES_CONFIG;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Proposes {@code max.message.bytes} for the new topics of collections. Thread-safe. */
public final class RecordSizes {
  /**
   * A document of 16 MiB needs 22 MiB in Base64, and an update event can have it three times. This
   * is also the largest request that a broker reads by default ({@code socket.request.max.bytes}).
   */
  public static final int LARGEST = 100 << 20;

  /** The sizes to ask for in turn, because a cluster's policy does not report its limit. */
  private static final List<Integer> SIZES =
      List.of(LARGEST, 32 << 20, 20 << 20, 16 << 20, 8 << 20, 4 << 20, 2 << 20);

  private final Admin admin;
  private final String stateTopic;

  /** Spares the next topic the requests that the cluster has refused. */
  private volatile int largestAllowed = LARGEST;

  RecordSizes(Admin admin, String stateTopic) {
    this.admin = admin;
    this.stateTopic = stateTopic;
  }

  /**
   * Returns the topic settings to ask for, the best first. The last choice is the broker's default,
   * and the others are above it. If that default is unknown, only the largest size is safe.
   */
  List<Map<String, Integer>> choices() throws ExecutionException, InterruptedException {
    int brokerDefault = brokerDefault().orElse(LARGEST - 1);
    return Stream.concat(
            SIZES.stream()
                .filter(size -> size > brokerDefault && size <= largestAllowed)
                .map(size -> Map.of(MAX_MESSAGE_BYTES_CONFIG, size)),
            Stream.of(Map.<String, Integer>of()))
        .toList();
  }

  /** Notes that the cluster has accepted this choice, after it refused a better one. */
  void settledFor(Map<String, Integer> choice) {
    largestAllowed = choice.getOrDefault(MAX_MESSAGE_BYTES_CONFIG, 0);
  }

  /**
   * Reads the default from the state topic, whose settings name the values that they override. The
   * broker's own settings need a permission for the whole cluster. And a dry run of the creation
   * shows the controller's default, which can differ from the brokers'.
   */
  private Optional<Integer> brokerDefault() throws ExecutionException, InterruptedException {
    ConfigResource topic = TopicSurvey.resource(stateTopic);
    Map<ConfigResource, Config> settings;
    try {
      settings =
          admin
              .describeConfigs(List.of(topic), new DescribeConfigsOptions().includeSynonyms(true))
              .all()
              .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RetriableException
          && !(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw e;
      }
      return Optional.empty();
    }
    return Optional.ofNullable(settings.get(topic))
        .map(it -> it.get(MAX_MESSAGE_BYTES_CONFIG))
        .flatMap(RecordSizes::inherited)
        .map(Integer::valueOf);
  }

  private static Optional<String> inherited(ConfigEntry setting) {
    return setting.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG
        ? Optional.ofNullable(setting.value())
        : setting.synonyms().stream()
            .filter(it -> it.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG)
            .findFirst()
            .map(ConfigSynonym::value);
  }
}
