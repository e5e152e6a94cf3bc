package dev.millrace.source;

/**
 * The oplog of one member at one moment. Times are seconds of cluster time.
 *
 * @param member its address; each member has an oplog of its own
 * @param bytes its size; 0 if unknown
 * @param maxBytes the size above which MongoDB removes old entries; 0 if unknown
 * @param retentionSeconds MongoDB keeps younger entries whatever the size; 0 if none or unknown
 */
public record OplogState(
    String member,
    long oldestSeconds,
    long newestSeconds,
    long bytes,
    long maxBytes,
    long retentionSeconds) {
  /** The time that it covers; at least 1. */
  public long windowSeconds() {
    return Math.max(1, newestSeconds - oldestSeconds);
  }
}
