package dev.millrace.engine.pipeline;

import dev.millrace.engine.PipelineState;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Measures the lag of the stream: the age of the oldest change that the target lacks. Until that
 * change is read, it counts from the last time at which the target is known to have had all
 * changes. The local clock stands in for a source that does not respond, so the lag grows during an
 * outage of either side. Thread-safe.
 */
final class Lag {
  /**
   * A stored position of this age is normal: an idle MongoDB advances its time only every 10 s, and
   * Millrace saves an idle position only every 10 s.
   */
  private static final long RECENT_SECONDS = 20;

  private final InstantSource clock;
  private final long silentMillis;

  /** The newest cluster time that the source reported; 0 before the first. */
  private long sourceTime;

  /** The source's clock minus the local clock. */
  private long aheadMillis;

  /** The local time of the last reply; null if this start has had none. */
  private @Nullable Long answeredAt;

  /** The local time of the last reply after which no change waited; null if one waits. */
  private @Nullable Long currentAt;

  /**
   * The source's time, in milliseconds, up to which the target has all changes; null if unknown.
   */
  private @Nullable Long reached;

  /** The local time of this start, until its stream shows whether changes wait. */
  private @Nullable Long resumedAt;

  /** The local time since which this instance should run the pipeline; null if it should not. */
  private @Nullable Long since;

  private PipelineState state = new PipelineState.Starting(1);

  /** Whether an attempt has failed after the time in {@link #since}. */
  private boolean hasFailed;

  Lag(InstantSource clock, IdleTimes times) {
    this.clock = clock;
    this.silentMillis = times.silentAfter().toMillis();
  }

  /** Records a reply of the source, with its newest cluster time. */
  synchronized void answered(BsonTimestamp time) {
    long now = clock.millis();
    answeredAt = now;
    if (millis(time.getValue()) > millis(sourceTime)) {
      aheadMillis = millis(time.getValue()) - now;
    }
    sourceTime = ClusterTime.later(sourceTime, time.getValue());
  }

  /** Records the stored position from which a start reads. */
  synchronized void resumesFrom(Position position) {
    reached(position);
    resumedAt = clock.millis();
  }

  /** Records the cluster time of the oldest change that the target lacks. */
  synchronized void waiting(long clusterTime) {
    if (resumedAt != null) {
      // Forget how far earlier starts got: a target that was restored from a backup lacks changes
      // that it once had.
      reached = null;
      resumedAt = null;
    }
    currentAt = null;
    reached(millis(clusterTime));
  }

  /** Records that the target has all changes up to this position. */
  synchronized void reached(Position position) {
    reached(millis(position.clusterTime()));
  }

  private void reached(long millis) {
    Long before = reached;
    reached = before == null ? millis : Math.max(before, millis);
  }

  /**
   * As {@link #reached(Position)}, when there is nothing to deliver. The lag need not be 0 then:
   * the source may send a backlog slowly, or be a secondary that lags.
   *
   * @param idleDelay how far the position can stay behind the source's time although no change
   *     waits
   */
  synchronized void drained(Position position, Duration idleDelay) {
    reached(position);
    Long at = answeredAt;
    long behind = ClusterTime.seconds(sourceTime) - ClusterTime.seconds(position.clusterTime());
    if (at == null || behind > idleDelay.toSeconds()) {
      return;
    }
    currentAt = at;
    resumedAt = null;
    // Compare whole cluster times, because a secondary can lack a write of the same second.
    if (!ClusterTime.isAfter(sourceTime, position.clusterTime())) {
      // The target had all changes at the source's last reply. Record the clock time of that reply,
      // because the cluster time of an idle source stands still and would show a false lag.
      reached(at + aheadMillis);
    }
  }

  synchronized void became(PipelineState next) {
    state = next;
    if (next instanceof PipelineState.Running) {
      return;
    }
    currentAt = null;
    answeredAt = null;
    switch (next) {
      case PipelineState.Starting first when first.attempt() == 1 -> {
        // Keep the lag across a restart or reload, but not the source's clock, because the source
        // may be another one.
        since = Objects.requireNonNullElse(since, clock.millis());
        sourceTime = 0;
      }
      case PipelineState.Waiting elsewhere -> {
        since = null;
        reached = null;
        hasFailed = false;
      }
      case PipelineState.Ended ended -> {}
      default -> hasFailed = true;
    }
  }

  /** Whether this instance should run the pipeline, even if it cannot. */
  synchronized boolean shouldRunHere() {
    return !(state instanceof PipelineState.Waiting || state instanceof PipelineState.Ended);
  }

  synchronized boolean isCurrent() {
    return isRecent(currentAt);
  }

  /** The lag: 0 if no change waits, -1 if unknown. */
  synchronized long seconds() {
    if (!shouldRunHere()) {
      return -1;
    }
    if (isRecent(currentAt)) {
      return 0;
    }
    long now = clock.millis();
    Long from = reached;
    if (from == null) {
      // The position is stored in an unreachable target, so count from the first attempt to start.
      Long began = since;
      return began == null || now - began < 1_000 ? -1 : seconds(now - began);
    }
    long seconds = seconds(now + aheadMillis - from);
    // An old stored position need not mean lag, because some targets save rarely while idle. Report
    // the lag as unknown until the stream shows whether changes wait.
    return seconds > RECENT_SECONDS && !hasFailed && isRecent(resumedAt) ? -1 : seconds;
  }

  /** The present second by the source's clock, as far as it is known. */
  synchronized long sourceSeconds() {
    return seconds(clock.millis() + aheadMillis);
  }

  private boolean isRecent(@Nullable Long localMillis) {
    return localMillis != null && clock.millis() - localMillis < silentMillis;
  }

  private static long millis(long clusterTime) {
    return TimeUnit.SECONDS.toMillis(ClusterTime.seconds(clusterTime));
  }

  private static long seconds(long millis) {
    return Math.max(0, TimeUnit.MILLISECONDS.toSeconds(millis));
  }
}
