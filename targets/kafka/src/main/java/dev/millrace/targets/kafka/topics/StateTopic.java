package dev.millrace.targets.kafka.topics;

import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.checkpoint.internal.DeltaBase;
import dev.millrace.checkpoint.internal.StoredHolder;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.targets.kafka.client.OffsetRange;
import dev.millrace.targets.kafka.client.TopicReader;
import dev.millrace.targets.kafka.records.RecordMaker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.json.JsonMode;
import org.bson.json.JsonParseException;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;

/**
 * The compacted topic that stores the pipeline's state. Each transaction ends with a state record,
 * so changes and resume position are committed together. The newest record applies. Compaction
 * keeps the last record of each of these keys:
 *
 * <ul>
 *   <li>{@code state}: the complete state.
 *   <li>{@code position}: only what has changed since a {@code state} record, whose offset is in
 *       the field {@code copyAt}. This saves space: with hundreds of collections, a {@code state}
 *       record has hundreds of kilobytes.
 *   <li>{@code saved}: a checkpoint that the leader wrote outside a transaction. It applies if it
 *       has the same term as the last transaction, and is newer than the checkpoint there.
 *   <li>{@code idle}: like {@code saved}, but without the snapshot progress. It is used if the
 *       checkpoint is large and only its position has advanced.
 *   <li>{@code released}: the leader of the term named in the record has stopped.
 * </ul>
 */
public final class StateTopic {
  private static final String FULL_STATE = "state";
  private static final String POSITION = "position";
  private static final String SAVED = "saved";
  private static final String IDLE = "idle";
  private static final String RELEASED = "released";

  /** If the last complete state had at most this size, the next one is written in full too. */
  private static final int SMALL_BYTES = 2_048;

  /** How long to wait for a transaction that was just committed to become visible. */
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(2);

  private static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  private final String topic;

  /** The last complete state and its offset; null if the next record must be complete. */
  private @Nullable FullState lastFullState;

  private record FullState(DeltaBase base, TopicCatalog catalog) {}

  public StateTopic(String topic) {
    this.topic = topic;
  }

  /**
   * The pipeline's state.
   *
   * @param term the newest term
   * @param checkpoint empty if the pipeline has never written one, or it is lost
   * @param holder what the term was taken for; empty if it is unknown, or the term was released
   * @param catalog the topics that the pipeline has written to
   * @param isLost whether the pipeline had a checkpoint that the topic no longer has
   */
  public record State(
      Term term,
      Optional<Checkpoint> checkpoint,
      Optional<Holder> holder,
      TopicCatalog catalog,
      boolean isLost) {
    public static final State NONE =
        new State(Term.NONE, Optional.empty(), Optional.empty(), TopicCatalog.EMPTY, false);

    public static State lost(Term term) {
      return new State(term, Optional.empty(), Optional.empty(), TopicCatalog.EMPTY, true);
    }

    public boolean hasTerm() {
      return !term.equals(Term.NONE);
    }

    /** Returns this state with another checkpoint. */
    public State at(Checkpoint next) {
      return new State(term, Optional.of(next), holder, catalog, false);
    }

    public State in(Term next, Optional<Holder> nextHolder) {
      return new State(next, checkpoint, nextHolder, catalog, isLost);
    }

    public State with(TopicCatalog next) {
      return new State(term, checkpoint, holder, next, isLost);
    }
  }

  /**
   * A state record to send. If it is a complete state, call {@link #fullStateCommitted} after the
   * commit.
   */
  public record PendingRecord(
      ProducerRecord<byte[], byte[]> record,
      boolean isFull,
      Optional<Checkpoint> checkpoint,
      TopicCatalog catalog) {}

  /**
   * Waits until all open transactions have ended, and then reads the state. An instance that is
   * about to write must use this method, because the other two can miss the newest checkpoint.
   */
  public State read(TopicReader reader) throws ExecutionException, InterruptedException {
    return read(reader, reader.all(topic));
  }

  /**
   * Reads the state, but waits only briefly for open transactions. A transaction that a crashed
   * instance left open can hide newer records.
   */
  public State readAfterShortWait(TopicReader reader)
      throws ExecutionException, InterruptedException {
    reader.await(reader.all(topic), VISIBILITY_TIMEOUT);
    return readWithoutWait(reader);
  }

  /** Reads the state without waiting for open transactions, so it may be slightly out of date. */
  public State readWithoutWait(TopicReader reader) throws ExecutionException, InterruptedException {
    return read(reader, reader.visible(topic));
  }

  private State read(TopicReader reader, List<OffsetRange> partitions) {
    Map<String, ConsumerRecord<byte[], byte[]>> last =
        reader.last(
            partitions.getFirst(), keys -> keys.contains(FULL_STATE) || keys.contains(POSITION));
    Optional<ConsumerRecord<byte[], byte[]>> newest =
        Stream.of(FULL_STATE, POSITION)
            .flatMap(key -> Stream.ofNullable(last.get(key)))
            .max(Comparator.comparingLong(ConsumerRecord::offset));
    if (newest.isEmpty()) {
      // There is neither a `state` nor a `position` record. Millrace writes a `state` record
      // before any other, so a record with another key proves that the state was lost. The state
      // also counts as lost if the topic no longer begins at offset 0. If neither is the case, the
      // pipeline has no state yet.
      return Stream.of(SAVED, IDLE, RELEASED)
          .flatMap(key -> Stream.ofNullable(last.get(key)))
          .map(record -> term(parse(record)))
          .max(Comparator.naturalOrder())
          .map(State::lost)
          .orElse(partitions.getFirst().from() > 0 ? State.lost(Term.NONE) : State.NONE);
    }
    BsonDocument state = parse(newest.get());
    Term term = term(state);
    boolean isFull = !state.containsKey("copyAt");
    BsonDocument full =
        isFull ? state : readFullState(state, partitions.getFirst(), reader).orElse(null);
    if (full == null) {
      return State.lost(term);
    }
    Optional<Checkpoint> checkpoint = isFull ? checkpoint(state) : mergedCheckpoint(state, full);
    Optional<Checkpoint> saved =
        Optional.ofNullable(last.get(SAVED))
            .map(this::parse)
            .filter(it -> term(it).equals(term))
            .flatMap(StateTopic::checkpoint)
            .filter(it -> checkpoint.isEmpty() || it.supersedes(checkpoint.get()));
    boolean isReleased =
        Optional.ofNullable(last.get(RELEASED))
            .map(this::parse)
            .filter(it -> term(it).equals(term))
            .isPresent();
    Optional<Checkpoint> latest =
        saved.or(() -> checkpoint).map(it -> withIdlePosition(it, last.get(IDLE)));
    return new State(
        term,
        latest,
        isReleased ? Optional.empty() : holder(state),
        state.containsKey("catalog") ? catalog(state).addedTo(catalog(full)) : catalog(full),
        latest.isEmpty() && state.containsKey("lost"));
  }

  /**
   * Reads the complete state that a {@code position} record refers to. Empty if it has expired, or
   * the topic was created again.
   */
  private Optional<BsonDocument> readFullState(
      BsonDocument position, OffsetRange all, TopicReader reader) {
    long at = position.getNumber("copyAt").longValue();
    return at < all.from() || at >= all.end()
        ? Optional.empty()
        : reader
            .at(topic, at)
            .filter(it -> Arrays.equals(it.key(), RecordMaker.utf8(FULL_STATE)))
            .map(this::parse);
  }

  /**
   * Returns the checkpoint that results from applying a {@code position} record to the complete
   * state. The record normally has a delta. If an older version of Millrace wrote it, it has a
   * checkpoint without snapshot progress, and that progress is taken from the complete state.
   */
  private static Optional<Checkpoint> mergedCheckpoint(BsonDocument position, BsonDocument full) {
    Optional<Checkpoint> base = checkpoint(full);
    return delta(position)
        .flatMap(it -> base.map(it::applyTo))
        .or(() ->
            checkpoint(position)
                .map(it -> it.with(base.map(Checkpoint::copy).orElse(CopyState.NONE))));
  }

  private Checkpoint withIdlePosition(
      Checkpoint checkpoint, @Nullable ConsumerRecord<byte[], byte[]> idle) {
    return Optional.ofNullable(idle)
        .map(this::parse)
        .flatMap(StateTopic::delta)
        .map(it -> it.applyTo(checkpoint))
        .filter(it -> onlyAdvancesPosition(it, checkpoint))
        .orElse(checkpoint);
  }

  private static boolean onlyAdvancesPosition(Checkpoint next, Checkpoint before) {
    return next.supersedes(before) && before.at(next.position()).equals(next);
  }

  private static Optional<CheckpointDelta> delta(BsonDocument state) {
    return CheckpointDelta.in(state.getDocument("checkpoint", new BsonDocument()));
  }

  private static TopicCatalog catalog(BsonDocument state) {
    return state.containsKey("catalog")
        ? TopicCatalog.of(state.getDocument("catalog"))
        : TopicCatalog.EMPTY;
  }

  private static Term term(BsonDocument state) {
    return new Term(state.getNumber("term").longValue());
  }

  private static Optional<Checkpoint> checkpoint(BsonDocument state) {
    return state.containsKey("checkpoint")
        ? Optional.of(Checkpoint.of(state.getDocument("checkpoint")))
        : Optional.empty();
  }

  private static Optional<Holder> holder(BsonDocument state) {
    return state.containsKey("instance")
        ? Optional.of(
            new StoredHolder(
                    state.getString("instance").getValue(), state.getString("address").getValue())
                .parse())
        : Optional.empty();
  }

  private BsonDocument parse(ConsumerRecord<byte[], byte[]> record) {
    try {
      BsonDocument state = BsonDocument.parse(new String(record.value(), StandardCharsets.UTF_8));
      // Throws if a newer version of Millrace wrote a format that this version cannot read.
      Format.demand("the state in topic " + topic, Format.of(state), Format.FIRST);
      return state;
    } catch (JsonParseException | BsonInvalidOperationException e) {
      throw unreadable("record %d is not JSON of Millrace".formatted(record.offset()), e);
    }
  }

  private MillraceException unreadable(String reason, @Nullable Throwable cause) {
    return Failure.fatal(
        "MR-STATE-UNREADABLE",
        "Millrace cannot read the resume position in topic %s: %s".formatted(topic, reason),
        cause);
  }

  /** Creates the state record that ends a transaction. */
  public PendingRecord next(State state) {
    BsonDocument value = documentWithTerm(state.term());
    state
        .holder()
        .map(StoredHolder::of)
        .ifPresent(owner ->
            value
                .append("instance", new BsonString(owner.instance()))
                .append("address", new BsonString(owner.address())));
    Optional<BsonDocument> changes =
        Optional.ofNullable(lastFullState).flatMap(it -> changesSince(it, state));
    if (changes.isPresent()) {
      value.putAll(changes.get());
      return new PendingRecord(record(POSITION, value), false, state.checkpoint(), state.catalog());
    }
    state.checkpoint().ifPresent(it -> value.append("checkpoint", it.toDocument()));
    if (!state.catalog().equals(TopicCatalog.EMPTY)) {
      value.append("catalog", state.catalog().toDocument());
    }
    if (state.isLost()) {
      value.append("lost", BsonBoolean.TRUE);
    }
    return new PendingRecord(record(FULL_STATE, value), true, state.checkpoint(), state.catalog());
  }

  /** Returns the fields of a {@code position} record; empty if a complete state is needed. */
  private static Optional<BsonDocument> changesSince(FullState full, State state) {
    BsonDocument fields = new BsonDocument();
    if (!full.catalog().equals(state.catalog())) {
      fields.append("catalog", state.catalog().since(full.catalog()).toDocument());
    }
    int catalogBytes = fields.isEmpty() ? 0 : fields.toJson(LOSSLESS).length();
    return state
        .checkpoint()
        .flatMap(it -> full.base().deltaTo(it, catalogBytes))
        .map(it ->
            fields
                .append("checkpoint", it.toDocument())
                .append("copyAt", new BsonInt64(full.base().offset())));
  }

  /**
   * Remembers that a complete state was committed at this offset, so that later {@code position}
   * records can refer to it. If that state is small or has no checkpoint, the next record is
   * complete again.
   */
  public void fullStateCommitted(PendingRecord next, long offset) {
    int bytes = next.record().value().length;
    lastFullState =
        next.checkpoint()
            .filter(it -> bytes > SMALL_BYTES)
            .map(it -> new FullState(new DeltaBase(it, offset, bytes), next.catalog()))
            .orElse(null);
  }

  /** Makes the next record contain the complete state. */
  public void forgetFullState() {
    lastFullState = null;
  }

  /**
   * Creates the record that saves a later resume position outside a transaction.
   *
   * @param before the checkpoint that the topic has so far
   */
  public ProducerRecord<byte[], byte[]> saved(Checkpoint checkpoint, Optional<Checkpoint> before) {
    BsonDocument value = documentWithTerm(checkpoint.term());
    return before
        .filter(it -> CheckpointDelta.isLarge(it) && onlyAdvancesPosition(checkpoint, it))
        .map(it ->
            record(
                IDLE,
                value.append("checkpoint", CheckpointDelta.between(it, checkpoint).toDocument())))
        .orElseGet(() -> record(SAVED, value.append("checkpoint", checkpoint.toDocument())));
  }

  /** Creates the record that reports that the leader of this term has stopped. */
  public ProducerRecord<byte[], byte[]> released(Term term) {
    return record(RELEASED, documentWithTerm(term));
  }

  private static BsonDocument documentWithTerm(Term term) {
    return new BsonDocument("term", new BsonInt64(term.number()));
  }

  private ProducerRecord<byte[], byte[]> record(String key, BsonDocument value) {
    return new ProducerRecord<>(
        topic, 0, RecordMaker.utf8(key), RecordMaker.utf8(value.toJson(LOSSLESS)));
  }
}
