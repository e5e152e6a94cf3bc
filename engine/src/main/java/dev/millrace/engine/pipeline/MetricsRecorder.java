package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.engine.CollectionActivity;
import dev.millrace.engine.PipelineState;
import dev.millrace.internal.Outage;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** Records the figures that {@code PipelineMetrics} shows. Thread-safe. */
public final class MetricsRecorder {
  public final LongAdder events = new LongAdder();
  public final LongAdder bytesOut = new LongAdder();
  public final LongAdder bytesIn = new LongAdder();
  public final LongAdder batches = new LongAdder();
  public final LongAdder retries = new LongAdder();
  public final LongAdder transactionSplits = new LongAdder();
  public final LongAdder restarts = new LongAdder();
  public final LongAdder saves = new LongAdder();
  public final Interruptions interruptions;
  public final ActivityClock activities = new ActivityClock(System::nanoTime);

  /**
   * How far the oplog reaches back. {@link HistoryWatch} updates it, and {@link SaveStage} reads
   * it.
   */
  final OplogReach reach = new OplogReach();

  /** The lag depends on both times, so {@link SaveStage} takes its interval from here. */
  final IdleTimes idleTimes;

  private final InstantSource clock;
  private final Lag lag;
  private final ChangeCounts byCollection = new ChangeCounts();

  private volatile boolean awaitsStart;
  private volatile @Nullable Outage outage;
  private volatile long savedAt;
  private volatile Instant lastDelivery = Instant.EPOCH;
  private volatile long historyLeft = -1;
  private volatile @Nullable Position delivered;
  private volatile @Nullable Position saved;

  /**
   * Where the next start would resume. It can be before {@link #delivered}, which also advances
   * without a batch or a save.
   */
  private volatile @Nullable Position resumable;

  /** It outlives a failed start, so that the ages grow during an outage. */
  private volatile @Nullable Freshness tables;

  /** The batches for whose answer the pipeline waits. It outlives a failed run. */
  private volatile @Nullable WrittenBatches unconfirmed;

  public MetricsRecorder() {
    this(InstantSource.system(), IdleTimes.DEFAULT);
  }

  public MetricsRecorder(InstantSource clock, IdleTimes idleTimes) {
    this.idleTimes = idleTimes;
    this.clock = clock;
    this.lag = new Lag(clock, idleTimes);
    this.interruptions = new Interruptions(clock);
  }

  boolean isAwaitingStart() {
    return awaitsStart;
  }

  /** Whether this instance must warn before the oplog loses the pipeline's position. */
  boolean needsOplog() {
    return shouldRunHere() || awaitsStart;
  }

  public void became(SupervisorState state) {
    became(state.shown());
    awaitsStart = state instanceof SupervisorState.Resting;
  }

  public void became(PipelineState state) {
    lag.became(state);
    switch (state) {
      case PipelineState.Retrying(Failure error, Duration pause)
          when !(error instanceof Failure.Again) -> {
        Outage before = outage;
        outage = new Outage(before == null ? clock.instant() : before.since(), error);
      }
      case PipelineState.Waiting any -> outage = null;
      case PipelineState.Ended any -> outage = null;
      default -> {}
    }
    interruptions.became(state);
    if (state instanceof PipelineState.Waiting) {
      // This instance is not the leader. Forget the position, which the leader will advance.
      resumable = null;
      tables = null;
      historyLeft = -1;
    }
  }

  /** Whether the target has all changes, as of a recent reply of the source. */
  boolean isCurrent() {
    return lag.isCurrent();
  }

  boolean shouldRunHere() {
    return lag.shouldRunHere();
  }

  @Nullable Position resumePosition() {
    return resumable;
  }

  void resumesFrom(Position from) {
    delivered = from;
    resumable = from;
    lag.resumesFrom(from);
  }

  void read(long bytes, BsonTimestamp newest) {
    bytesIn.add(bytes);
    lag.answered(newest);
  }

  /** Records the cluster time of the oldest change that the target lacks. */
  void waiting(long clusterTime) {
    lag.waiting(clusterTime);
  }

  /** Notes the batches that the target is about to store after this position. */
  void storing(WrittenBatches batches, Position after) {
    // If they leave the position as it is, the next start cannot tell whether they were stored.
    unconfirmed = batches.checkpoint().position().equals(after) ? null : batches;
  }

  /**
   * Counts the batches of the last run that the target has stored, although its answer was lost.
   */
  void deliveryBeginsAt(Position start) {
    WrittenBatches lost = unconfirmed;
    unconfirmed = null;
    if (lost != null && lost.checkpoint().position().equals(start)) {
      count(lost);
    }
  }

  void stored(WrittenBatches stored) {
    unconfirmed = null;
    count(stored);
    if (stored.changes() > 0) {
      outage = null;
      lastDelivery = clock.instant();
    }
  }

  private void count(WrittenBatches stored) {
    byCollection.add(stored.tally(), clock.instant());
    events.add(stored.changes());
    bytesOut.add(stored.bytes());
    batches.increment();
  }

  void delivered(Position through) {
    delivered = through;
    resumable = through;
    lag.reached(through);
  }

  /** Records that the target has everything that was read. */
  void drained(Position through, Duration idleDelay) {
    delivered = through;
    lag.drained(through, idleDelay);
    if (outage != null && lag.isCurrent()) {
      outage = null;
    }
  }

  void tablesReached(Freshness stored) {
    tables = stored;
  }

  void saved(Position position) {
    saves.increment();
    saved = position;
    resumable = position;
    savedAt = clock.millis();
  }

  /** Does nothing unless the pipeline is stopped on request, because a run knows better. */
  public void storedDuringStop(@Nullable Position position) {
    if (awaitsStart) {
      delivered = position;
      resumable = position;
      saved = position == null || position.equals(saved) ? position : null;
    }
  }

  void historyLeft(long seconds) {
    historyLeft = seconds;
  }

  public Map<Namespace, CollectionActivity> collections() {
    return byCollection.all();
  }

  public Map<Namespace, TableAge> ages() {
    Freshness stored = tables;
    if (stored == null || !shouldRunHere()) {
      return Map.of();
    }
    long ofStream = lag.seconds();
    long now = lag.sourceSeconds();
    Map<Namespace, TableAge> ages = new HashMap<>();
    stored
        .all()
        .forEach((name, it) -> {
          // The position of an idle source stands still, although its tables lack nothing.
          long seconds = it.isStreaming() ? ofStream : it.secondsUntil(now);
          ages.put(name, new TableAge(it.completeUpTo(), seconds));
        });
    return ages;
  }

  public Instant lastDelivery() {
    return lastDelivery;
  }

  public Optional<Outage> outage() {
    return Optional.ofNullable(outage);
  }

  public long lagSeconds() {
    return ages().values().stream().mapToLong(TableAge::seconds).reduce(lag.seconds(), Math::max);
  }

  public long streamLagSeconds() {
    return lag.seconds();
  }

  public long historyLeftSeconds() {
    return shouldRunHere() || (awaitsStart && resumable != null) ? historyLeft : -1;
  }

  public @Nullable Position deliveredPosition() {
    return delivered;
  }

  public @Nullable Position savedPosition() {
    return saved;
  }

  public long savedAgeSeconds() {
    return saved == null || resumable == null ? -1 : Math.max(0, clock.millis() - savedAt) / 1_000;
  }
}
