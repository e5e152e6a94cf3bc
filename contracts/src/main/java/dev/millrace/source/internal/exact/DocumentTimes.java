package dev.millrace.source.internal.exact;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.MillraceException;

/**
 * The cluster times at which a stream looks up the documents of updates. The thread that decodes
 * the changes calls it. Methods that contact the server can throw {@link MillraceException}.
 */
public interface DocumentTimes {
  /**
   * Makes the stream look up documents as of the end of a short series of events, instead of the
   * present. Call it once, before the first poll.
   *
   * @param newest the target has no document that is newer than this, and must get no older ones;
   *     {@link ClusterTime#NONE} if that time is unknown
   */
  void begin(long newest);

  /** Reads no further document as of a time before now, because the target may have newer ones. */
  void skipToPresent();

  /** No document that was looked up for the changes so far is newer than this time. */
  long newest();

  /**
   * Whether the stream has already read the events up to {@link #newest}, and they are few enough
   * to join the current batch.
   */
  boolean isNewestNear();
}
