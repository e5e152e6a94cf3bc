package dev.millrace.targets.nats.publish;

import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import java.nio.charset.StandardCharsets;

/**
 * A checkpoint, serialized for a message.
 *
 * @param json the checkpoint, possibly without the parts that an earlier message contains
 * @param baseSequence the sequence of that earlier message; 0 if {@code json} is complete
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record SerializedCheckpoint(Checkpoint checkpoint, byte[] json, long baseSequence) {
  static SerializedCheckpoint whole(Checkpoint checkpoint) {
    return new SerializedCheckpoint(checkpoint, utf8(checkpoint), 0);
  }

  static SerializedCheckpoint withProgressAt(long sequence, Checkpoint checkpoint) {
    return new SerializedCheckpoint(checkpoint, utf8(checkpoint.with(CopyState.NONE)), sequence);
  }

  static SerializedCheckpoint ofDelta(long sequence, Checkpoint checkpoint, CheckpointDelta delta) {
    return new SerializedCheckpoint(
        checkpoint, delta.toJson().getBytes(StandardCharsets.UTF_8), sequence);
  }

  private static byte[] utf8(Checkpoint checkpoint) {
    return checkpoint.toJson().getBytes(StandardCharsets.UTF_8);
  }

  boolean isWhole() {
    return baseSequence == 0;
  }
}
