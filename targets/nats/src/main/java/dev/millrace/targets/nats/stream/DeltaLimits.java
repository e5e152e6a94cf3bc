package dev.millrace.targets.nats.stream;

/**
 * The retention limits of a stream, each {@code Long.MAX_VALUE} if it is not set. They decide how
 * far back a checkpoint may refer to its base: the message with the last complete checkpoint,
 * without which it cannot be read.
 *
 * @param hasLimitPerSubject whether a message can evict an earlier one with the same subject
 */
public record DeltaLimits(
    long maxMessages, long maxBytes, long maxAgeNanos, boolean hasLimitPerSubject) {
  /** Allows no reference to a base. */
  static final DeltaLimits NONE = new DeltaLimits(0, 0, 0, false);

  /**
   * Whether the base is safe from eviction. Allows only a tenth of each limit, which leaves room
   * for a later batch that is stored only in part.
   */
  public boolean keepsBase(long baseBytes, long laterMessages, long laterBytes, long ageNanos) {
    return laterMessages < maxMessages / 10
        && laterBytes < (maxBytes - baseBytes) / 10
        && ageNanos < maxAgeNanos / 10;
  }
}
