package dev.millrace.targets.kafka.write;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import dev.millrace.targets.kafka.topics.TopicChange;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicSurvey;
import dev.millrace.targets.kafka.topics.TopicWarnings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects topics that are deleted, lose records or get more partitions while the pipeline runs, and
 * then requests a restart of the pipeline. It has its own thread, so that no batch waits for the
 * checks. Writes do not reveal that a topic was deleted, because most brokers create it again
 * automatically, with default settings.
 *
 * <p>It also checks the <em>state topic</em>, which stores the pipeline's resume position.
 */
public final class TopicWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TopicWatch.class);
  private static final long PAUSE_SECONDS = 3;

  private final KafkaSettings config;
  private final TopicAdmin admin;
  private final TopicWarnings warnings;
  private final TransactionWriter writer;
  private final Consumer<MillraceException> restart;
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * The topics that are still to be checked, by their configured names (the keys of the {@code
   * TopicCatalog}). When the queue is empty, it is filled with all topics again.
   */
  private final Deque<String> unchecked = new ArrayDeque<>();

  private String stateTopicId;

  /** True from when the loss of the state is noticed until the writer has stored it again. */
  private boolean isStateLost;

  /**
   * Creates the watch without starting its thread.
   *
   * @param restart restarts the pipeline with the error that it receives. During the restart,
   *     {@code TopicRecovery} handles the changed topic
   */
  TopicWatch(
      KafkaSettings config,
      TopicAdmin admin,
      TopicWarnings warnings,
      TransactionWriter writer,
      String stateTopicId,
      Consumer<MillraceException> restart) {
    this.config = config;
    this.admin = admin;
    this.warnings = warnings;
    this.writer = writer;
    this.stateTopicId = stateTopicId;
    this.restart = restart;
  }

  void start() {
    Thread.ofPlatform()
        .daemon()
        .name("millrace-topics-" + config.stateTopic())
        .start(LogContext.inherited(this::run));
  }

  private void run() {
    try {
      while (!closed.await(PAUSE_SECONDS, TimeUnit.SECONDS)) {
        try {
          step();
        } catch (ExecutionException | RuntimeException e) {
          // Log only at debug level: if the brokers have a problem, the next write reports it.
          LOG.debug("cannot look at the topics in {}", config.where(), e);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks the state topic, and as many other topics as fit in one request. */
  public synchronized void step() throws ExecutionException, InterruptedException {
    Optional<MillraceException> restartError = checkNextTopics();
    // A restart reads the resume position from the state topic. If that topic has lost it, postpone
    // the restart until the writer has stored it again.
    if (isStateStored()) {
      restartError.ifPresent(restart);
    }
  }

  /** Checks the next group of topics. If one has changed, returns the error to restart with. */
  private Optional<MillraceException> checkNextTopics()
      throws ExecutionException, InterruptedException {
    TopicCatalog catalog = writer.catalog();
    if (unchecked.isEmpty()) {
      unchecked.addAll(catalog.topics().keySet());
    }
    List<String> next = new ArrayList<>();
    while (!unchecked.isEmpty() && next.size() < TopicSurvey.MAX_TOPICS_PER_REQUEST) {
      next.add(unchecked.remove());
    }
    TopicSurvey survey = admin.survey(next.stream().map(catalog::topic).toList());
    for (String configuredName : next) {
      TopicCatalog.Topic before = catalog.topic(configuredName);
      Optional<TopicChange> change = TopicChange.of(config, before, survey);
      if (change.isPresent()) {
        return Optional.of(change.get().restartError(before.name()));
      }
      TopicFacts now = survey.found().get(before.name());
      if (now != null) {
        warnings.log(configuredName, before, now);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether the state topic still contains the state. If not, asks the writer to store it
   * again. That does no harm if another instance has become the leader meanwhile, because the
   * broker rejects the writes of an old leader.
   */
  private boolean isStateStored() throws ExecutionException, InterruptedException {
    TopicFacts now = admin.ensureInternal(config.stateTopic());
    warnings.log(now.name(), TopicCatalog.Topic.of(now), now);
    boolean isStateWritePending = writer.isStateDue();
    boolean isTruncated =
        !isStateWritePending
            && !now.firstOffsets().isEmpty()
            && now.firstOffsets().getFirst() > writer.stateOffset();
    if (isTruncated || now.replaces(stateTopicId)) {
      Warning.of(
              "MR-KAFKA-TOPIC-LOST",
              "{}. Millrace writes the resume position again",
              (isTruncated ? TopicChange.TRUNCATED : TopicChange.DELETED).describe(now.name()))
          .advice("Keep this topic, with `cleanup.policy=compact`")
          .log(TopicWatch.class);
      stateTopicId = now.id();
      writer.requestFullState();
      isStateLost = true;
    } else if (!isStateWritePending) {
      isStateLost = false;
    }
    return !isStateLost;
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
