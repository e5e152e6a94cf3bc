package dev.millrace.cli.cutover;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.Cutover;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads the pipeline's change stream to learn whether the source was written to after a position.
 */
final class SourceWrites {
  private static final long POLL_MILLIS = 100;

  private final SourceOpener opener;
  private final CopySource clock;
  private final Cutover cutover;

  SourceWrites(SourceOpener opener, CopySource clock, Cutover cutover) {
    this.opener = opener;
    this.clock = clock;
    this.cutover = cutover;
  }

  sealed interface Seen {
    /**
     * @param through where a later search can continue
     */
    record None(Checkpoint through) implements Seen {}

    /**
     * @param what a sentence about the first write, or about why writes cannot be ruled out
     */
    record Some(String what) implements Seen {}
  }

  /**
   * Watches from the present on.
   *
   * @param pipeline supplies all of the result's checkpoint but the position
   */
  Seen during(Duration time, Checkpoint pipeline) {
    try (Source source =
        opener.open(Optional.empty(), new StartFrom.Now(), pipeline.copy().edits())) {
      return read(source, pipeline, time);
    }
  }

  /** Searches from the checkpoint to the present. */
  Seen since(Checkpoint from) {
    try (Source source = opener.open(Optional.of(from), new StartFrom.Now(), from.copy().edits())) {
      return read(source, from, Duration.ZERO);
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.PositionLost) {
        return new Seen.Some(
            "the oplog no longer has the changes since "
                + ClusterTime.iso(from.position().clusterTime()));
      }
      throw e;
    }
  }

  private Seen read(Source source, Checkpoint pipeline, Duration atLeast) {
    long end = System.nanoTime() + atLeast.toNanos();
    long present = ClusterTime.NONE;
    Position through = source.opened();
    while (true) {
      if (present == ClusterTime.NONE && System.nanoTime() - end >= 0) {
        present = clock.now();
      }
      Batch batch = source.poll(POLL_MILLIS);
      for (Iterator<Change.Streamed> changes = batch.changes(); changes.hasNext(); ) {
        Change.Streamed change = changes.next();
        if (!isExpiry(change)) {
          return new Seen.Some(
              "%s was changed at %s (%s)"
                  .formatted(
                      change.namespace(),
                      ClusterTime.iso(change.event().clusterTime()),
                      change.event().operation().wireName()));
        }
      }
      through = Objects.requireNonNullElse(batch.through(), through);
      if (present != ClusterTime.NONE && ClusterTime.isAfter(batch.frontier(), present)) {
        return new Seen.None(pipeline.at(through));
      }
    }
  }

  private boolean isExpiry(Change.Streamed change) {
    return change instanceof Change.Delete delete
        && cutover.hasExpired(delete.namespace(), delete.id(), delete.event().clusterTime());
  }
}
