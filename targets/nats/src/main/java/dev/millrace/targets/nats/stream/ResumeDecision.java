package dev.millrace.targets.nats.stream;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.targets.nats.message.LastMessage;
import java.util.Optional;

/**
 * Chooses the position in MongoDB's change stream from which the pipeline resumes. There are two
 * candidates: the position in the last message of the JetStream stream, and the <em>stored</em>
 * checkpoint, which comes from the separate checkpoint store.
 *
 * <p>A position in a message proves that the changes up to it were published. The stored checkpoint
 * is later only if an operator set it, the source advanced with nothing to deliver, or the stream
 * lost messages.
 */
public final class ResumeDecision {
  private final StreamMark current;
  private final Optional<Checkpoint> stored;
  private final boolean isWrittenByServer;

  /** The mark that the stream had when the stored checkpoint was created. */
  private final Optional<StreamMark> storedMark;

  /**
   * @param current the stream's identity and current last sequence
   * @param stored the checkpoint from the checkpoint store
   * @param isWrittenByServer whether the server writes its own messages to the stream, so that a
   *     last message without a position is normal
   */
  public ResumeDecision(
      StreamMark current, Optional<Checkpoint> stored, boolean isWrittenByServer) {
    this.current = current;
    this.isWrittenByServer = isWrittenByServer;
    this.stored = stored;
    this.storedMark = stored.flatMap(checkpoint -> StreamMark.of(checkpoint.mark()));
  }

  /**
   * Returns the checkpoint to resume from, if there is one.
   *
   * @param tail the newest existing message; later ones may have been deleted
   * @throws MillraceException {@code Fenced} if a newer leader has written. {@code PositionLost} in
   *     two cases: the stream was replaced and has no newer checkpoint than the stored one; or the
   *     stream has lost messages and has no usable position left
   */
  public Optional<Checkpoint> decide(Term ownTerm, Optional<LastMessage> tail) {
    if (tail.isPresent() && tail.get().term().compareTo(ownTerm) > 0) {
      throw Failure.fenced(
          "another instance has taken over the pipeline: the newest message of stream %s has term %s, and this instance has term %s"
              .formatted(current.stream(), tail.get().term(), ownTerm),
          tail.get().term());
    }
    return choose(tail).map(checkpoint -> checkpoint.marked(current.toText()));
  }

  private Optional<Checkpoint> choose(Optional<LastMessage> tail) {
    return tail.isEmpty()
        ? fromStore()
        : switch (tail.get()) {
          case LastMessage.WithCheckpoint it -> fromLastCheckpoint(it.sequence(), it.checkpoint());
          case LastMessage.Partial it -> fromPartialBatch(it);
          case LastMessage.Connector it -> fromConnectorMessage(it);
          case LastMessage.Foreign it -> fromStore();
        };
  }

  /**
   * Chooses the checkpoint if the stream ends with a partial batch: one that the server stored only
   * in part, and that therefore has no usable checkpoint.
   *
   * <p>The pipeline resumes after {@code partial.eventPosition()}, so that the events up to that
   * position are not published twice. The snapshot progress comes from {@code partial.base()}, the
   * last message with a checkpoint before the batch, or from the stored checkpoint if that is
   * newer. A snapshot therefore reads some documents again, which is harmless.
   *
   * <p>If the stream has no checkpoint before the batch, a pipeline that takes snapshots resumes
   * from the stored checkpoint instead.
   */
  private Optional<Checkpoint> fromPartialBatch(LastMessage.Partial partial) {
    if (partial.base().isPresent()) {
      return fromLastCheckpoint(
          partial.sequence(), advancePast(newerCheckpoint(partial.base().get(), partial), partial));
    }
    boolean takesSnapshots = stored.isPresent() && stored.get().copy().active();
    return takesSnapshots || partial.eventPosition().isEmpty()
        ? fromStore()
        : fromLastCheckpoint(
            partial.sequence(),
            checkpointAt(partial.eventPosition().get().position(), partial.term()));
  }

  /**
   * Returns the checkpoint in {@code message} or the stored checkpoint, whichever is newer. Ignores
   * a stored checkpoint that was saved after the partial batch. An operator may have set it to an
   * earlier position on purpose, and the caller would advance that position again.
   */
  private Checkpoint newerCheckpoint(
      LastMessage.WithCheckpoint message, LastMessage.Partial partial) {
    boolean isStoredLater =
        storedMark.isPresent()
            && !isOtherStream()
            && !hasLostMessages()
            && storedMark.get().sequence() >= message.sequence()
            && storedMark.get().sequence() < partial.sequence()
            && stored.orElseThrow().supersedes(message.checkpoint());
    return isStoredLater ? stored.orElseThrow() : message.checkpoint();
  }

  /** Raises the checkpoint's term and position to at least those of the partial batch. */
  private static Checkpoint advancePast(Checkpoint base, LastMessage.Partial partial) {
    Checkpoint fromStream =
        partial.term().compareTo(base.term()) > 0 ? base.in(partial.term()) : base;
    return partial
        .eventPosition()
        .map(LastMessage.EventPosition::position)
        .filter(position -> position.compareTo(fromStream.position()) > 0)
        .map(fromStream::at)
        .orElse(fromStream);
  }

  /**
   * Moves the stored checkpoint to a message's position and term. The message does not show whether
   * the target is exact there.
   */
  private Checkpoint checkpointAt(Position position, Term term) {
    return stored
        .map(it -> it.at(position).in(term).withExactness(null))
        .orElseGet(() -> Checkpoint.initial(position, term));
  }

  /**
   * Chooses between the stored checkpoint and {@code fromStream}, the checkpoint that was derived
   * from the message with this sequence.
   */
  private Optional<Checkpoint> fromLastCheckpoint(long sequence, Checkpoint fromStream) {
    if (stored.isEmpty() || fromStream.supersedes(stored.get())) {
      return Optional.of(fromStream);
    }
    if (isOtherStream()) {
      throw streamResetError();
    }
    if (hasLostMessages()) {
      return Optional.of(afterLoss(sequence, fromStream));
    }
    if (storedMark.isPresent() && sequence > storedMark.get().sequence()) {
      // An older leader wrote this message after the stored checkpoint, before the new leader took
      // over. Resume from the message, because resuming from the stored position would publish its
      // changes twice.
      return Optional.of(fromStream);
    }
    warnOfDuplicates(sequence);
    return stored;
  }

  /**
   * Chooses the checkpoint if the last message is from mongodb-nats-connector, another program
   * whose streams Millrace can continue.
   */
  private Optional<Checkpoint> fromConnectorMessage(LastMessage.Connector tail) {
    Checkpoint fromStream = checkpointAt(tail.position(), Term.NONE);
    boolean hasNoMillraceCheckpoint =
        stored.isEmpty()
            || (stored.get().term().equals(Term.NONE) && stored.get().deployment().isEmpty());
    if (hasNoMillraceCheckpoint) {
      return Optional.of(fromStream);
    }
    if (isOtherStream()) {
      throw streamResetError();
    }
    if (stored.get().copy().active()) {
      // mongodb-nats-connector skips events that affect snapshots, such as drops and renames. So a
      // pipeline with snapshots cannot resume from the connector's position.
      return fromStore();
    }
    if (hasLostMessages()) {
      return Optional.of(afterLoss(tail.sequence(), fromStream));
    }
    return storedMark.isPresent() && storedMark.get().sequence() < tail.sequence()
        ? Optional.of(fromStream)
        : stored;
  }

  /** Uses the stored checkpoint, because the stream has no message with a usable position. */
  private Optional<Checkpoint> fromStore() {
    if (isOtherStream() || hasLostMessages()) {
      throw streamResetError();
    }
    warnOfDuplicates(0);
    return stored;
  }

  private boolean isOtherStream() {
    return storedMark.isPresent() && !storedMark.get().isOfSameStream(current);
  }

  private boolean hasLostMessages() {
    return storedMark.isPresent() && storedMark.get().sequence() > current.sequence();
  }

  /**
   * Resumes from the last remaining message after the stream has lost its newest ones, as after a
   * power failure or a restore from backup.
   */
  private Checkpoint afterLoss(long sequence, Checkpoint fromStream) {
    Warning.of(
            "MR-SINK-BEHIND",
            "stream {} ends at message {}, but the server had acknowledged message {}: it lost messages. Millrace delivers them again, from message {} on",
            current.stream(),
            current.sequence(),
            storedMark.map(StreamMark::sequence).orElse(0L),
            sequence + 1)
        .log(ResumeDecision.class);
    return fromStream;
  }

  /**
   * Warns if messages were published after the stored checkpoint, but their position is unknown.
   *
   * @param positionSequence the sequence of the newest message with a position; 0 if there is none
   */
  private void warnOfDuplicates(long positionSequence) {
    if (!isWrittenByServer
        && storedMark.isPresent()
        && storedMark.get().sequence() < current.sequence()
        && positionSequence < current.sequence()) {
      Warning.of(
              "MR-NATS-DUPLICATES",
              "stream {} contains messages {} to {}, which are newer than the stored resume position, and the last of them contains no position. Consumers may receive changes twice",
              current.stream(),
              storedMark.get().sequence() + 1,
              current.sequence())
          .log(ResumeDecision.class);
    }
  }

  private MillraceException streamResetError() {
    StreamMark earlier = storedMark.orElse(current);
    String message =
        "the stored resume position belongs to stream %s, created %s, at message %d, but stream %s, created %s, ends at message %d. The stream was deleted, created again or restored, so messages may be missing. Restore it, take a new snapshot, or accept missing changes with `millrace position set --now`"
            .formatted(
                earlier.stream(),
                earlier.created(),
                earlier.sequence(),
                current.stream(),
                current.created(),
                current.sequence());
    if (stored.isPresent() && !earlier.stream().equals(current.stream())) {
      message +=
          ". If you have moved the pipeline to this stream, run `millrace position set --token %s` instead, which skips nothing"
              .formatted(stored.get().position().data());
    }
    return new MillraceException(new Failure.PositionLost("MR-SINK-RESET", message), null);
  }
}
