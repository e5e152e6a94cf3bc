package dev.millrace.targets.kafka;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Trial;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.OffsetRange;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.records.HeaderMaker;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.OtherPipelines;
import dev.millrace.targets.kafka.topics.RecordOwners;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicWarnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/** Checks whether Kafka would accept the pipeline's records. Creates no topics or records. */
final class KafkaCheck {
  /** How many offsets at the end of each partition show who else writes to a topic. */
  private static final int LAST_OFFSETS = 20;

  private final KafkaTarget config;
  private final Clients clients;
  private final Admin admin;
  private final TopicAdmin topics;
  private final List<Finding> findings = new ArrayList<>();
  private final Set<String> missing = new TreeSet<>();

  /** The names in Kafka of the usable topics, by configured name. */
  private final Map<String, String> usable = new HashMap<>();

  private boolean areSettingsHidden;

  private KafkaCheck(KafkaTarget config, Clients clients, Admin admin) {
    this.config = config;
    this.clients = clients;
    this.admin = admin;
    this.topics = new TopicAdmin(config, admin);
  }

  /**
   * Checks the connection, the permissions, and the topics of the trial's sample documents. The
   * documents are not written, because consumers would see them.
   */
  static List<Finding> check(KafkaTarget config, Trial trial) {
    Clients clients = new Clients(config, "millrace-check");
    try (Admin admin = clients.admin()) {
      return clients.translatingErrors(
          "asking", () -> new KafkaCheck(config, clients, admin).findings(trial));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /**
   * The topics of these collections that have records, although the pipeline never wrote to them.
   */
  static Map<Namespace, String> foreignRecords(KafkaTarget config, List<Namespace> collections) {
    Clients clients = new Clients(config, "millrace-check");
    try (Admin admin = clients.admin();
        TopicReader reader = new TopicReader(clients, admin)) {
      return clients.translatingErrors(
          "asking",
          () -> new KafkaCheck(config, clients, admin).foreignTopics(collections, reader));
    }
  }

  private Map<Namespace, String> foreignTopics(List<Namespace> collections, TopicReader reader)
      throws ExecutionException, InterruptedException {
    Set<String> own = state().catalog().topics().keySet();
    Map<Namespace, String> found = new HashMap<>();
    for (Namespace collection : collections) {
      String topic = config.topics().of(collection);
      if (!own.contains(topic)
          && topics.exists(topic)
          && !reader.all(topic).stream().allMatch(OffsetRange::isEmpty)) {
        found.put(collection, "topic " + topic);
      }
    }
    return found;
  }

  private List<Finding> findings(Trial trial) throws ExecutionException, InterruptedException {
    int brokers = admin.describeCluster().nodes().get().size();
    Set<String> names = new LinkedHashSet<>(List.of(config.stateTopic(), config.deadLetterTopic()));
    if (config.topics().isSingleTopic()) {
      names.add(config.topics().of(Namespace.NONE));
    }
    for (Change.Read document : trial.documents()) {
      names.add(config.topics().of(document.namespace()));
    }
    StateTopic.State state = state();
    if (state.isLost()) {
      findings.add(
          Finding.warning(
              "MR-SINK-RESET",
              "topic %s no longer contains the resume position. Millrace takes a new snapshot if `on_history_lost` allows it, and stops otherwise"
                  .formatted(config.stateTopic())));
    }
    for (String configuredName : names) {
      try {
        checkTopic(
            configuredName, Optional.ofNullable(state.catalog().topics().get(configuredName)));
      } catch (MillraceException e) {
        findings.add(Finding.fault(e.failure()));
      }
    }
    if (config.value() == ValueForm.DOCUMENT) {
      checkOwners(trial, state);
    }
    checkTransactions();
    if (findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      findings.addFirst(summary(brokers));
    }
    return findings;
  }

  private void checkOwners(Trial trial, StateTopic.State state)
      throws ExecutionException, InterruptedException {
    var others = new OtherPipelines(config, clients, topics, new TopicReaders(clients, admin));
    var owners = new RecordOwners(others, state.catalog(), state.checkpoint().stream().toList());
    Map<String, Set<String>> found = new TreeMap<>();
    try (TopicReader reader = new TopicReader(clients, admin)) {
      for (Change.Read document : trial.documents()) {
        Namespace name = document.namespace();
        String topic = usable.get(config.topics().of(name));
        if (topic != null) {
          reader.read(
              reader.visible(topic).stream().map(it -> it.last(LAST_OFFSETS)).toList(),
              record -> {
                if (!config.topics().isShared()
                    || HeaderMaker.namespaces(record.headers()).contains(name)) {
                  owners
                      .otherWriterOf(name, record)
                      .ifPresent(
                          it -> found.computeIfAbsent(topic, any -> new TreeSet<>()).add(it));
                }
              });
        }
      }
    }
    found.forEach((topic, all) -> findings.add(RecordOwners.warning(topic, all).finding()));
  }

  private Finding summary(int brokers) {
    return Finding.ok(
        "%s with %d %s; %s%s"
            .formatted(
                config.where(),
                brokers,
                brokers == 1 ? "broker" : "brokers",
                missing.isEmpty()
                    ? "all topics exist"
                    : "topics that will be created: " + String.join(", ", missing),
                areSettingsHidden
                    ? "; to check that topics are compacted, Millrace needs the permission `DescribeConfigs`"
                    : ""));
  }

  private StateTopic.State state() throws ExecutionException, InterruptedException {
    return topics.existing(Set.of(config.stateTopic())).stream().anyMatch(it -> it.isUsable(true))
        ? new TopicReaders(clients, admin)
            .with(new StateTopic(config.stateTopic())::readWithoutWait)
        : StateTopic.State.NONE;
  }

  private void checkTopic(String configuredName, Optional<TopicCatalog.Topic> before)
      throws ExecutionException, InterruptedException {
    Optional<TopicFacts> found =
        topics.find(before.map(TopicCatalog.Topic::name).orElse(configuredName));
    if (found.isPresent()) {
      checkExisting(configuredName, before, found.get());
    } else if (configuredName.equals(config.deadLetterTopic())) {
      checkMissingDeadLetterTopic();
    } else {
      checkMissing(configuredName);
    }
  }

  private void checkExisting(
      String configuredName, Optional<TopicCatalog.Topic> before, TopicFacts now) {
    boolean isTable = config.isTable(now.name());
    if (!now.isUsable(isTable)) {
      throw KafkaErrors.forbidden(config, now.name(), null);
    }
    usable.put(configuredName, now.name());
    areSettingsHidden |= isTable && now.settings().isEmpty();
    TopicCatalog.Topic known =
        before.filter(it -> !now.replaces(it.id())).orElse(TopicCatalog.Topic.of(now));
    findings.addAll(new TopicWarnings(config).of(configuredName, known, now));
  }

  private void checkMissing(String configuredName) throws ExecutionException, InterruptedException {
    String name = topics.validateCreation(configuredName);
    if (!name.equals(configuredName)) {
      Optional<TopicFacts> other = topics.find(name);
      if (other.isPresent()) {
        checkExisting(configuredName, Optional.empty(), other.get());
        return;
      }
      findings.add(TopicWarnings.otherName(configuredName, name));
    }
    missing.add(name);
  }

  /**
   * Checks that the dead letter topic could be created, if dead letters are enabled. A failure is
   * only a warning, because the pipeline does not need the topic until its first dead letter.
   */
  private void checkMissingDeadLetterTopic() throws ExecutionException, InterruptedException {
    try {
      if (config.misfits() == MisfitPolicy.DEAD_LETTER) {
        topics.validateCreation(config.deadLetterTopic());
      }
    } catch (MillraceException e) {
      findings.add(
          Finding.warning(
              e.failure().code(),
              "the pipeline will wait at the first rejected document: " + e.failure().message()));
    }
  }

  /**
   * Checks the permissions for the transactional id. Tries it with a producer only if the broker
   * does not know the id, so that a running pipeline's transaction cannot be aborted.
   */
  private void checkTransactions() throws InterruptedException {
    try {
      if (isTransactionalIdUnused()) {
        clients.tryTransactionalId(config.stateTopic());
      }
    } catch (ExecutionException | KafkaException e) {
      findings.add(Finding.fault(KafkaErrors.failure(config, "writing to", e).failure()));
    }
  }

  private boolean isTransactionalIdUnused() throws ExecutionException, InterruptedException {
    try {
      admin.describeTransactions(List.of(config.stateTopic())).all().get();
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TransactionalIdAuthorizationException) {
        throw e;
      }
      // Only "not found" proves that the id is unused. After any other error, assume that it is in
      // use: for example, a broker older than 3.0 cannot describe transactions.
      return e.getCause() instanceof TransactionalIdNotFoundException;
    }
  }
}
