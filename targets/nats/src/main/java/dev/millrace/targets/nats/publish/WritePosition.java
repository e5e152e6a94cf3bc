package dev.millrace.targets.nats.publish;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.checkpoint.internal.DeltaBase;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.targets.nats.stream.DeltaLimits;
import dev.millrace.targets.nats.stream.LeftoverRange;
import dev.millrace.targets.nats.stream.StreamMark;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what the sink has written: the stream's last sequence, and the last checkpoint. Each
 * publish names this sequence, so that the server rejects it if another writer has published since.
 */
public final class WritePosition {
  private final Term term;
  private final long maxMessageBytes;
  private StreamMark mark;
  private StoredSnapshotProgress storedProgress;
  private long sequenceAfterLastSent;

  /**
   * The last complete checkpoint that this sink wrote. Later checkpoints can be written as deltas,
   * which contain only the differences from it. Null if there is none, or it is too small for
   * deltas to save space.
   */
  private @Nullable DeltaBase base;

  // The message with the last complete checkpoint, even if that is too small for deltas.
  private String baseSubject = "";
  private long baseAtNanos;
  private long baseBytes;

  private long bytesAfterBase;

  /**
   * @param maxMessageBytes the size limit of a message in bytes, including headers
   */
  public WritePosition(
      StreamMark mark, Term term, long maxMessageBytes, StoredSnapshotProgress storedProgress) {
    this.mark = mark;
    this.sequenceAfterLastSent = mark.sequence();
    this.storedProgress = storedProgress;
    this.term = term;
    this.maxMessageBytes = maxMessageBytes;
  }

  Term term() {
    return term;
  }

  long maxMessageBytes() {
    return maxMessageBytes;
  }

  String stream() {
    return mark.stream();
  }

  StreamMark mark() {
    return mark;
  }

  public long sequence() {
    return mark.sequence();
  }

  void moveTo(long sequence) {
    mark = mark.at(sequence);
  }

  void setLeftovers(List<LeftoverRange> ranges) {
    mark = mark.with(ranges);
  }

  /** Records that this many messages are being sent. */
  void willGrowBy(int messages) {
    sequenceAfterLastSent = sequence() + messages;
  }

  /** The stream's last sequence if the server stores the whole batch that was sent last. */
  long sequenceAfterLastSent() {
    return sequenceAfterLastSent;
  }

  /** The snapshot progress stored in the stream. */
  StoredSnapshotProgress storedProgress() {
    return storedProgress;
  }

  /** Remembers the snapshot progress of a stored batch, if the batch's last message carries it. */
  void recordStored(MessageBatch batch) {
    SerializedCheckpoint state = batch.state();
    bytesAfterBase += batch.storageBytes();
    if (batch.checkpointLocation() == MessageBatch.CheckpointLocation.NOWHERE) {
      return;
    }
    Checkpoint checkpoint = state.checkpoint();
    if (state.isWhole()) {
      int bytes = state.json().length;
      baseAtNanos = System.nanoTime();
      baseSubject = batch.messages().getLast().subject();
      baseBytes = batch.from(batch.size() - 1).storageBytes();
      bytesAfterBase = 0;
      base =
          CheckpointDelta.isLarge(checkpoint) ? new DeltaBase(checkpoint, sequence(), bytes) : null;
      storedProgress =
          new StoredSnapshotProgress(checkpoint.copy(), sequence(), bytes, baseAtNanos);
    } else if (!storedProgress.is(checkpoint.copy())) {
      storedProgress = StoredSnapshotProgress.found(checkpoint.copy());
    }
  }

  Optional<DeltaBase> base() {
    return Optional.ofNullable(base);
  }

  /** Whether the stream will keep the message to which the checkpoint of this batch refers. */
  boolean keepsBaseAfter(MessageBatch next, DeltaLimits limits) {
    long messagesAfterBase = sequence() - next.state().baseSequence();
    boolean mayReplaceBase =
        limits.hasLimitPerSubject()
            && next.messages().stream().anyMatch(it -> it.subject().equals(baseSubject));
    return !mayReplaceBase
        && messagesAfterBase < StoredSnapshotProgress.MAX_REFERENCE_MESSAGES
        && limits.keepsBase(
            baseBytes,
            messagesAfterBase + next.size(),
            bytesAfterBase + next.storageBytes(),
            System.nanoTime() - baseAtNanos);
  }

  /** Lets no checkpoint refer to an earlier message until another complete one is stored. */
  void forgetBase() {
    base = null;
    storedProgress = StoredSnapshotProgress.found(storedProgress.copy());
  }

  /**
   * Returns the checkpoint of a stored batch, with the stream's identity and last sequence added.
   */
  Checkpoint marked(MessageBatch batch) {
    return batch.state().checkpoint().marked(mark.toText());
  }
}
