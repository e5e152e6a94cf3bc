package dev.millrace.engine.pipeline;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.OplogState;
import dev.millrace.source.internal.oplog.OplogForecast;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns hours before the oplog loses the resume position. It outlives the starts of a pipeline,
 * because the danger is greatest while the pipeline cannot run.
 */
public final class HistoryWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);
  private static final Duration EVERY = Duration.ofSeconds(10);
  private static final long LONGEST_WAIT_SECONDS = 5;
  private static final int CHECKS_BETWEEN_WARNINGS = 6;
  private static final long USUAL_LAG_SECONDS = 60;

  private final String pipeline;
  private final Supplier<Optional<CopySource>> shared;
  private final Supplier<CopySource> opener;
  private final MetricsRecorder metrics;

  /** Each entry ends the pause before the next check, and completes after that check. */
  private final BlockingQueue<CompletableFuture<Void>> wakeUps = new LinkedBlockingQueue<>();

  private volatile boolean isStopped;
  private @Nullable CopySource own;
  private @Nullable OplogForecast forecast;
  private long checksSinceWarning = CHECKS_BETWEEN_WARNINGS;

  /**
   * @param shared the connections of the running pipeline's snapshots, if there are any
   * @param opener opens connections otherwise
   */
  public HistoryWatch(
      String pipeline,
      Supplier<Optional<CopySource>> shared,
      Supplier<CopySource> opener,
      MetricsRecorder metrics) {
    this.pipeline = pipeline;
    this.shared = shared;
    this.opener = opener;
    this.metrics = metrics;
  }

  /** Watches until {@link #stop}. */
  public void run() {
    try {
      while (true) {
        CompletableFuture<Void> wakeUp = wakeUps.poll(EVERY.toMillis(), TimeUnit.MILLISECONDS);
        if (isStopped) {
          return;
        }
        check();
        if (wakeUp != null) {
          wakeUp.complete(null);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      disconnect();
    }
  }

  /** Checks at once. The result completes after the check, or after a few seconds. Thread-safe. */
  public CompletableFuture<Void> checkSoon() {
    CompletableFuture<Void> checked = new CompletableFuture<>();
    wakeUps.add(checked);
    return checked.completeOnTimeout(null, LONGEST_WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** Ends {@link #run}. Thread-safe. */
  public void stop() {
    isStopped = true;
    wakeUps.add(new CompletableFuture<>());
  }

  void check() {
    checksSinceWarning++;
    Optional<OplogState> oplog = read();
    oplog.ifPresent(it -> metrics.reach.beginsAt(it.oldestSeconds() << 32));
    long left = oplog.map(this::secondsLeft).orElse(-1L);
    metrics.historyLeft(left);
    long lag = metrics.streamLagSeconds();
    // A pipeline that keeps up loses nothing, however short the oplog is.
    boolean isInDanger =
        left >= 0
            && left < OplogForecast.SHORT_SECONDS
            && (metrics.isAwaitingStart() || lag > Math.min(left, USUAL_LAG_SECONDS));
    if (isInDanger && checksSinceWarning >= CHECKS_BETWEEN_WARNINGS) {
      checksSinceWarning = 0;
      Warning.of(
              "MR-HISTORY-SHORT",
              "{} changes from its oplog that pipeline {} has not delivered yet; {}",
              left == 0
                  ? "MongoDB has removed or is about to remove"
                  : "in about %d min MongoDB will remove".formatted(Math.ceilDiv(left, 60)),
              pipeline,
              metrics.isAwaitingStart()
                  ? "it is stopped on request"
                  : "its lag is %d s".formatted(lag))
          .advice(
              "{}, or enlarge the oplog with replSetResizeOplog (on Atlas: the cluster's setting Minimum Oplog Window)",
              metrics.isAwaitingStart()
                  ? "Run `millrace start`"
                  : "Make the target available or faster")
          .log(HistoryWatch.class);
    }
  }

  private Optional<OplogState> read() {
    if (metrics.needsOplog()) {
      try {
        return connected().oplog();
      } catch (RuntimeException e) {
        // The stream reports an unavailable source, so this check need not.
        LOG.debug("pipeline {}: cannot read how far the oplog reaches back", pipeline, e);
      }
    }
    disconnect();
    return Optional.empty();
  }

  private long secondsLeft(OplogState oplog) {
    if (forecast == null || !forecast.continuesWith(oplog)) {
      forecast = new OplogForecast(oplog);
    }
    Position position = metrics.resumePosition();
    if (position != null) {
      return forecast.secondsLeft(oplog, ClusterTime.seconds(position.clusterTime()));
    }
    if (metrics.isAwaitingStart()) {
      // It has no position, as after a removal, or has never been able to read it.
      return -1;
    }
    // The target was unreachable at the start, so its position is unknown. Assume the newest
    // possible one: the present minus the lag. The result is then only an upper bound, so report it
    // only if it is short enough for a warning. Assume nothing before the oldest entry: a new
    // server's oplog can be younger than the lag, and still have lost nothing.
    long newest =
        Math.max(oplog.oldestSeconds(), oplog.newestSeconds() - metrics.streamLagSeconds());
    long atMost = forecast.secondsLeft(oplog, newest);
    return atMost < OplogForecast.SHORT_SECONDS ? atMost : -1;
  }

  private CopySource connected() {
    Optional<CopySource> running = shared.get();
    if (running.isPresent()) {
      disconnect();
      return running.get();
    }
    if (own == null) {
      own = opener.get();
    }
    return own;
  }

  private void disconnect() {
    if (own != null) {
      own.close();
      own = null;
    }
  }
}
