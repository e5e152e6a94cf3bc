package dev.millrace.targets.nats;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.checkpoint.internal.DeltaBase;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last known sequence of a JetStream stream, which the next message expects to follow.
 * Also tracks the snapshot progress stored in the stream.
 */
final class StreamEnd {
  private final Term term;
  private final long maxMessage;
  private StreamMark mark;
  private StoredCopyState held;
  private long afterLastSent;

  /** The last complete checkpoint that this sink wrote; null unless it is large. */
  private @Nullable DeltaBase base;

  private long baseAtNanos;

  /** The storage that the message with {@link #base} and all later messages take. */
  private long bytesFromBase;

  /**
   * @param maxMessage the size limit of a message in bytes, including headers
   */
  StreamEnd(StreamMark mark, Term term, long maxMessage, StoredCopyState held) {
    this.mark = mark;
    this.afterLastSent = mark.sequence();
    this.held = held;
    this.term = term;
    this.maxMessage = maxMessage;
  }

  Term term() {
    return term;
  }

  long maxMessage() {
    return maxMessage;
  }

  String stream() {
    return mark.stream();
  }

  StreamMark mark() {
    return mark;
  }

  long sequence() {
    return mark.sequence();
  }

  void moveTo(long sequence) {
    mark = mark.at(sequence);
  }

  void hasLeftovers(List<LeftoverRange> ranges) {
    mark = mark.with(ranges);
  }

  /** Records that this many messages are being sent. */
  void willGrowBy(int messages) {
    afterLastSent = sequence() + messages;
  }

  /** The stream's last sequence if the server stores the whole batch that was sent last. */
  long afterLastSent() {
    return afterLastSent;
  }

  /** The snapshot progress stored in the stream. */
  StoredCopyState held() {
    return held;
  }

  /** Remembers the snapshot progress of a stored batch, if the batch's last message carries it. */
  void holds(MessageBatch load) {
    StateText state = load.state();
    bytesFromBase += load.storageBytes();
    if (load.place() == MessageBatch.Place.NOWHERE) {
      return;
    }
    Checkpoint checkpoint = state.checkpoint();
    if (state.isWhole()) {
      int bytes = state.json().length;
      baseAtNanos = System.nanoTime();
      bytesFromBase = load.from(load.size() - 1).storageBytes();
      base =
          CheckpointDelta.isLarge(checkpoint) ? new DeltaBase(checkpoint, sequence(), bytes) : null;
      held = new StoredCopyState(checkpoint.copy(), sequence(), bytes, baseAtNanos);
    } else if (!held.is(checkpoint.copy())) {
      held = StoredCopyState.found(checkpoint.copy());
    }
  }

  /**
   * Returns the checkpoint that a delta after these messages may refer to; empty if the stream
   * could remove it soon.
   */
  Optional<DeltaBase> base(DeltaLimits limits, List<OutgoingMessage> next) {
    return Optional.ofNullable(base)
        .filter(it ->
            sequence() - it.offset() < StoredCopyState.FAR_MESSAGES
                && sequence() - it.offset() + next.size() < limits.messages()
                && bytesFromBase + MessageBatch.storageBytes(next) < limits.bytes()
                && System.nanoTime() - baseAtNanos < limits.ageNanos());
  }

  /** Returns the checkpoint of a stored batch, with the stream's current mark. */
  Checkpoint marked(MessageBatch load) {
    return load.state().checkpoint().marked(mark.toText());
  }
}
