package dev.millrace.model;

import java.util.OptionalLong;

/**
 * Identifies one snapshot of a collection. A drop, a rename or a new snapshot begins a new
 * generation, and no row of an older one is delivered afterwards.
 *
 * <p>If an event begins a generation, it has that event's token and time. Others begin when
 * Millrace finds the collection in MongoDB's list, on an operator's request, or when the oplog has
 * lost the resume position. Such a generation has the time from which its snapshot reads.
 *
 * @param id unique for the collection: the event's resume token in hex or, without an event, the
 *     time and two counters
 * @param since the snapshot reads at or after this 64-bit cluster time. So a row that was last
 *     written before it belongs to an older generation.
 */
public record Generation(String id, long since) {
  /** The generation of a collection that never had a snapshot. */
  public static final Generation NONE = new Generation("", 0);

  /**
   * The value of {@code CopyState.revision}, which counts the changes of snapshot progress, at
   * which this generation began; empty if an event began it.
   */
  public OptionalLong revision() {
    return id.matches("\\w+\\.\\d+\\.\\d+")
        ? OptionalLong.of(Long.parseLong(id.split("\\.", -1)[1]))
        : OptionalLong.empty();
  }
}
