package dev.millrace.targets.kafka.topics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * What the brokers report of several topics. A topic that the Kafka user may not describe is
 * neither found nor missing.
 */
public record TopicSurvey(Map<String, TopicFacts> found, Set<String> missing) {
  /** The maximum number of topics per request, because the reply has all settings of each topic. */
  public static final int MAX_TOPICS_PER_REQUEST = 200;

  /** The client retries for this long if a partition loses its leader, or is deleted. */
  private static final int OFFSETS_TIMEOUT_MILLIS = 10_000;

  /**
   * @param withOffsets the topics whose first offsets are needed
   */
  static TopicSurvey of(Admin admin, List<String> topics, Predicate<String> withOffsets)
      throws ExecutionException, InterruptedException {
    TopicSurvey survey = new TopicSurvey(new HashMap<>(), new HashSet<>());
    for (int i = 0; i < topics.size(); i += MAX_TOPICS_PER_REQUEST) {
      survey.add(
          admin,
          topics.subList(i, Math.min(topics.size(), i + MAX_TOPICS_PER_REQUEST)),
          withOffsets);
    }
    return survey;
  }

  /** Does not ask for the topic's settings and offsets, which take a request each. */
  static TopicSurvey withoutDetails(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    TopicSurvey survey = new TopicSurvey(new HashMap<>(), new HashSet<>());
    survey
        .describe(admin, List.of(topic))
        .forEach(it -> survey.found.put(topic, TopicFacts.of(it)));
    return survey;
  }

  private void add(Admin admin, List<String> topics, Predicate<String> withOffsets)
      throws ExecutionException, InterruptedException {
    List<TopicFacts> described = new ArrayList<>();
    List<ConfigResource> readable = new ArrayList<>();
    Map<TopicPartition, OffsetSpec> offsetRequests = new HashMap<>();
    for (TopicDescription topic : describe(admin, topics)) {
      TopicFacts facts = TopicFacts.of(topic);
      described.add(facts);
      if (facts.allowed().contains(AclOperation.DESCRIBE_CONFIGS)) {
        readable.add(resource(topic.name()));
      }
      if (withOffsets.test(topic.name()) && hasLeaders(topic)) {
        partitions(facts)
            .forEach(partition -> offsetRequests.put(partition, OffsetSpec.earliest()));
      }
    }
    Map<ConfigResource, KafkaFuture<Config>> settings = admin.describeConfigs(readable).values();
    ListOffsetsResult offsets =
        admin.listOffsets(
            offsetRequests, new ListOffsetsOptions().timeoutMs(OFFSETS_TIMEOUT_MILLIS));
    for (TopicFacts facts : described) {
      boolean hasOffsets = offsetRequests.containsKey(new TopicPartition(facts.name(), 0));
      found.put(
          facts.name(),
          facts.with(
              resultOf(settings.get(resource(facts.name()))).map(TopicSettings::of),
              hasOffsets ? firstOffsets(facts, offsets) : List.of()));
    }
  }

  private List<TopicDescription> describe(Admin admin, List<String> topics)
      throws ExecutionException, InterruptedException {
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    List<TopicDescription> described = new ArrayList<>();
    for (Map.Entry<String, KafkaFuture<TopicDescription>> each :
        admin.describeTopics(topics, options).topicNameValues().entrySet()) {
      try {
        described.add(each.getValue().get());
      } catch (ExecutionException e) {
        if (e.getCause() instanceof UnknownTopicOrPartitionException) {
          missing.add(each.getKey());
        } else if (!(e.getCause() instanceof TopicAuthorizationException)) {
          throw e;
        }
      }
    }
    return described;
  }

  private static boolean hasLeaders(TopicDescription topic) {
    return topic.partitions().stream()
        .allMatch(it -> it.leader() != null && !it.leader().isEmpty());
  }

  private static List<TopicPartition> partitions(TopicFacts topic) {
    return IntStream.range(0, topic.partitions())
        .mapToObj(i -> new TopicPartition(topic.name(), i))
        .toList();
  }

  private static List<Long> firstOffsets(TopicFacts topic, ListOffsetsResult offsets)
      throws InterruptedException {
    List<Long> first = new ArrayList<>();
    for (TopicPartition partition : partitions(topic)) {
      resultOf(offsets.partitionResult(partition)).ifPresent(it -> first.add(it.offset()));
    }
    return first.size() == topic.partitions() ? first : List.of();
  }

  /**
   * Returns empty if the request failed. The details are optional, and the next survey asks again.
   */
  private static <T> Optional<T> resultOf(@Nullable KafkaFuture<T> request)
      throws InterruptedException {
    try {
      return request == null ? Optional.empty() : Optional.of(request.get());
    } catch (ExecutionException e) {
      return Optional.empty();
    }
  }

  public static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }
}
