package dev.millrace.targets.nats.message;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * A message of a JetStream stream, classified to find the resume position. It is usually the last
 * message, but a search backwards classifies earlier ones too.
 */
public sealed interface LastMessage {
  BsonString NOTHING = new BsonString("");

  long sequence();

  /**
   * A message that ends a batch and carries the checkpoint.
   *
   * @param baseSequence the sequence of the message with the complete snapshot progress: this
   *     message or an earlier one
   * @param delta the parts of the checkpoint that have changed since message {@code baseSequence}.
   *     If present, {@code checkpoint} is incomplete until the delta is applied
   */
  record WithCheckpoint(
      long sequence, Checkpoint checkpoint, long baseSequence, Optional<CheckpointDelta> delta)
      implements LastMessage {
    public WithCheckpoint(long sequence, Checkpoint checkpoint) {
      this(sequence, checkpoint, sequence, Optional.empty());
    }

    public boolean isWhole() {
      return baseSequence == sequence;
    }

    public WithCheckpoint completedFrom(WithCheckpoint whole) {
      Checkpoint completed =
          delta
              .map(it -> it.applyTo(whole.checkpoint))
              .orElseGet(() -> checkpoint.with(whole.checkpoint.copy()));
      return new WithCheckpoint(sequence, completed, baseSequence, Optional.empty());
    }
  }

  /**
   * A Millrace message without a usable checkpoint: the server stored only part of the batch, the
   * checkpoint did not fit, or it depends on an earlier message that was deleted.
   *
   * @param eventPosition the message's position in the change stream; empty if its id is not a
   *     resume token. {@code LastMessageReader} replaces it with the last position from which the
   *     pipeline may resume, if there is one
   * @param term the term of the leader that wrote it
   * @param base the newest earlier message with a checkpoint; empty if not searched for or not
   *     found
   */
  record Partial(
      long sequence,
      Optional<EventPosition> eventPosition,
      Term term,
      Optional<WithCheckpoint> base)
      implements LastMessage {
    public Partial(long sequence, Position position, Term term) {
      this(sequence, Optional.of(new EventPosition(position, true)), term, Optional.empty());
    }
  }

  /**
   * A message of mongodb-nats-connector: its id is a resume token, but it lacks Millrace's headers.
   */
  record Connector(long sequence, Position position) implements LastMessage {}

  /**
   * A message that neither Millrace nor mongodb-nats-connector wrote.
   *
   * @param isByServer whether the NATS server itself wrote it, rather than another publisher
   */
  record Foreign(long sequence, boolean isByServer) implements LastMessage {
    public Foreign(long sequence) {
      this(sequence, false);
    }
  }

  /**
   * The position of an event in the change stream.
   *
   * @param isDocumentEvent whether the event changed a document, rather than a collection
   */
  record EventPosition(Position position, boolean isDocumentEvent) {}

  /** The term of the message's writer; {@link Term#NONE} if unknown. */
  default Term term() {
    return switch (this) {
      case WithCheckpoint it -> it.checkpoint().term();
      case Partial it -> it.term();
      case Connector it -> Term.NONE;
      case Foreign it -> Term.NONE;
    };
  }

  /**
   * Returns this message if it has a checkpoint. For a {@code Partial}, returns its {@code base};
   * otherwise empty.
   */
  default Optional<WithCheckpoint> state() {
    return switch (this) {
      case WithCheckpoint it -> Optional.of(it);
      case Partial it -> it.base();
      case Connector it -> Optional.empty();
      case Foreign it -> Optional.empty();
    };
  }

  /** Classifies the {@code message} field of a reply to {@code STREAM.MSG.GET}. */
  static LastMessage of(BsonDocument message) {
    return of(StoredMessage.of(message));
  }

  static LastMessage of(StoredMessage message) {
    long sequence = message.sequence();
    if (isByServer(message)) {
      return new Foreign(sequence, true);
    }
    Optional<String> json =
        message.has(MessageHeader.STATE_IN_BODY)
            ? Optional.of(message.body())
            : message.header(MessageHeader.STATE);
    Optional<CheckpointDelta> delta = json.flatMap(CheckpointDelta::inJson);
    Optional<Checkpoint> state =
        delta.map(CheckpointDelta::head).or(() -> json.map(Checkpoint::ofJson));
    // If the server left out part of the batch, the checkpoint covers messages that are missing.
    if (state.isPresent() && !message.endsBatchWithGap()) {
      return new WithCheckpoint(
          sequence, state.get(), message.number(MessageHeader.COPY_AT).orElse(sequence), delta);
    }
    String id = MessageIds.original(message.header(MessageHeader.ID).orElse(""));
    Optional<EventPosition> eventPosition =
        Position.looksLikeToken(id)
            ? Optional.of(EventHead.eventPosition(id, message.body()))
            : Optional.empty();
    Optional<Term> term = state.map(Checkpoint::term).or(() -> term(message));
    if (term.isPresent() || message.has(MessageHeader.BATCH_ID)) {
      return new Partial(sequence, eventPosition, term.orElse(Term.NONE), Optional.empty());
    }
    return eventPosition
        .<LastMessage>map(it -> new Connector(sequence, it.position()))
        .orElseGet(() -> new Foreign(sequence));
  }

  /**
   * Whether the server itself wrote the message: a marker for a subject whose last message expired
   * ({@code subject_delete_marker_ttl}), or a scheduled message. The latter may be a copy of a
   * Millrace message, with all headers.
   *
   * @param message the {@code message} field of a reply to {@code STREAM.MSG.GET}
   */
  static boolean isByServer(BsonDocument message) {
    return isByServer(StoredMessage.of(message));
  }

  private static boolean isByServer(StoredMessage message) {
    return message.has(MessageHeader.MARKER_REASON) || message.has(MessageHeader.SCHEDULER);
  }

  private static Optional<Term> term(StoredMessage message) {
    return message.number(MessageHeader.TERM).stream().mapToObj(Term::new).findAny();
  }
}
