package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.PipelineState;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Measures the lag: the source's current time minus the time up to which the target has all
 * changes. The local clock stands in for a source that does not respond, so the lag grows during an
 * outage of either side. Thread-safe.
 */
final class Lag {
  /** Even an idle source responds every second. */
  private static final long SILENT_MILLIS = 5_000;

  /**
   * A position this close to the source's time counts as current. An idle MongoDB advances its time
   * every 10 s, and a sharded cluster waits for each shard to do so.
   */
  private static final long IDLE_SECONDS = 20;

  private final InstantSource clock;

  /** The newest cluster time that the source reported; 0 before the first. */
  private long sourceSeconds;

  /** The source's clock minus the local clock. */
  private long aheadMillis;

  /** The local time of the last reply; null if this start has had none. */
  private @Nullable Long answeredAt;

  /**
   * The source's time, in milliseconds, up to which the target has all changes; null if unknown.
   */
  private @Nullable Long reached;

  /** The local time since which this instance should run the pipeline; null if it should not. */
  private @Nullable Long since;

  /** Whether no change was waiting at the last check. */
  private boolean upToDate;

  Lag(InstantSource clock) {
    this.clock = clock;
  }

  /** Records a reply of the source, with its newest cluster time. */
  synchronized void answered(BsonTimestamp time) {
    long now = clock.millis();
    answeredAt = now;
    long seconds = ClusterTime.seconds(time.getValue());
    if (seconds > sourceSeconds) {
      sourceSeconds = seconds;
      aheadMillis = TimeUnit.SECONDS.toMillis(seconds) - now;
    }
  }

  synchronized void sending() {
    upToDate = false;
  }

  /** Records that the target has all changes up to this position. */
  synchronized void reached(Position position) {
    reached(TimeUnit.SECONDS.toMillis(ClusterTime.seconds(position.clusterTime())));
  }

  private void reached(long millis) {
    Long before = reached;
    reached = before == null ? millis : Math.max(before, millis);
  }

  /** As {@link #reached(Position)}, when the queue is empty too. */
  synchronized void drained(Position position) {
    reached(position);
    Long at = answeredAt;
    // The queue is also empty if the source sends a backlog slowly.
    long behind = sourceSeconds - ClusterTime.seconds(position.clusterTime());
    upToDate = at != null && behind <= IDLE_SECONDS;
    if (at != null && upToDate) {
      reached(at + aheadMillis);
    }
  }

  synchronized void became(PipelineState state) {
    switch (state) {
      case PipelineState.Running running -> {}
      case PipelineState.Starting first when first.attempt() == 1 -> {
        forget();
        since = clock.millis();
      }
      case PipelineState.Starting again -> interrupted();
      case PipelineState.Retrying retrying -> interrupted();
      case PipelineState.Stopped stopped -> interrupted();
      // This instance is no longer responsible for the pipeline.
      case PipelineState.Waiting waiting -> forget();
      case PipelineState.Ended ended -> forget();
    }
  }

  private void interrupted() {
    upToDate = false;
    answeredAt = null;
  }

  private void forget() {
    interrupted();
    since = null;
    reached = null;
  }

  /** The lag: 0 if no change waits, -1 if unknown. */
  synchronized long seconds() {
    long now = clock.millis();
    Long answer = answeredAt;
    if (upToDate && answer != null && now - answer < SILENT_MILLIS) {
      return 0;
    }
    Long from = reached;
    if (from != null) {
      return seconds(now + aheadMillis - from);
    }
    // No position is known yet, so count from the first attempt to start.
    from = since;
    return from == null ? -1 : seconds(now - from);
  }

  private static long seconds(long millis) {
    return Math.max(0, TimeUnit.MILLISECONDS.toSeconds(millis));
  }
}
