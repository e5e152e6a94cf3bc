package dev.millrace.targets.kafka.topics;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;

/**
 * When the pipeline starts, this class compares the topics in Kafka with the {@code TopicCatalog},
 * the stored list of the topics that the pipeline has written to. It updates the catalog, and
 * decides which collections need a new snapshot because their topic was deleted or has lost
 * records.
 *
 * <p>The caller must store both results in one transaction. If it stored only the catalog and then
 * crashed, the next start would find no difference, and the snapshots would never be taken.
 */
public final class TopicRecovery {
  private final KafkaSettings config;
  private final TopicAdmin admin;
  private final TopicCatalog storedCatalog;
  private final boolean takesSnapshots;

  /**
   * For each topic, the existing, replicated collections that need a new snapshot if the topic is
   * lost. The key is the topic's configured name, which differs from its name in Kafka only after a
   * name collision.
   */
  private final Map<String, Set<Namespace>> collectionsByTopic = new HashMap<>();

  /** The topics of the updated catalog, by configured name. */
  private final Map<String, TopicCatalog.Topic> topics;

  private final Set<Namespace> incomplete = new TreeSet<>();

  /**
   * The outcome of the comparison.
   *
   * @param catalog the updated catalog
   * @param incomplete the collections that need a new snapshot
   * @param found the topics that exist, by their name in Kafka
   */
  public record Result(
      TopicCatalog catalog, Set<Namespace> incomplete, Map<String, TopicFacts> found) {}

  public TopicRecovery(
      KafkaSettings config, TopicAdmin admin, TopicCatalog storedCatalog, CopyState snapshots) {
    this.config = config;
    this.admin = admin;
    this.storedCatalog = storedCatalog;
    this.takesSnapshots = snapshots.active();
    this.topics = new HashMap<>(storedCatalog.topics());
    Set<Namespace> withDeadLetters = new TreeSet<>();
    collectionsByTopic.put(config.deadLetterTopic(), withDeadLetters);
    snapshots
        .collections()
        .forEach((name, it) -> {
          // Consider a collection if its snapshot is pending, or if the snapshot is done and the
          // collection still exists, which its UUID shows.
          if (it.isPending() || (it.status() == CollectionCopy.Status.DONE && it.uuid() != null)) {
            collectionsByTopic
                .computeIfAbsent(config.topics().of(name), any -> new TreeSet<>())
                .add(name);
            if (storedCatalog.withDeadLetters().contains(name)) {
              withDeadLetters.add(name);
            }
          }
        });
  }

  /**
   * Compares each topic of the stored catalog with its present state in Kafka.
   *
   * @param withDeadLetters the collections that have records in the dead letter topic
   */
  public Result run(Set<Namespace> withDeadLetters, TopicWarnings warnings)
      throws ExecutionException, InterruptedException {
    TopicSurvey survey = admin.survey(storedCatalog.topics().values());
    for (Map.Entry<String, TopicCatalog.Topic> each : storedCatalog.topics().entrySet()) {
      compare(each.getKey(), each.getValue(), survey, warnings);
    }
    if (storedCatalog.equals(TopicCatalog.EMPTY)) {
      // Earlier versions of Millrace stored no catalog, so build it from the topics that exist.
      admin
          .existing(collectionsByTopic.keySet())
          .forEach(
              it -> topics.put(it.name(), TopicCatalog.Topic.of(it).with(AdoptedRecords.UNSIGNED)));
    }
    Set<Namespace> mayHaveDeadLetters = new HashSet<>(withDeadLetters);
    TopicFacts deadLetterTopic = survey.found().get(config.deadLetterTopic());
    if (deadLetterTopic != null && deadLetterTopic.has(TopicSettings::expires)) {
      // Retention may have deleted dead letters, so also keep the collections listed earlier.
      mayHaveDeadLetters.addAll(storedCatalog.withDeadLetters());
    }
    return new Result(
        new TopicCatalog(topics, storedCatalog.suspended(), mayHaveDeadLetters),
        incomplete,
        survey.found());
  }

  private void compare(
      String configuredName,
      TopicCatalog.Topic recorded,
      TopicSurvey survey,
      TopicWarnings warnings)
      throws ExecutionException, InterruptedException {
    Optional<TopicChange> change = TopicChange.of(config, recorded, survey);
    change.ifPresent(it -> warnAndPlanSnapshots(configuredName, it, recorded.name()));
    TopicFacts now = survey.found().get(recorded.name());
    if (now == null) {
      change.ifPresent(deleted -> topics.remove(configuredName));
    } else if (change.isPresent() && change.get() != TopicChange.TRUNCATED) {
      // Enable compaction if the topic needs it, unless the user has set its cleanup.policy.
      admin.compactUnlessChosen(now);
      AdoptedRecords adopted =
          change.get() == TopicChange.GROWN ? recorded.adopted() : AdoptedRecords.NONE;
      topics.put(configuredName, TopicCatalog.Topic.of(now).with(adopted));
    } else {
      warnings.log(configuredName, recorded, now);
      // `removed` counts the offsets that Kafka has deleted from the start of the topic. If the
      // topic is known to have no retention limit, a higher count was handled above as TRUNCATED,
      // so record it. For any other topic no snapshot was planned. Keep its old count, so that
      // Millrace still notices the loss if the user turns retention off later.
      long removed =
          now.has(it -> !it.expires())
              ? Math.max(recorded.removed(), now.removed())
              : recorded.removed();
      topics.put(
          configuredName,
          new TopicCatalog.Topic(
              recorded.name(), now.id(), recorded.partitions(), removed, recorded.adopted()));
    }
  }

  private void warnAndPlanSnapshots(String configuredName, TopicChange change, String topic) {
    Set<Namespace> affected = collectionsByTopic.getOrDefault(configuredName, Set.of());
    if (change == TopicChange.GROWN) {
      Warning.of(
              "MR-KAFKA-PARTITIONS",
              "{}, so keys move to other partitions. A consumer that is behind can receive events of a document out of order: the header `version` has their order",
              change.describe(topic))
          .log(TopicRecovery.class);
    } else if (!affected.isEmpty()) {
      incomplete.addAll(affected);
      Warning.of(
              "MR-KAFKA-TOPIC-LOST",
              "{}. Millrace takes a new snapshot of {}",
              change.describe(topic),
              affected)
          .about(affected)
          .log(TopicRecovery.class);
    } else if (!takesSnapshots) {
      Warning.of(
              "MR-KAFKA-TOPIC-LOST",
              "{}. With `snapshot: never`, Millrace does not write these records again",
              change.describe(topic))
          .advice("To write the existing documents, set `snapshot: initial`")
          .log(TopicRecovery.class);
    }
  }
}
