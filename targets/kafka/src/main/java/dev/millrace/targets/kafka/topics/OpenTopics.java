package dev.millrace.targets.kafka.topics;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.OffsetRange;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Tracks the topics that a sink writes to, and creates missing ones. Not thread-safe. */
public final class OpenTopics {
  private final KafkaSettings config;
  private final TopicAdmin admin;
  private final TopicWarnings warnings;
  private final Map<String, TopicCatalog.Topic> topics;

  /** The description of each topic, by its name in Kafka. */
  private final Map<String, TopicFacts> found;

  private final AdoptedRecords adoptedAtFirstUse;

  /**
   * @param isStateLost whether the pipeline may have written to topics that its catalog lacks
   */
  public OpenTopics(
      KafkaSettings config,
      TopicAdmin admin,
      TopicWarnings warnings,
      TopicRecovery.Result start,
      boolean isStateLost) {
    this.adoptedAtFirstUse = isStateLost ? AdoptedRecords.UNSIGNED : AdoptedRecords.NONE;
    this.config = config;
    this.admin = admin;
    this.warnings = warnings;
    this.topics = new HashMap<>(start.catalog().topics());
    this.found = new HashMap<>(start.found());
  }

  /**
   * Returns the topics by configured name, like {@link TopicCatalog#topics}. The map only grows.
   */
  public Map<String, TopicCatalog.Topic> all() {
    return topics;
  }

  /**
   * Prepares a topic for writing: creates it if necessary, checks the permissions, and adds it to
   * {@link #all}.
   *
   * @param reads whether Millrace needs to read the topic too
   * @throws MillraceException if it cannot be created, or a permission is missing
   */
  public void open(String configuredName, boolean reads)
      throws ExecutionException, InterruptedException {
    TopicCatalog.Topic known = topics.get(configuredName);
    TopicFacts facts = known == null ? null : found.get(known.name());
    if (facts != null && facts.isUsable(reads)) {
      return;
    }
    if (known != null) {
      facts =
          admin
              .find(known.name())
              .orElseThrow(() -> TopicChange.DELETED.restartError(known.name()));
    } else {
      facts =
          config.isInternal(configuredName)
              ? admin.ensureInternal(configuredName)
              : admin.ensure(configuredName);
    }
    if (!facts.isUsable(reads)) {
      throw KafkaErrors.forbidden(config, facts.name(), null);
    }
    found.put(facts.name(), facts);
    if (known == null) {
      TopicCatalog.Topic topic = TopicCatalog.Topic.of(facts).with(adoptedAtFirstUse);
      topics.put(configuredName, topic);
      warnings.log(configuredName, topic, facts);
    }
  }

  /**
   * Like {@link #open}, with retries.
   *
   * @return the error if only this topic is unusable, or empty on success. Other errors, such as a
   *     lost connection, are thrown
   */
  public Optional<MillraceException> tryToOpen(
      Namespace collection, String configuredName, boolean reads) throws InterruptedException {
    Attempts attempts = admin.attempts();
    while (true) {
      try {
        open(configuredName, reads);
        return Optional.empty();
      } catch (MillraceException | ExecutionException e) {
        MillraceException failure =
            e instanceof MillraceException known
                ? known
                : KafkaErrors.failure(config, "preparing topic " + configuredName + " in", e);
        switch (attempts.after(KafkaErrors.diagnose(failure, collection))) {
          case REPEAT -> {}
          case RECONNECT -> throw failure;
          case BLAME -> {
            return Optional.of(failure);
          }
        }
      }
    }
  }

  /** Adopts the records that a collection's topic has. Returns false if it is empty or unusable. */
  public boolean seize(Namespace collection, TopicReader reader)
      throws ExecutionException, InterruptedException {
    String configuredName = config.topics().of(collection);
    if (tryToOpen(collection, configuredName, true).isPresent()) {
      return false;
    }
    TopicCatalog.Topic topic = Objects.requireNonNull(topics.get(configuredName));
    List<OffsetRange> partitions = reader.all(topic.name());
    if (partitions.stream().allMatch(OffsetRange::isEmpty)) {
      return false;
    }
    topics.put(configuredName, topic.with(topic.adopted().seizing(collection, partitions)));
    return true;
  }
}
