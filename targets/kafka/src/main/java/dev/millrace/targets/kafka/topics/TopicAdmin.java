package dev.millrace.targets.kafka.topics;

import static org.apache.kafka.common.config.TopicConfig.MAX_MESSAGE_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.SEGMENT_BYTES_CONFIG;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.sink.internal.Escalation.Cure;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.settings.TopicNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and creates topics. Thread-safe. */
public final class TopicAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(TopicAdmin.class);

  /**
   * The settings that Millrace prefers for its own topics, the best first. 16 MiB fit the state of
   * some 10,000 collections; Confluent Cloud and MSK Serverless allow 8. Kafka compacts only closed
   * segments, so small segments leave less to read at startup.
   */
  private static final List<Map<String, Integer>> PREFERRED =
      List.of(
          Map.of(MAX_MESSAGE_BYTES_CONFIG, 16 << 20, SEGMENT_BYTES_CONFIG, 64 << 20),
          Map.of(MAX_MESSAGE_BYTES_CONFIG, 8 << 20, SEGMENT_BYTES_CONFIG, 64 << 20),
          Map.of(MAX_MESSAGE_BYTES_CONFIG, 8 << 20),
          Map.of(SEGMENT_BYTES_CONFIG, 64 << 20),
          Map.of());

  /**
   * The first wait for a new topic. Brokers learn of it shortly after the controller creates it.
   */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(2);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  private final KafkaSettings config;
  private final Admin admin;
  private final Escalation escalation;
  private final RecordSizes recordSizes;

  /** Creates one that remembers no errors of earlier connections. */
  public TopicAdmin(KafkaSettings config, Admin admin) {
    this(config, admin, new Escalation());
  }

  public TopicAdmin(KafkaSettings config, Admin admin, Escalation escalation) {
    this.config = config;
    this.admin = admin;
    this.escalation = escalation;
    this.recordSizes = new RecordSizes(admin, config.stateTopic());
  }

  Attempts attempts() {
    return escalation.attempts();
  }

  /**
   * Returns the topic with this configured name, and creates it if it is missing. A collection's
   * topic gets a hash appended to its name if another topic differs from it only in dots and
   * underscores.
   */
  public TopicFacts ensure(String configuredName) throws ExecutionException, InterruptedException {
    Optional<TopicFacts> found = find(configuredName);
    return found.isPresent() ? found.get() : awaitTopic(create(configuredName, false));
  }

  /**
   * Returns one of Millrace's own topics, and creates it if it is missing. If its records would
   * expire, tries {@code compactUnlessChosen}, except if {@code sink.topic} names the same topic.
   */
  public TopicFacts ensureInternal(String topic) throws ExecutionException, InterruptedException {
    TopicFacts found = ensure(topic);
    boolean hasOtherRecords = topic.equals(config.topics().template());
    return found.has(TopicSettings::expires) && !hasOtherRecords && compactUnlessChosen(found)
        ? found.with(Optional.empty(), found.firstOffsets())
        : found;
  }

  /**
   * Enables compaction for a topic that needs it, unless the user has set its {@code
   * cleanup.policy} or Millrace may not change it. A topic that the broker created automatically
   * has only the default policy.
   *
   * @return whether the topic was changed
   */
  boolean compactUnlessChosen(TopicFacts topic) throws ExecutionException, InterruptedException {
    if (!config.isTable(topic.name())
        || !topic.has(it -> !it.hasExplicitPolicy() && (it.expires() || !it.isCompacted()))
        || !topic.allowed().contains(AclOperation.ALTER_CONFIGS)) {
      return false;
    }
    AlterConfigOp compact =
        new AlterConfigOp(
            new ConfigEntry(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT),
            AlterConfigOp.OpType.SET);
    try {
      admin
          .incrementalAlterConfigs(Map.of(TopicSurvey.resource(topic.name()), List.of(compact)))
          .all()
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RetriableException) {
        throw e;
      }
      // The cluster forbids the change. TopicWarnings reports the consequences.
      return false;
    }
    LOG.info("set cleanup.policy=compact for topic {}", topic.name());
    return true;
  }

  /** The names of all topics that the user may describe. */
  public Set<String> names() throws ExecutionException, InterruptedException {
    return admin.listTopics().names().get();
  }

  public boolean exists(String topic) throws ExecutionException, InterruptedException {
    return describe(topic).isPresent();
  }

  /** As {@link #find}, without settings and offsets. */
  public Optional<TopicFacts> describe(String topic)
      throws ExecutionException, InterruptedException {
    return foundIn(TopicSurvey.withoutDetails(admin, topic), topic);
  }

  public Optional<TopicFacts> find(String topic) throws ExecutionException, InterruptedException {
    return find(topic, config::isTable);
  }

  private Optional<TopicFacts> find(String topic, Predicate<String> withOffsets)
      throws ExecutionException, InterruptedException {
    return foundIn(TopicSurvey.of(admin, List.of(topic), withOffsets), topic);
  }

  private Optional<TopicFacts> foundIn(TopicSurvey survey, String topic) {
    if (survey.found().isEmpty() && survey.missing().isEmpty()) {
      // Neither found nor missing means no permission: Kafka then hides whether the topic exists.
      throw KafkaErrors.forbidden(config, topic, null);
    }
    return Optional.ofNullable(survey.found().get(topic));
  }

  /** Describes these topics, leaving out any that are missing or that the user may not describe. */
  public Collection<TopicFacts> existing(Set<String> topics)
      throws ExecutionException, InterruptedException {
    return TopicSurvey.of(admin, List.copyOf(topics), config::isTable).found().values();
  }

  /**
   * Describes topics that existed earlier. A lagging broker may not know a topic. So a topic counts
   * as missing only if the controller accepts a dry run of its creation, or if the dry run is
   * inconclusive and the brokers keep reporting it as missing.
   */
  public TopicSurvey survey(Collection<TopicCatalog.Topic> topics)
      throws ExecutionException, InterruptedException {
    TopicSurvey survey =
        TopicSurvey.of(
            admin, topics.stream().map(TopicCatalog.Topic::name).toList(), config::isTable);
    Set<String> missing = new HashSet<>();
    List<String> unconfirmed = new ArrayList<>();
    for (String topic : survey.missing()) {
      switch (requestCreation(newTopic(topic, Map.of()), true)) {
        case null -> missing.add(topic);
        case TopicExistsException exists -> {}
        default -> unconfirmed.add(topic);
      }
    }
    Attempts attempts = attempts();
    while (!unconfirmed.isEmpty() && attempts.after(Diagnosis.PASSING) == Cure.REPEAT) {
      unconfirmed.retainAll(TopicSurvey.of(admin, unconfirmed, any -> false).missing());
    }
    missing.addAll(unconfirmed);
    return new TopicSurvey(survey.found(), missing);
  }

  private TopicFacts awaitTopic(String topic) throws ExecutionException, InterruptedException {
    for (Duration pause = FIRST_PAUSE;
        pause.compareTo(MAX_PAUSE) < 0;
        pause = pause.multipliedBy(2)) {
      Optional<TopicFacts> found = find(topic, any -> false);
      if (found.isPresent()) {
        return found.get();
      }
      LockSupport.parkNanos(pause.toNanos());
    }
    throw new TimeoutException("the brokers do not report the new topic " + topic);
  }

  /**
   * Checks whether a missing topic could be created, without creating it.
   *
   * @return the name that it would have
   */
  public String validateCreation(String configuredName)
      throws ExecutionException, InterruptedException {
    return create(configuredName, true);
  }

  private String create(String name, boolean validateOnly)
      throws ExecutionException, InterruptedException {
    List<Map<String, Integer>> choices =
        config.isInternal(name) ? PREFERRED : recordSizes.choices();
    Creation first = requestBest(name, choices, validateOnly);
    Throwable rejection = first.rejection();
    if (rejection == null && !validateOnly) {
      LOG.info("created topic {}", name);
    }
    if (rejection == null || rejection instanceof TopicExistsException) {
      return name;
    }
    if (config.isInternal(name) || !collides(name, rejection)) {
      throw cannotCreate(first.topic(), rejection);
    }
    String other = TopicNames.hashed(name);
    if (!exists(other)) {
      Creation second = requestBest(other, choices, validateOnly);
      if (second.rejection() != null && !(second.rejection() instanceof TopicExistsException)) {
        throw cannotCreate(second.topic(), second.rejection());
      }
    }
    return other;
  }

  /** A request for a topic, and the controller's rejection; null on success. */
  private record Creation(NewTopic topic, @Nullable Throwable rejection) {}

  /** Asks for each choice of settings in turn, until one is not against the cluster's rules. */
  private Creation requestBest(
      String name, List<Map<String, Integer>> choices, boolean validateOnly)
      throws ExecutionException, InterruptedException {
    Iterator<Map<String, Integer>> remaining = choices.iterator();
    Map<String, Integer> choice = remaining.next();
    Throwable rejection = requestCreation(newTopic(name, choice), validateOnly);
    Throwable first = rejection;
    while (KafkaErrors.isAgainstRules(rejection) && remaining.hasNext()) {
      choice = remaining.next();
      rejection = requestCreation(newTopic(name, choice), validateOnly);
    }
    NewTopic topic = newTopic(name, choice);
    if (first != null && rejection == null) {
      if (config.isInternal(name)) {
        KafkaErrors.refusal(config, "a preferred setting of topic " + name, first)
            .doWithout(
                "the topic has only %s. Smaller messages fit the state of fewer collections, and larger segments slow a start"
                    .formatted(topic.configs()));
      } else {
        recordSizes.settledFor(choice);
        KafkaErrors.refusal(config, "the preferred max.message.bytes for new topics", first)
            .doWithout(
                "they have %s, and reject larger documents"
                    .formatted(choice.isEmpty() ? "the broker's default" : choice));
      }
    }
    return new Creation(topic, rejection);
  }

  /**
   * Whether the name collides with an existing topic. The name is legal, so "invalid topic" means a
   * collision. A permission error hides a collision, so this also compares the existing names.
   */
  private boolean collides(String name, Throwable rejection)
      throws ExecutionException, InterruptedException {
    return rejection instanceof InvalidTopicException
        || names().stream().anyMatch(it -> TopicNames.collide(it, name));
  }

  /**
   * Asks the controller to create the topic, or with {@code validateOnly} just to check the
   * request. Returns the controller's rejection; null on success.
   */
  private @Nullable Throwable requestCreation(NewTopic topic, boolean validateOnly)
      throws ExecutionException, InterruptedException {
    try {
      admin
          .createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(validateOnly))
          .all()
          .get();
      return null;
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof TopicExistsException
          || cause instanceof AuthorizationException
          || KafkaErrors.isAgainstRules(cause)
          || cause instanceof InvalidReplicationFactorException
          || cause instanceof InvalidTopicException) {
        return cause;
      }
      throw e;
    }
  }

  private MillraceException cannotCreate(NewTopic topic, Throwable cause) {
    // No pipeline starts without its state topic. Any other topic concerns only some records.
    if (topic.name().equals(config.stateTopic()) && KafkaErrors.isAgainstRules(cause)) {
      String request = "the state topic %s with cleanup.policy=compact".formatted(topic.name());
      String advice =
          config.replicas() > 0
              ? "Remove `sink.replicas` if the reason names the replication factor. Otherwise allow"
              : "Allow";
      return KafkaErrors.refusal(config, request, cause)
          .stop(
              "MR-KAFKA-STATE-REFUSED",
              "%s this topic in the cluster's policy or plan, or let an administrator create it: `%s`"
                  .formatted(advice, command(topic)),
              cause);
    }
    return Failure.transientFailure(
        "MR-KAFKA-NO-TOPIC",
        "topic %s does not exist in %s, and Millrace cannot create it (%s). Create it: `%s`"
            .formatted(topic.name(), config.where(), cause.getMessage(), command(topic)),
        cause);
  }

  private String command(NewTopic topic) {
    StringBuilder command =
        new StringBuilder(
            "kafka-topics.sh --bootstrap-server %s --create --topic %s"
                .formatted(config.servers().getFirst(), topic.name()));
    if (topic.numPartitions() > 0) {
      command.append(" --partitions ").append(topic.numPartitions());
    }
    topic
        .configs()
        .forEach(
            (key, value) -> command.append(" --config ").append(key).append('=').append(value));
    return command.toString();
  }

  /** The topic with its required settings, and these. */
  private NewTopic newTopic(String name, Map<String, Integer> preferred) {
    Map<String, String> settings = new TreeMap<>();
    preferred.forEach((key, value) -> settings.put(key, value.toString()));
    if (config.isTable(name)) {
      settings.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
    }
    int partitions = config.isInternal(name) ? 1 : config.partitions();
    return new NewTopic(
            name,
            partitions > 0 ? Optional.of(partitions) : Optional.empty(),
            config.replicas() > 0 ? Optional.of((short) config.replicas()) : Optional.empty())
        .configs(settings);
  }
}
