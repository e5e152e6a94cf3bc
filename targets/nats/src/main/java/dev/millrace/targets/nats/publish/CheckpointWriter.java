package dev.millrace.targets.nats.publish;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.targets.nats.message.MessageIds;
import dev.millrace.targets.nats.message.OutgoingMessage;
import dev.millrace.targets.nats.message.Subjects;
import dev.millrace.targets.nats.stream.DeltaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds the checkpoint to a batch: as a header of its last message, or as a separate message. */
public final class CheckpointWriter {
  /** The maximum bytes of a message's headers, excluding message ids and the checkpoint. */
  static final int HEADER_OVERHEAD_BYTES = 256;

  private final WritePosition writePosition;
  private final Subjects subjects;
  private final MessageIds ids;
  private final String where;
  private final DeltaLimits deltaLimits;
  private @Nullable Checkpoint newest;

  public CheckpointWriter(
      WritePosition writePosition,
      Subjects subjects,
      MessageIds ids,
      String where,
      DeltaLimits deltaLimits) {
    this.deltaLimits = deltaLimits;
    this.writePosition = writePosition;
    this.subjects = subjects;
    this.ids = ids;
    this.where = where;
  }

  /** Whether the checkpoint's snapshot progress differs from that in the stream. */
  boolean hasNewProgress(Checkpoint checkpoint) {
    return !writePosition.storedProgress().is(checkpoint.copy());
  }

  /** Whether this pipeline may have written the checkpoint, after the newest one of this sink. */
  boolean mayBeOfSamePipeline(Checkpoint later) {
    return newest == null
        || later.scope().isEmpty()
        || PipelineIdentity.haveSameWriter(newest, later);
  }

  /**
   * Combines the messages and their checkpoint into a batch.
   *
   * @param messages not empty
   */
  MessageBatch batchOf(List<OutgoingMessage> messages, Checkpoint checkpoint) {
    return shortest(checkpoint, state -> attach(messages, state));
  }

  private MessageBatch attach(List<OutgoingMessage> messages, SerializedCheckpoint state) {
    // A dead letter may be deleted later, so it must not carry the checkpoint.
    boolean lastCanCarry = !subjects.isDeadLetter(messages.getLast().subject());
    if (lastCanCarry && fitsInHeader(messages, state)) {
      return new MessageBatch(messages, state, MessageBatch.CheckpointLocation.HEADER);
    }
    if (lastCanCarry && !state.checkpoint().copy().active()) {
      // Without snapshots, the checkpoint can be omitted: the id of the last event is the resume
      // position. Consumers of such a pipeline do not expect a separate checkpoint message.
      return new MessageBatch(messages, state, MessageBatch.CheckpointLocation.NOWHERE);
    }
    List<OutgoingMessage> withCheckpoint = new ArrayList<>(messages);
    withCheckpoint.add(message(state));
    return new MessageBatch(withCheckpoint, state, MessageBatch.CheckpointLocation.BODY);
  }

  /** Returns a batch that contains only a checkpoint message. */
  MessageBatch checkpointOnly(Checkpoint checkpoint) {
    return shortest(
        checkpoint,
        state ->
            new MessageBatch(List.of(message(state)), state, MessageBatch.CheckpointLocation.BODY));
  }

  /**
   * Builds a batch whose checkpoint refers to the last complete one, if the stream will keep that
   * message. Otherwise the batch gets a complete checkpoint.
   */
  private MessageBatch shortest(
      Checkpoint checkpoint, Function<SerializedCheckpoint, MessageBatch> toBatch) {
    newest = checkpoint;
    Optional<MessageBatch> referring =
        delta(checkpoint).or(() -> withoutUnchangedProgress(checkpoint)).map(toBatch);
    if (referring.isPresent() && writePosition.keepsBaseAfter(referring.get(), deltaLimits)) {
      return referring.get();
    }
    writePosition.forgetBase();
    return toBatch.apply(SerializedCheckpoint.whole(checkpoint));
  }

  private Optional<SerializedCheckpoint> delta(Checkpoint checkpoint) {
    return writePosition
        .base()
        .flatMap(base ->
            base.deltaTo(checkpoint, 0)
                .map(it -> SerializedCheckpoint.ofDelta(base.offset(), checkpoint, it)));
  }

  private Optional<SerializedCheckpoint> withoutUnchangedProgress(Checkpoint checkpoint) {
    return Optional.of(writePosition.storedProgress())
        .filter(it ->
            it.canBeReferencedFor(checkpoint.copy(), writePosition.sequence(), System.nanoTime()))
        .map(it -> SerializedCheckpoint.withProgressAt(it.sequence(), checkpoint));
  }

  private boolean fitsInHeader(List<OutgoingMessage> messages, SerializedCheckpoint state) {
    OutgoingMessage last = messages.getLast();
    int previousIdBytes = messages.size() > 1 ? messages.get(messages.size() - 2).id().length : 0;
    long headers =
        (long) state.json().length + last.id().length + previousIdBytes + HEADER_OVERHEAD_BYTES;
    return headers <= HeaderWriter.MAX_BYTES
        && headers + last.body().length <= writePosition.maxMessageBytes();
  }

  private OutgoingMessage message(SerializedCheckpoint state) {
    byte[] id = ids.unique("state");
    long size = (long) state.json().length + 2L * id.length + HEADER_OVERHEAD_BYTES;
    if (size > writePosition.maxMessageBytes()) {
      throw Failure.fatal(
          "MR-NATS-STATE-TOO-LARGE",
          "the state of the pipeline, with %d collections, needs a message of %d bytes, but stream %s at %s accepts at most %d. Raise the server's max_payload (and the stream's max_msg_size or max_bytes), or give the pipeline fewer collections"
              .formatted(
                  state.checkpoint().copy().collections().size(),
                  size,
                  writePosition.stream(),
                  where,
                  writePosition.maxMessageBytes()));
    }
    return new OutgoingMessage(subjects.state(), id, state.json());
  }
}
