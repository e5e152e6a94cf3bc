package dev.millrace.targets.nats.publish;

import dev.millrace.model.CopyState;
import java.time.Duration;

/**
 * The snapshot progress that is stored in the stream.
 *
 * @param sequence the sequence of the message that contains it
 * @param bytes the size of that message's checkpoint; 0 unless this sink wrote it in full
 * @param writtenAtNanos when it was written, by {@link System#nanoTime}
 */
public record StoredSnapshotProgress(
    CopyState copy, long sequence, int bytes, long writtenAtNanos) {
  /** A checkpoint up to this size is always written in full. */
  private static final int SMALL_BYTES = 2_048;

  // How far back a checkpoint may refer. The stream's DeltaLimits can be lower.
  static final long MAX_REFERENCE_MESSAGES = 10_000;
  private static final long MAX_REFERENCE_AGE_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Describes progress whose message is unknown, such as that read at startup. Later checkpoints
   * cannot refer to it.
   */
  public static StoredSnapshotProgress found(CopyState copy) {
    return new StoredSnapshotProgress(copy, 0, 0, 0);
  }

  boolean is(CopyState other) {
    return copy.revision() == other.revision() && copy.equals(other);
  }

  /**
   * Whether a checkpoint may omit its snapshot progress and refer to this message instead. The
   * progress of hundreds of collections takes hundreds of kilobytes, and on a quiet stream every
   * message carries a checkpoint.
   *
   * @param last the stream's last sequence
   */
  boolean canBeReferencedFor(CopyState other, long last, long nowNanos) {
    return bytes > SMALL_BYTES
        && last - sequence < MAX_REFERENCE_MESSAGES
        && nowNanos - writtenAtNanos < MAX_REFERENCE_AGE_NANOS
        && other.active()
        && is(other);
  }
}
