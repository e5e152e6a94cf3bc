package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether the documents of update events are looked up as of a past cluster time, and how
 * early that time may be. Thread-safe.
 *
 * <p>Sometimes a lookup has to read the current state, for example because MongoDB no longer has
 * the earlier state. Call the time of that read T. The following lookups then read as of T too,
 * until the stream has passed T. With an earlier time, they could replace a document in the target
 * with an older state. If every lookup read the current state instead, the documents would always
 * be newer than the position of a busy stream, and the target would never be in a state that the
 * source had.
 */
final class PastReads {
  /** The earliest cluster time as of which a lookup may read. */
  private final AtomicLong floor = new AtomicLong(ClusterTime.NONE);

  private final WarnOnce warnings = new WarnOnce(PastReads.class);
  private volatile boolean isOn;

  /** Whether the server forbids reads of the past, or does not support them. */
  private volatile boolean isRefused;

  /** Turns reads of the past on, for this time and later ones. */
  void allowFrom(long time) {
    floor.accumulateAndGet(time, ClusterTime::later);
    isOn = true;
  }

  boolean arePossible() {
    return isOn && !isRefused;
  }

  /** The earliest time as of which a document may be delivered for an event of this time. */
  long timeFor(long eventTime) {
    return ClusterTime.later(eventTime, floor.get());
  }

  /**
   * Whether reads of the past reach back to this time, so that a lookup for an event of this time
   * tries to read as of exactly that time.
   */
  boolean canReadAsOf(long eventTime) {
    return arePossible() && timeFor(eventTime) == eventTime;
  }

  /**
   * Records that a lookup read the current state at this time. No later lookup may read an earlier
   * state.
   */
  void presentWasRead(long time) {
    if (isOn) {
      allowFrom(time);
    }
  }

  /**
   * Records that a read of the past failed with this error, and warns the first time. If the server
   * forbids or does not support such reads, they are not tried again.
   */
  void failed(Namespace name, MongoCommandException e) {
    if (MongoRefusals.isRefusal(e)) {
      isRefused = true;
    }
    warnings.warn(
        "post-images",
        () ->
            Warning.of(
                    "MR-SOURCE-NOT-EXACT",
                    "readers of the target can see parts of transactions until the pipeline has caught up: updates of {collection} have no post-images, and MongoDB {} (code {})",
                    name,
                    isRefused
                        ? "refuses to read earlier states"
                        : "does not have their earlier states",
                    e.getErrorCode())
                .advice(
                    "To prevent that, run in mongosh for each collection with updates, and then restart the pipeline: {}",
                    Mongosh.enablingImages(name)));
  }
}
