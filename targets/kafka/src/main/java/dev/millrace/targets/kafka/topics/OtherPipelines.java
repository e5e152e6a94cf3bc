package dev.millrace.targets.kafka.topics;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.bson.BsonInvalidOperationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state topics of other pipelines, as far as the permissions allow. */
public record OtherPipelines(
    KafkaSettings config, Clients clients, TopicAdmin topics, TopicReaders readers) {
  private static final Logger LOG = LoggerFactory.getLogger(OtherPipelines.class);

  /** Lists the topics that are named like a default state topic. */
  List<String> likelyStateTopics() {
    return clients.translatingErrors("listing the topics of", topics::names).stream()
        .filter(it ->
            it.startsWith("millrace.") && !it.endsWith(".dead-letters") && !config.isInternal(it))
        .sorted()
        .toList();
  }

  /** Returns {@code NONE} if the topic is missing or forbidden, or has no state. */
  StateTopic.State stateIn(String topic) {
    return clients.translatingErrors(
        "reading the state of another pipeline from",
        () ->
            topics.existing(Set.of(topic)).stream()
                    .anyMatch(it -> it.allowed().contains(AclOperation.READ))
                ? read(topic)
                : StateTopic.State.NONE);
  }

  private StateTopic.State read(String topic) throws ExecutionException, InterruptedException {
    try {
      return readers.with(new StateTopic(topic)::readWithoutWait);
    } catch (MillraceException | BsonInvalidOperationException | TopicAuthorizationException e) {
      if (e instanceof MillraceException known && !(known.failure() instanceof Failure.Fatal)) {
        throw e;
      }
      LOG.debug("topic {} has no state that this pipeline can read: {}", topic, e.getClass());
      return StateTopic.State.NONE;
    }
  }
}
