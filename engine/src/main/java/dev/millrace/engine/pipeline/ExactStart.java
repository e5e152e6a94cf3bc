package dev.millrace.engine.pipeline;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;

import dev.millrace.engine.pipeline.StartFacts.History;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.internal.Exactness;
import dev.millrace.sink.Sink;
import dev.millrace.source.internal.exact.DocumentTimes;

/**
 * Decides at a pipeline's start how the documents of update events are looked up in MongoDB. A
 * lookup of the current document can see writes whose events are not delivered yet. So, if the
 * target allows it, documents are read as they were at a past cluster time T, and their batch
 * includes all events up to T. The batch then leaves the target in an exact state: the one that the
 * source had at T.
 */
final class ExactStart {
  private ExactStart() {}

  /**
   * Whether documents may be read as of past times for this target. The target must store the
   * checkpoint with its data. If it did not, its rows could be newer than the checkpoint after a
   * crash, and the repeated lookups would replace them with older documents. Its batches
   * ("parcels") must also accept any number of changes, because a batch has to take all events up
   * to the time at which its documents were read.
   */
  static boolean suits(Sink sink) {
    return sink.traits().has(KEEPS_CHECKPOINT) && sink.newParcel().room() == Integer.MAX_VALUE;
  }

  /**
   * Makes the source look up documents as of past times, but never as of a time before the target's
   * newest document.
   *
   * @param times controls the cluster times of the source's lookups
   * @param history the stored checkpoint, and whether the stream continues from it without a gap
   * @return the values for the first checkpoint: the time of the newest document that the target
   *     may have, and whether the target's state is exact
   */
  static Exactness begin(DocumentTimes times, History history) {
    long startTime = history.opened().clusterTime();
    Exactness stored =
        history.continues()
            ? history.stored().orElseThrow().exactness()
            : new Exactness(ClusterTime.before(startTime), false);
    // A checkpoint from an older Millrace or from the command `millrace position set` does not
    // record how new the target's documents are. NONE makes the source assume that they are as new
    // as the present.
    times.begin(stored == null ? ClusterTime.NONE : stored.newest());
    return new Exactness(
        times.newest(),
        stored != null && stored.isExact() && !ClusterTime.isAfter(stored.newest(), startTime));
  }
}
