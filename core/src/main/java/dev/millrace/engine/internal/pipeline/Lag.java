package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.PipelineState;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * How far the target is behind the source: the source's time at present minus the time up to which
 * the target has everything. While the source does not answer, its time goes on by our clock, so
 * the lag grows whichever of the two is away. Any thread.
 */
final class Lag {
  /** A source where nothing happens answers every second. */
  private static final long SILENT_MILLIS = 5_000;

  /**
   * Where nothing happens, MongoDB moves its time every 10 s, and a sharded cluster tells a stream
   * of it once every shard has: positions that are so close to the source's time are at its end.
   */
  private static final long IDLE_SECONDS = 20;

  private final InstantSource clock;

  /** The newest cluster time that the source told, in seconds; 0 before the first. */
  private long sourceSeconds;

  /** What the source's clock shows minus what ours does. */
  private long aheadMillis;

  /** When the source answered last, by our clock; null since the last start. */
  private @Nullable Long answeredAt;

  /** The target has everything up to this time of the source's; null while that is not known. */
  private @Nullable Long reached;

  /** Since when the pipeline is to run here, by our clock; null while it is not. */
  private @Nullable Long since;

  /** Whether nothing was waiting when last looked. */
  private boolean upToDate;

  Lag(InstantSource clock) {
    this.clock = clock;
  }

  /** The source answered, and this is its newest time. */
  synchronized void answered(BsonTimestamp time) {
    long now = clock.millis();
    answeredAt = now;
    long seconds = ClusterTime.seconds(time.getValue());
    if (seconds > sourceSeconds) {
      sourceSeconds = seconds;
      aheadMillis = TimeUnit.SECONDS.toMillis(seconds) - now;
    }
  }

  /** Something is on its way to the target. */
  synchronized void sending() {
    upToDate = false;
  }

  /** The target has everything up to here. */
  synchronized void reached(Position position) {
    reached(TimeUnit.SECONDS.toMillis(ClusterTime.seconds(position.clusterTime())));
  }

  private void reached(long millis) {
    Long before = reached;
    reached = before == null ? millis : Math.max(before, millis);
  }

  /** The target has everything up to here, and nothing more was read. */
  synchronized void drained(Position position) {
    reached(position);
    Long at = answeredAt;
    // A source that has much more to tell may only be slow.
    long behind = sourceSeconds - ClusterTime.seconds(position.clusterTime());
    upToDate = at != null && behind <= IDLE_SECONDS;
    if (at != null && upToDate) {
      reached(at + aheadMillis);
    }
  }

  /** The pipeline's state is another one. */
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
      // Another instance may run it from now on, or nothing more is to come.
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

  /** 0 while nothing waits, -1 while it is not known. */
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
    // Nothing of the source or the target is known yet, but it is to run since then.
    from = since;
    return from == null ? -1 : seconds(now - from);
  }

  private static long seconds(long millis) {
    return Math.max(0, TimeUnit.MILLISECONDS.toSeconds(millis));
  }
}
