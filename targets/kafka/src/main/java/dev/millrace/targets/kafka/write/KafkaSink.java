package dev.millrace.targets.kafka.write;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.SWEEPS;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.batch.WrittenBeside;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.Exclusivity;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.Seizing;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.Suspending;
import dev.millrace.sink.parts.WarmUp;
import dev.millrace.table.DataMark;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.client.WriteTimeouts;
import dev.millrace.targets.kafka.records.DeadLetteringConverter;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.OpenTopics;
import dev.millrace.targets.kafka.topics.OtherPipelines;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import dev.millrace.targets.kafka.topics.TopicCatalog;
import dev.millrace.targets.kafka.topics.TopicFacts;
import dev.millrace.targets.kafka.topics.TopicRecovery;
import dev.millrace.targets.kafka.topics.TopicWarnings;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each batch and the pipeline's state in one Kafka transaction.
 *
 * <p>Two rules fence an old leader. When a new producer takes the transactional id, the broker
 * rejects the old one and ends its open transaction. And an instance that finds a higher term in
 * the state does not take the id back.
 *
 * <p>If the outcome of a write is unknown, the engine closes the sink. The next start reads the
 * state, which shows whether the last transaction was committed.
 */
public final class KafkaSink implements Sink, Seizing, Exclusivity, Rejections, WarmUp, Suspending {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaSink.class);

  private final KafkaSettings config;
  private final Clients clients;
  private final DeadLetteringConverter converter;
  private final DeadLetters deadLetters;
  private final RetriedDocuments retries = new RetriedDocuments();
  private final ExecutorService writer;
  private final Admin admin;
  private final TopicReaders readers;
  private final TopicAdmin topics;
  private final OtherPipelines others;
  private final TopicWarnings warnings;
  private final SweepCheck sweepCheck;
  private final Optional<PipelineIdentity> identity;
  private final WriteTimeouts timeouts;
  private volatile Optional<Future<?>> inFlight = Optional.empty();
  private volatile boolean closed;
  private volatile @Nullable Producer<byte[], byte[]> producer;
  private volatile @Nullable WriterState writerState;

  /** Checks in the background whether topics were deleted or changed. */
  private @Nullable TopicWatch watch;

  private Map<String, Long> sizeLimitsAtLastRetry = Map.of();

  /**
   * The error with which the topic watch has requested a restart, for example because a topic was
   * deleted; null if there is none.
   */
  private volatile @Nullable MillraceException restartReason;

  /**
   * Whether the last call of {@link #fence} found that the state topic has lost the resume
   * position. The next call then does not throw for this loss, and may start without a position.
   */
  private boolean isLossReported;

  /** What the sink needs to write batches. {@link #fence} creates it. */
  private static final class WriterState {
    final TransactionWriter writer;
    final Term term;

    /**
     * A random id of the pipeline's data in Kafka, and the number of transactions so far. Each
     * checkpoint carries this mark, so that a later start can detect that Kafka has lost data.
     */
    DataMark mark;

    WriterState(TransactionWriter writer, Term term, DataMark mark) {
      this.writer = writer;
      this.term = term;
      this.mark = mark;
    }
  }

  /** Fails at once if the brokers' address is wrong. The clients then connect in the background. */
  public KafkaSink(KafkaSettings config, SinkContext context) {
    String pipeline = context.pipeline();
    Escalation escalation = context.escalation();
    this.config = config;
    this.sweepCheck = context.sweeps();
    this.identity = context.identity();
    this.timeouts = new WriteTimeouts(escalation);
    this.clients = new Clients(config, "millrace-" + pipeline);
    this.converter =
        new DeadLetteringConverter(RecordMaker.of(config, pipeline), config.misfits(), retries);
    this.deadLetters = new DeadLetters(config.deadLetterTopic());
    this.admin = clients.admin();
    this.readers = new TopicReaders(clients, admin);
    this.topics = new TopicAdmin(config, admin, escalation);
    // Their states are read while `readers` is in the middle of a topic.
    this.others = new OtherPipelines(config, clients, topics, new TopicReaders(clients, admin));
    this.warnings = new TopicWarnings(config);
    // One background thread writes the batches.
    this.writer = LogContext.singleThread("millrace-" + pipeline + "-kafka");
  }

  private boolean isMakingProgress() {
    return readers.takeProgress() || others.readers().takeProgress();
  }

  @Override
  public void refuseOtherPipeline(CheckpointStore store) {
    PipelineIdentity self = identity.orElseThrow();
    Checkpoint found = peekAtState().checkpoint().orElse(null);
    if (found == null || self.hasSettingsOf(found)) {
      return;
    }
    // The store is usually the state topic itself, so it cannot tell an edited pipeline from a
    // second one. Another database counts as a second pipeline.
    boolean isEdited =
        self.sharesDatabaseWith(found)
            && store
                .read()
                .filter(it -> !self.isOfUnstoppedNamesake(it))
                .flatMap(CheckpointStore.Stored::checkpoint)
                .filter(it -> PipelineIdentity.haveSameWriter(found, it))
                .isPresent();
    if (!isEdited) {
      throw self.refusal(
          found,
          "topic " + config.stateTopic(),
          "give this pipeline another name or another `sink.state_topic`");
    }
    self.warnIfOfOtherCollections(found);
  }

  /** Reads the state without creating its topic, and without waiting for open transactions. */
  private StateTopic.State peekAtState() {
    return clients.translatingErrors(
        "reading",
        () ->
            topics.exists(config.stateTopic())
                ? readers.with(new StateTopic(config.stateTopic())::readWithoutWait)
                : StateTopic.State.NONE);
  }

  /**
   * Takes over the pipeline: fences earlier leaders, checks the topics, and returns the checkpoint
   * to resume from.
   *
   * @param stored the checkpoint from the checkpoint store, which may differ from the checkpoint
   *     that was written with the last batch
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return clients.translatingErrors("taking over the pipeline in", () -> takeOver(term, stored));
  }

  private Optional<Checkpoint> takeOver(Term term, Optional<Checkpoint> stored)
      throws ExecutionException, InterruptedException {
    StateTopic state = new StateTopic(config.stateTopic());
    TopicFacts stateTopic = topics.ensureInternal(config.stateTopic());
    warnings.log(stateTopic.name(), TopicCatalog.Topic.of(stateTopic), stateTopic);
    // Check the term first: taking the transactional id would interrupt a newer leader.
    failIfFenced(term, readers.with(state::readWithoutWait));
    Producer<byte[], byte[]> next = openProducer();
    // Earlier producers are now fenced, and their transactions are committed or aborted.
    StateTopic.State found = readers.with(state::read);
    failIfFenced(term, found);
    Optional<Checkpoint> resumeCheckpoint = resumeCheckpoint(found, stored);
    if (topics.exists(config.deadLetterTopic())) {
      deadLetters.load(readers);
    }
    CopyState snapshots = resumeCheckpoint.map(Checkpoint::copy).orElse(CopyState.NONE);
    TopicRecovery.Result recovered =
        new TopicRecovery(config, topics, found.catalog(), snapshots)
            .run(deadLetters.collections(), warnings);
    // The state to store has the term of this process, and keeps the owner that was recorded.
    StateTopic.State stateToStore = found.in(term, found.holder()).with(recovered.catalog());
    DataMark mark = DataMark.of(found.checkpoint());
    if (!recovered.incomplete().isEmpty()) {
      // Topics of these collections have lost records. Schedule new snapshots in the checkpoint.
      mark = mark.next();
      stateToStore =
          stateToStore.at(
              resumeCheckpoint
                  .orElseThrow()
                  .in(term)
                  .with(snapshots.again(recovered.incomplete()))
                  .marked(mark.text()));
      resumeCheckpoint = stateToStore.checkpoint();
    }
    TransactionWriter transactions =
        new TransactionWriter(
            config,
            next,
            new OpenTopics(config, topics, warnings, recovered, found.isLost()),
            new LargeRecords(config, topics),
            readers,
            others,
            deadLetters,
            sweepCheck,
            stateToStore);
    if (found.isLost() || !stateToStore.equals(found)) {
      transactions.writeState();
    }
    writerState = new WriterState(transactions, term, mark);
    start(new TopicWatch(config, topics, warnings, transactions, stateTopic.id(), this::fail));
    LOG.info("{}: transactional id {}, term {}", config.where(), config.stateTopic(), term);
    String markText = mark.text();
    return resumeCheckpoint.map(checkpoint -> checkpoint.marked(markText));
  }

  private Optional<Checkpoint> resumeCheckpoint(
      StateTopic.State found, Optional<Checkpoint> stored) {
    boolean isNewLoss = found.isLost() && !isLossReported;
    isLossReported = found.isLost();
    // Choose between the state topic's checkpoint and that of the checkpoint store.
    Optional<Checkpoint> resumeCheckpoint =
        DataMark.holding(found.checkpoint(), stored, config.where());
    if (resumeCheckpoint.isEmpty() && isNewLoss) {
      throw new MillraceException(
          new Failure.PositionLost(
              "MR-SINK-RESET",
              "topic %s no longer contains the resume position, so changes may be missing: the topic was deleted, or its records were. It needs `cleanup.policy=compact`. Take a new snapshot, or accept missing changes with `millrace position set --now`"
                  .formatted(config.stateTopic())),
          null);
    }
    return resumeCheckpoint;
  }

  @Override
  public Set<Namespace> seize(Set<Namespace> collections, boolean keepsRows) {
    TransactionWriter transactions = Objects.requireNonNull(writerState).writer;
    return config.value() == ValueForm.DOCUMENT
        ? clients.translatingErrors(
            "taking over the topics in",
            () -> readers.with(it -> transactions.seize(collections, it)))
        : Set.of();
  }

  private synchronized void start(TopicWatch next) {
    if (!closed) {
      watch = next;
      next.start();
    }
  }

  /**
   * Returns the topic watch that {@link #fence} started, so that tests can run its checks without
   * waiting.
   */
  public synchronized TopicWatch watch() {
    return Objects.requireNonNull(watch);
  }

  /**
   * Fails all later batches, and cancels the one in flight: the producer may be waiting for a topic
   * that was deleted.
   */
  private void fail(MillraceException reason) {
    restartReason = reason;
    inFlight.ifPresent(it -> it.cancel(true));
  }

  private Producer<byte[], byte[]> openProducer() {
    stopWriting();
    if (closed) {
      throw closedError(null);
    }
    Producer<byte[], byte[]> opened = timeouts.initProducer(clients, config.stateTopic());
    producer = opened;
    return opened;
  }

  private void failIfFenced(Term ownTerm, StateTopic.State found) {
    if (found.term().compareTo(ownTerm) > 0) {
      throw Failure.fenced(
          "another instance has taken over the pipeline: topic %s has term %s, and this instance has term %s"
              .formatted(config.stateTopic(), found.term(), ownTerm),
          found.term());
    }
  }

  @Override
  public void rehearse(Term term, Optional<Checkpoint> stored, Iterator<? extends Change> changes) {
    peekAtState();
    changes.forEachRemaining(newParcel()::add);
  }

  @Override
  public SinkTraits traits() {
    // Earlier records stay valid after a rename only as change events in a topic for all
    // collections.
    boolean outlastsRename = config.value() == ValueForm.EVENT && config.topics().isSingleTopic();
    return SinkTraits.NONE.with(KEEPS_CHECKPOINT, SWEEPS).withIf(outlastsRename, MOVES_RENAMED);
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE
        .withListing(CollectionListing.of(this::collections))
        .withRejections(this)
        .withSuspending(this)
        .withProgressCheck(this::isMakingProgress)
        .withWarmUp(this)
        .withSeizing(this)
        .withExclusivity(this);
  }

  /**
   * Returns the collections whose topics may hold stale documents that the checkpoint does not know
   * of. That is possible only if the state was lost, so the collections are derived from the topic
   * names. Empty if the topics hold change events, because old events remain valid history.
   */
  private Set<Namespace> collections() {
    if (!isLossReported || config.value() != ValueForm.DOCUMENT) {
      return Set.of();
    }
    List<String> names =
        clients.translatingErrors("listing the topics of", topics::names).stream()
            .filter(topic -> !config.isInternal(topic))
            .toList();
    return config.topics().collectionsOf(names);
  }

  @Override
  public long deadLetters() {
    return deadLetters.count();
  }

  /** Returns the ids of the rejected documents (dead letters) to retry next. */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    try {
      return WrittenBeside.await(
          writer.submit(
              () -> clients.translatingErrors("reading dead letters from", this::nextRetries)),
          config.where(),
          this::closedError);
    } catch (RejectedExecutionException e) {
      throw closedError(e);
    }
  }

  private Map<Namespace, List<BsonValue>> nextRetries()
      throws ExecutionException, InterruptedException {
    if (topics.exists(config.deadLetterTopic())) {
      deadLetters.load(readers);
    }
    // A pass retries each dead letter once. Begin another pass only if a topic's size limit has
    // changed, because nothing else can make Kafka accept an unchanged document.
    Map<String, Long> limits = knownLimits(deadLetters.collections());
    if (!sizeLimitsAtLastRetry.entrySet().containsAll(limits.entrySet())) {
      retries.beginPass();
    }
    sizeLimitsAtLastRetry = limits;
    return retries.isPassComplete()
        ? Map.of()
        : retries.next(deadLetters::page, suspended().keySet());
  }

  /** Returns {@code max.message.bytes} by topic, if Millrace may read it. */
  private Map<String, Long> knownLimits(Set<Namespace> collections)
      throws ExecutionException, InterruptedException {
    TopicCatalog catalog = Objects.requireNonNull(writerState).writer.catalog();
    Set<String> names =
        collections.stream()
            .map(config.topics()::of)
            .filter(catalog.topics()::containsKey)
            .map(it -> catalog.topic(it).name())
            .collect(Collectors.toSet());
    Map<String, Long> limits = new TreeMap<>();
    for (TopicFacts topic : topics.existing(names)) {
      topic.settings().ifPresent(it -> limits.put(topic.name(), it.maxMessageBytes()));
    }
    return limits;
  }

  /**
   * Returns the change stream positions from which suspended collections can catch up without a
   * snapshot.
   */
  @Override
  public Map<Namespace, String> bookmarks() {
    WriterState ready = writerState;
    return ready == null ? Map.of() : Suspensions.bookmarksOf(ready.writer.catalog().suspended());
  }

  /**
   * The engine calls this before each batch.
   *
   * @param stored the last stored checkpoint
   * @param resumed the suspended collections whose changes are written again from this batch on
   */
  @Override
  public void continuesFrom(Checkpoint stored, Set<Namespace> resumed) {
    Objects.requireNonNull(writerState).writer.continuesFrom(stored, resumed);
  }

  /** Returns the reason for the suspension of each suspended collection. */
  @Override
  public Map<Namespace, Reason> suspended() {
    Map<Namespace, Reason> reasons = new TreeMap<>();
    WriterState ready = writerState;
    if (ready != null) {
      ready.writer.catalog().suspended().forEach((name, it) -> reasons.put(name, it.reason()));
    }
    return reasons;
  }

  /**
   * Whether the engine must send a batch, even an empty one. Only while it writes a batch can the
   * sink throw {@code restartReason}, or store a lost state again.
   */
  @Override
  public boolean needsParcel() {
    WriterState ready = writerState;
    return restartReason != null || (ready != null && ready.writer.isStateDue());
  }

  /** Returns an empty batch ({@code Parcel}), which the engine fills and sends. */
  @Override
  public Parcel newParcel() {
    return new KafkaBatch(converter, this::send);
  }

  private Delivery send(List<Outgoing> records, Checkpoint checkpoint) {
    WriterState ready = writerState;
    if (ready == null) {
      throw new IllegalStateException("the pipeline was not taken over before the first write");
    }
    try {
      Future<Checkpoint> done = writer.submit(() -> write(ready, records, checkpoint));
      inFlight = Optional.of(done);
      return () ->
          WrittenBeside.await(
              done, config.where(), e -> Objects.requireNonNullElse(restartReason, closedError(e)));
    } catch (RejectedExecutionException e) {
      throw closedError(e);
    }
  }

  private Checkpoint write(WriterState ready, List<Outgoing> records, Checkpoint checkpoint) {
    MillraceException reason = restartReason;
    if (reason != null) {
      throw reason;
    }
    return clients.translatingErrors(
        "writing to",
        () -> {
          DataMark next = ready.mark.next();
          Checkpoint marked = checkpoint.marked(next.toString());
          long begunNanos = System.nanoTime();
          try {
            ready.writer.write(records, marked);
          } catch (org.apache.kafka.common.KafkaException e) {
            timeouts.failed(e, Duration.ofNanos(System.nanoTime() - begunNanos));
            if (KafkaErrors.isFenced(e)) {
              failIfFenced(ready.term, readers.with(new StateTopic(config.stateTopic())::read));
            }
            throw e;
          }
          ready.mark = next;
          return marked;
        });
  }

  private MillraceException closedError(@Nullable RuntimeException e) {
    return Failure.transientFailure(
        "MR-KAFKA-CLOSED", "the connection to %s was closed".formatted(config.where()), e);
  }

  /** Cancels the batch in flight first, so that its caller returns even if Kafka hangs. */
  @Override
  public void close() {
    closed = true;
    deadLetters.flushLog();
    inFlight.ifPresent(it -> it.cancel(true));
    writer.shutdownNow().forEach(waiting -> ((Future<?>) waiting).cancel(false));
    readers.shutDown();
    others.readers().shutDown();
    clients.shutDown();
    stopWriting();
    admin.close(Duration.ZERO);
  }

  private synchronized void stopWriting() {
    if (watch != null) {
      watch.close();
    }
    if (producer != null) {
      clients.close(producer);
      producer = null;
    }
  }
}
