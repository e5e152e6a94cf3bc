package dev.millrace.targets.nats;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.Exclusivity;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.WarmUp;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.nats.connection.NatsSession;
import dev.millrace.targets.nats.deadletters.DeadLetterMessages;
import dev.millrace.targets.nats.deadletters.DeadLetterSubjects;
import dev.millrace.targets.nats.message.LastMessage;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.publish.AccountStorage;
import dev.millrace.targets.nats.publish.AtomicPublisher;
import dev.millrace.targets.nats.publish.ChainPublisher;
import dev.millrace.targets.nats.publish.CheckpointWriter;
import dev.millrace.targets.nats.publish.FastIngestPublisher;
import dev.millrace.targets.nats.publish.IdleWatch;
import dev.millrace.targets.nats.publish.JetStreamBatch;
import dev.millrace.targets.nats.publish.MessageMaker;
import dev.millrace.targets.nats.publish.PartialBatches;
import dev.millrace.targets.nats.publish.Publisher;
import dev.millrace.targets.nats.publish.StoredSnapshotProgress;
import dev.millrace.targets.nats.publish.WritePosition;
import dev.millrace.targets.nats.stream.OwnMessages;
import dev.millrace.targets.nats.stream.ResumeDecision;
import dev.millrace.targets.nats.stream.RunningPipelines;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamMark;
import dev.millrace.targets.nats.stream.StreamSetup;
import dev.millrace.targets.nats.stream.StreamTail;
import dev.millrace.targets.nats.stream.StreamView;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes each change as one message of a JetStream stream. The last message of a batch carries
 * the checkpoint. Every write names the sequence number at which it expects the stream to end, so
 * the server rejects it if another writer has published in between.
 *
 * <p>With nats-server 2.12.1 or newer, each batch is atomic, so messages and checkpoint are stored
 * together or not at all: exactly once, in order. To catch up faster on a backlog of changes, the
 * sink may send non-atomic batches ({@link FastIngestPublisher}). On older servers the messages are
 * <em>chained</em>: the server accepts each message only if its predecessor is the last in the
 * stream. If a non-atomic batch is interrupted, the pipeline resumes after the last stored message.
 * Any server can store part of a batch if its storage runs out ({@link PartialBatches}).
 *
 * <p>The sink never reconnects. It fails if the outcome of a write is unknown, and the next start
 * reads the position from the stream.
 */
public final class JetStreamSink implements Sink, Exclusivity, Rejections, WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(JetStreamSink.class);

  private final NatsTarget config;
  private final String pipeline;
  private final NatsSession session;
  private final StreamAdmin admin;
  private final RunningPipelines running;
  private final Subjects subjects;
  private final DeadLetterSubjects deadLetters;
  private final RetriedDocuments retries = new RetriedDocuments();
  private final AtomicLong bytesAtLastCheck = new AtomicLong();
  private final LongSupplier nanoClock;
  private final Optional<PipelineIdentity> identity;
  private @Nullable Writers writers;

  /**
   * The components that write batches. They are created after the stream's last sequence has been
   * read.
   */
  private record Writers(
      StreamView stream,
      IdleWatch watch,
      WritePosition writePosition,
      CheckpointWriter checkpoints,
      Publisher publisher,
      MessageMaker maker,
      PartialBatches partial) {}

  JetStreamSink(NatsTarget config, SinkContext context, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.config = config;
    this.pipeline = context.pipeline();
    this.identity = context.identity();
    this.session = config.connect("millrace " + pipeline, context.escalation());
    this.admin = new StreamAdmin(session, config.neededSubjects());
    this.running = new RunningPipelines(session);
    this.subjects = new Subjects(config.stream(), config.databaseInSubject());
    this.deadLetters = new DeadLetterSubjects(new DeadLetterMessages(admin, subjects));
  }

  /**
   * Connects. Later, {@link #fence} reads the stream, and creates it if it is missing.
   *
   * @param pipeline its name, which the server's list of connections shows
   * @throws MillraceException {@code Transient} when no server answers, {@code Fatal} when none
   *     accepts the login
   */
  public static JetStreamSink open(NatsTarget config, String pipeline) {
    return new JetStreamSink(config, SinkContext.of(pipeline), System::nanoTime);
  }

  /**
   * Opens the store of the stream's dead letters, without creating the stream.
   *
   * @throws MillraceException as {@link #open}
   */
  public static DeadLetterStore letters(NatsTarget config, String pipeline) {
    return new JetStreamDeadLetterStore(config, pipeline);
  }

  /**
   * Whether any byte has arrived since the last call. That is enough to count as progress, because
   * a reply that never comes is detected by its own timeout.
   */
  private boolean isMakingProgress() {
    long bytes = session.bytesReceived();
    return bytesAtLastCheck.getAndSet(bytes) != bytes;
  }

  @Override
  public void refuseOtherPipeline(CheckpointStore store) {
    PipelineIdentity self = identity.orElseThrow();
    Optional<CheckpointStore.Stored> state = store.read();
    Optional<Checkpoint> stored = state.flatMap(CheckpointStore.Stored::checkpoint);
    if (state.filter(self::isOfUnstoppedNamesake).isPresent()
        && StreamMark.of(stored.orElseThrow().mark()).filter(running::isNoneRunning).isEmpty()) {
      throw self.refusal(
          stored.orElseThrow(),
          "the checkpoint store",
          "give this pipeline another name and stream, or another NATS_STREAM_NAME");
    }
    OwnMessages messages = new OwnMessages(admin, running, stored, identity);
    if (state.isPresent()) {
      messages.ruleOutSuccession();
    }
    admin.find().ifPresent(messages::find);
    stored.ifPresent(self::warnIfOfOtherCollections);
  }

  /**
   * Takes over the pipeline: reads the end of the stream, and returns the checkpoint to resume
   * from. Throws if a leader with a higher term has written to the stream.
   *
   * @param term the new leader's term
   * @param stored the checkpoint from the checkpoint store, which may differ from the checkpoint
   *     that was written with the last batch
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    OwnMessages.Found found =
        new OwnMessages(admin, running, stored, identity).find(setup().prepare(config.replicas()));
    StreamView stream = found.stream();
    JetStreamCheck.warnings(config, stream)
        .forEach(it -> Warning.from(it).log(JetStreamSink.class));
    StreamTail tail = found.tail();
    Optional<Checkpoint> start = prepareWriters(stream, tail.last(), term, stored);

    if (allowsFastIngest(stream)
        && tail.last().orElse(null) instanceof LastMessage.Partial partial) {
      // An earlier leader may have left a non-atomic batch open. Make the server end that batch.
      FastIngestPublisher.abort(session, subjects, partial.term());
    }
    // load() also deletes the dead letters that are resolved. Only the leader may delete them, so
    // this call comes after prepareWriters, which fails if a newer leader has written to the
    // stream.
    deadLetters.load();
    Writers ready = writers();
    LOG.info(
        "stream {} at {} (nats-server {}): {}, last message {}",
        stream.mark().stream(),
        session.where(),
        session.version(),
        ready.publisher() instanceof ChainPublisher ? "chained messages" : "atomic batches",
        ready.writePosition().sequence());
    return start.map(it -> ready.partial().load(tail, it));
  }

  @Override
  public void rehearse(Term term, Optional<Checkpoint> stored, Iterator<? extends Change> changes) {
    Optional<StreamView> stream = admin.find();
    if (stream.isPresent()) {
      OwnMessages.Found found =
          new OwnMessages(admin, running, stored, identity).find(stream.get());
      prepareWriters(found.stream(), found.tail().last(), term, stored);
      changes.forEachRemaining(newParcel()::add);
    }
  }

  /** Sets {@code writers}, and returns the checkpoint to resume from. */
  private Optional<Checkpoint> prepareWriters(
      StreamView stream, Optional<LastMessage> tail, Term term, Optional<Checkpoint> stored) {
    // The mark has the stream's identity and its last sequence. The first batch expects that
    // sequence, so the batch fails if another writer publishes first.
    StreamMark mark = stream.mark();
    Optional<Checkpoint> start =
        new ResumeDecision(mark, stored, stream.isWrittenByServer()).decide(term, tail);
    CopyState snapshots =
        tail.flatMap(LastMessage::state).map(it -> it.checkpoint().copy()).orElse(CopyState.NONE);
    writers =
        writers(
            new WritePosition(
                mark, term, maxMessageBytes(stream), StoredSnapshotProgress.found(snapshots)),
            stream);
    return start;
  }

  private Writers writers(WritePosition writePosition, StreamView stream) {
    MessageIds ids = new MessageIds();
    CheckpointWriter checkpoints =
        new CheckpointWriter(writePosition, subjects, ids, session.where(), stream.deltaLimits());
    Publisher publisher = publisher(stream, writePosition, checkpoints, ids);
    PartialBatches partial = new PartialBatches(admin, subjects, writePosition);
    MessageMaker maker =
        new MessageMaker(
            writePosition,
            subjects,
            ids,
            partial,
            config.json(),
            publisher.needsRowIds(),
            config.misfits() == MisfitPolicy.DEAD_LETTER,
            session.replySubjectLength());
    return new Writers(
        stream,
        new IdleWatch(session, writePosition, nanoClock),
        writePosition,
        checkpoints,
        publisher,
        maker,
        partial);
  }

  private Publisher publisher(
      StreamView stream,
      WritePosition writePosition,
      CheckpointWriter checkpoints,
      MessageIds ids) {
    ChainPublisher chain = new ChainPublisher(session, admin, writePosition, checkpoints);
    if (!session.isAtLeast(StreamAdmin.ATOMIC_SINCE) || !stream.isAtomic()) {
      return chain;
    }
    AccountStorage storage = AccountStorage.of(admin, stream);
    AtomicPublisher atomic =
        new AtomicPublisher(session, writePosition, chain, stream, storage, ids);
    // Fast ingest is JetStream's non-atomic way to publish a batch. It pays off if the server
    // would write an atomic batch to disk twice: once to stage it, and once to store it.
    boolean isFastIngestFaster =
        allowsFastIngest(stream) && stream.stagesBatchesOnDisk() && !stream.isWrittenByServer();
    return isFastIngestFaster && stream.keepsRecentMessages()
        ? new FastIngestPublisher(session, subjects, writePosition, checkpoints, atomic, storage)
        : atomic;
  }

  /** Fast ingest opens and aborts its batches on the subject of checkpoints. */
  private boolean allowsFastIngest(StreamView stream) {
    return stream.allowsFastIngest() && stream.captures(subjects.state());
  }

  private StreamSetup setup() {
    return new StreamSetup(session, admin, config.neededSubjects());
  }

  private long maxMessageBytes(StreamView stream) {
    return Math.min(session.maxPayload(), stream.maxMessageBytes());
  }

  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE.with(KEEPS_CHECKPOINT, MOVES_RENAMED);
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE
        .withRejections(this)
        .withProgressCheck(this::isMakingProgress)
        .withWarmUp(this)
        .withExclusivity(this);
  }

  @Override
  public long deadLetters() {
    return deadLetters.count();
  }

  /** Returns the ids of the rejected documents (dead letters) to retry next. */
  @Override
  public Map<Namespace, List<BsonValue>> rejected() {
    if (config.misfits() == MisfitPolicy.STOP) {
      // With this policy, a document that no message can hold stops the pipeline, so retry no dead
      // letters: their documents might be rejected again.
      return Map.of();
    }
    if (retries.isPassComplete()) {
      // Each dead letter has been retried once since the start, so retry no more. Another retry
      // could succeed only with a higher message size limit, which is read only at startup.
      return Map.of();
    }
    // Read over a separate connection. A request on the sink's connection would consume the
    // acknowledgements of a batch in flight.
    try (JetStreamDeadLetterStore store = new JetStreamDeadLetterStore(config, pipeline)) {
      return retries.next(store::page, Set.of());
    } catch (MillraceException e) {
      CodedLog.warn(
          LOG,
          e.failure(),
          "cannot read the dead letters, so Millrace retries them later: {}",
          e.getMessage());
      return Map.of();
    }
  }

  /** Returns an empty batch ({@code Parcel}), which the engine fills and sends. */
  @Override
  public Parcel newParcel() {
    Writers ready = writers();
    return new JetStreamBatch(
        ready.publisher(),
        ready.checkpoints(),
        ready.writePosition(),
        ready.maker(),
        subjects,
        deadLetters.new BatchChanges(),
        retries,
        ready.partial(),
        this::beforeSend);
  }

  /**
   * Asks for an empty batch after the start, because only a batch tells the sink the checkpoint to
   * mark and announce. A later one reports what the {@link IdleWatch} has found.
   */
  @Override
  public boolean needsParcel() {
    IdleWatch watch = writers().watch();
    watch.poll();
    return !running.hasAnnounced() || watch.error().isPresent();
  }

  private void beforeSend(List<OutgoingMessage> messages, Checkpoint checkpoint) {
    Optional<MillraceException> error = writers().watch().error();
    if (error.isPresent()) {
      throw error.get();
    }
    // The start has checked the subjects of the configured collections. A rename or an operator can
    // add others.
    StreamView stream = writers().stream();
    if (!stream.captures(admin.address().allSubjects())) {
      for (OutgoingMessage message : messages) {
        if (!stream.captures(message.subject())) {
          throw setup().subjectsError(stream, List.of(message.subject()), "");
        }
      }
    }
    running.announce(stream.mark(), checkpoint);
  }

  private Writers writers() {
    Writers ready = writers;
    if (ready == null) {
      throw new IllegalStateException("the pipeline was not taken over before the first write");
    }
    return ready;
  }

  @Override
  public void close() {
    session.close();
    deadLetters.flushLog();
  }
}
