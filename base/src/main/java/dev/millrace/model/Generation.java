package dev.millrace.model;

import java.util.OptionalLong;

/**
 * Identifies one snapshot of a collection. A drop, a rename or a new snapshot begins a new
 * generation, and no row of an older one is delivered afterwards.
 *
 * <p>A generation that begins with an event has that event's token and time. Other generations
 * begin when Millrace finds the collection in MongoDB's list, on an operator's request, or when the
 * oplog has lost the resume position. Such a generation has the time from which its snapshot reads.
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
   * Returns the revision of the snapshot progress ({@code CopyState.revision}) at which this
   * generation began. It is the first counter in the id; empty if an event began the generation.
   */
  public OptionalLong revision() {
    return id.matches("\\w+\\.\\d+\\.\\d+")
        ? OptionalLong.of(Long.parseLong(id.split("\\.", -1)[1]))
        : OptionalLong.empty();
  }
}
