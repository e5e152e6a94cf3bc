package dev.millrace.targets.nats.stream;

/**
 * How far back a checkpoint delta may refer to its base, the last complete checkpoint. A delta
 * contains only the differences from its base, and is incomplete without it. Within these limits,
 * the stream's retention does not remove the base.
 */
public record DeltaLimits(long messages, long bytes, long ageNanos) {
  /** Allows no delta. */
  static final DeltaLimits NONE = new DeltaLimits(0, 0, 0);
}
