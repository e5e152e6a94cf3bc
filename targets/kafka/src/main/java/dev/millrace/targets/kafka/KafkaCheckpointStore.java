package dev.millrace.targets.kafka;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.table.DataMark;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.KafkaErrors;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.topics.StateTopic;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Stores the pipeline's checkpoint in the state topic, so that nothing is written to the source.
 * The sink's transactions already contain the checkpoint, so {@link #save} usually has nothing to
 * write. Otherwise it writes outside a transaction, because taking the transactional id would fence
 * the running sink.
 */
final class KafkaCheckpointStore implements CheckpointStore {
  private final KafkaTarget config;
  private final Clients clients;
  private final Admin admin;
  private final TopicAdmin topics;
  private final TopicReaders readers;
  private final StateTopic state;
  private volatile boolean closed;

  /**
   * Whether {@link #begin} or {@link #resume} has succeeded, which means that this process runs the
   * pipeline.
   */
  private volatile boolean hasTerm;

  /**
   * The {@link DataMark} of the last saved checkpoint, which identifies a transaction of the sink;
   * null until the first save after a start.
   */
  private volatile @Nullable String lastSavedMark;

  KafkaCheckpointStore(KafkaTarget config, String pipeline) {
    this.config = config;
    this.clients = new Clients(config, "millrace-%s-position".formatted(pipeline));
    this.admin = clients.admin();
    this.topics = new TopicAdmin(config, admin);
    this.readers = new TopicReaders(clients, admin);
    this.state = new StateTopic(config.stateTopic());
  }

  private <T> T translatingErrors(String action, Callable<T> call) {
    if (closed) {
      throw Failure.transientFailure(
          "MR-KAFKA-CLOSED", "the connection to %s was closed".formatted(config.where()), null);
    }
    try {
      return clients.translatingErrors(action, call);
    } catch (MillraceException e) {
      if (!KafkaErrors.isTooLarge(e)) {
        throw e;
      }
      throw KafkaErrors.refusal(config, "a record with the whole state of the pipeline", e)
          .stop(
              "MR-KAFKA-STATE-TOO-LARGE",
              "Raise `max.message.bytes` of topic %s, or give the pipeline fewer collections"
                  .formatted(config.stateTopic()),
              e);
    }
  }

  /**
   * Increments the term in the state topic. If two instances begin at once, the one that takes the
   * transactional id last fences the other.
   */
  @Override
  public Begun begin(Holder holder) {
    return begin(holder, any -> {});
  }

  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(holder, stored -> StoredStops.requireTerm(seen, stored));
  }

  private Begun begin(Holder holder, Consumer<Term> checkTerm) {
    lastSavedMark = null;
    return translatingErrors(
        "taking over the pipeline in",
        () -> {
          topics.ensure(config.stateTopic());
          // Check for a recreated state topic before taking the transactional id. The check needs
          // the broker's record of the id's last transaction, which taking the id erases.
          boolean isReplaced = isReplaced();
          StateTopic.State begun =
              replaceState(found -> {
                checkTerm.accept(found.term());
                StoredStops.refuseStart(found.holder(), holder);
                StateTopic.State before =
                    isReplaced && found.equals(StateTopic.State.NONE)
                        ? StateTopic.State.lost(Term.NONE)
                        : found;
                return before.in(before.term().next(), Optional.of(holder));
              });
          hasTerm = true;
          return new Begun(begun.term(), begun.checkpoint());
        });
  }

  /**
   * Updates the state. Takes the transactional id first, so that no other transaction can commit
   * between the read and the write.
   */
  private StateTopic.State replaceState(UnaryOperator<StateTopic.State> change)
      throws ExecutionException, InterruptedException {
    Producer<byte[], byte[]> producer = clients.producer(config.stateTopic());
    try {
      producer.initTransactions();
      StateTopic.State next = change.apply(readers.with(state::read));
      producer.beginTransaction();
      producer.send(state.next(next).record());
      producer.commitTransaction();
      return next;
    } catch (KafkaException e) {
      // Repeat it here: a new start would take the empty topic for one that was created again.
      if (!clients.fallsBackAfter(e)) {
        throw e;
      }
    } finally {
      clients.close(producer);
    }
    return replaceState(change);
  }

  /**
   * Whether the state topic was deleted and created again: it has never had a record, although the
   * broker remembers a transaction of this pipeline.
   */
  private boolean isReplaced() throws ExecutionException, InterruptedException {
    TopicPartition first = new TopicPartition(config.stateTopic(), 0);
    return lastTransaction().filter(it -> it != TransactionState.EMPTY).isPresent()
        && admin
                .listOffsets(Map.of(first, OffsetSpec.latest()))
                .partitionResult(first)
                .get()
                .offset()
            == 0;
  }

  /**
   * Returns the state of the pipeline's last transaction; empty if it is unknown. Brokers keep it
   * for {@code transactional.id.expiration.ms}, and report it since Kafka 3.0.
   */
  private Optional<TransactionState> lastTransaction()
      throws ExecutionException, InterruptedException {
    String id = config.stateTopic();
    try {
      return Optional.of(admin.describeTransactions(List.of(id)).description(id).get().state());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TransactionalIdNotFoundException) {
        return Optional.empty();
      }
      if (e.getCause() instanceof UnsupportedVersionException
          || e.getCause() instanceof AuthorizationException
          || KafkaErrors.isAgainstRules(e.getCause())) {
        KafkaErrors.refusal(config, "DescribeTransactions", e)
            .doWithout("a start does not notice a deleted state topic");
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    lastSavedMark = null;
    StateTopic.State found =
        translatingErrors("reading the resume position from", () -> readOrRestore(term));
    requireTerm(term, found);
    hasTerm = true;
    return new Begun(term, found.checkpoint());
  }

  /**
   * Reads the state. If the topic has lost it, including its term, writes a state with only this
   * term and a flag for the loss, which the sink reports when it starts.
   */
  private StateTopic.State readOrRestore(Term ownTerm)
      throws ExecutionException, InterruptedException {
    StateTopic.State found = readState();
    if (found.hasTerm() || (!found.isLost() && lastTransaction().isEmpty())) {
      return found;
    }
    topics.ensure(config.stateTopic());
    return replaceState(now -> now.hasTerm() ? now : StateTopic.State.lost(ownTerm));
  }

  private StateTopic.State readStateOfTerm(Term ownTerm) {
    StateTopic.State found = translatingErrors("reading the resume position from", this::readState);
    requireTerm(ownTerm, found);
    return found;
  }

  private void requireTerm(Term ownTerm, StateTopic.State found) {
    if (!found.hasTerm()) {
      throw noState();
    }
    if (!found.term().equals(ownTerm)) {
      throw Failure.fenced(
          "another instance has taken over the pipeline: topic %s has term %s, and this instance has term %s"
              .formatted(config.stateTopic(), found.term(), ownTerm),
          found.term());
    }
  }

  /**
   * Returns the error for a state topic that has lost its records. If this process runs the
   * pipeline, the error is transient, because the sink writes the state again. Otherwise the
   * process must stop: another one may be the leader.
   */
  private MillraceException noState() {
    String problem =
        "topic %s no longer contains the resume position".formatted(config.stateTopic());
    return new MillraceException(
        hasTerm
            ? new Failure.Transient("MR-KAFKA-TOPIC-CHANGED", problem)
            : new Failure.Fenced("MR-SINK-RESET", problem + ". Run `millrace restart`", Term.NONE),
        null);
  }

  private StateTopic.State readState() throws ExecutionException, InterruptedException {
    return topics.exists(config.stateTopic())
        ? readers.with(state::readAfterShortWait)
        : StateTopic.State.NONE;
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    if (!isWrittenBySink(checkpoint)) {
      Optional<Checkpoint> stored = readStateOfTerm(checkpoint.term()).checkpoint();
      Continuity.require(stored, checkpoint.mark(), config.where());
      if (stored.isEmpty() || checkpoint.supersedes(stored.get())) {
        write("saving the resume position to", state.saved(checkpoint, stored));
      }
    }
    lastSavedMark = checkpoint.mark();
    return Optional.empty();
  }

  /**
   * Whether a transaction of the sink has already stored this checkpoint. This runs several times a
   * second, so it infers the answer without asking Kafka. Two conditions must hold. The
   * checkpoint's {@link DataMark}, which counts the sink's transactions, has changed since the last
   * save, so the sink has committed. And the resume position names a change event, not a later time
   * that an idle stream has reached, so the position has not advanced since that commit.
   */
  private boolean isWrittenBySink(Checkpoint checkpoint) {
    return !closed
        && lastSavedMark != null
        && !checkpoint.mark().equals(lastSavedMark)
        && !checkpoint.position().isHighWater()
        && DataMark.of(Optional.of(checkpoint)).text().equals(checkpoint.mark());
  }

  void write(String action, ProducerRecord<byte[], byte[]> record) {
    translatingErrors(
        action,
        () -> {
          clients.write(List.of(record));
          return true;
        });
  }

  @Override
  public Optional<Stored> read() {
    StateTopic.State found = translatingErrors("reading the resume position from", this::readState);
    return found.term().equals(Term.NONE)
        ? Optional.empty()
        : Optional.of(new Stored(found.term(), found.checkpoint(), found.holder()));
  }

  @Override
  public void release(Term term) {
    write("recording the stop in", state.released(term));
  }

  /** Reads the state, which lists the pipeline's topics too. Creates nothing. */
  StateTopic.State state() {
    return translatingErrors("reading the resume position from", this::readState);
  }

  /** The value of the state topic's last record with this key. */
  Optional<byte[]> lastValue(String key) {
    return translatingErrors(
        "reading the state of the pipeline from",
        () -> {
          if (!topics.exists(config.stateTopic())) {
            return Optional.empty();
          }
          return readers.with(reader ->
              Optional.ofNullable(
                      reader
                          .last(
                              reader.visible(config.stateTopic()).getFirst(),
                              keys -> keys.contains(key))
                          .get(key))
                  .map(ConsumerRecord::value));
        });
  }

  Set<String> topicNames() {
    return translatingErrors("listing the topics of", topics::names);
  }

  /**
   * Fences all earlier producers, and changes the state in this term.
   *
   * @throws MillraceException {@code Fenced} if a newer term exists
   */
  void replaceState(Term term, UnaryOperator<StateTopic.State> change) {
    translatingErrors(
        "changing the state of the pipeline in",
        () ->
            replaceState(found -> {
              if (found.term().compareTo(term) > 0) {
                requireTerm(term, found);
              }
              return change.apply(found.in(term, found.holder()));
            }));
  }

  @Override
  public void close() {
    closed = true;
    readers.shutDown();
    clients.shutDown();
    admin.close(Duration.ZERO);
  }
}
