package dev.millrace.http;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the number of dead letters in each collection. It queries the target only on request, only
 * if the pipeline has dead letters, and at most every few seconds.
 */
final class DeadLetterCounts {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCounts.class);

  /** The pause between two counts while the pipeline's total changes. */
  static final Duration PAUSE = Duration.ofSeconds(3);

  /**
   * Counts expire even if the pipeline's total is unchanged, because one collection may have gained
   * as many dead letters as another has lost.
   */
  static final Duration VALID_FOR = Duration.ofMinutes(1);

  /** The minimum pause after a count, as a multiple of the time that the count took. */
  private static final int PAUSE_FACTOR = 10;

  private final Executor threads;
  private final LongSupplier nanos;
  private final Duration timeout;

  /** The keys are weak, so that a pipeline that a reload removes can be garbage collected. */
  private final Map<PipelineHandle, Attempt> attempts = new WeakHashMap<>();

  /**
   * A finished count.
   *
   * @param counts empty if the target did not answer
   * @param total the pipeline's number of dead letters when the count began
   */
  private record Result(Optional<Map<Namespace, Long>> counts, long total, long began, long ended) {
    boolean isOutdated(long totalNow, long now) {
      Duration usual = counts.isPresent() && total == totalNow ? VALID_FOR : PAUSE;
      return now - ended >= Math.max(usual.toNanos(), PAUSE_FACTOR * (ended - began));
    }
  }

  /**
   * A count that is running or has finished.
   *
   * @param before the previous counts, which are returned if the result is late
   */
  private record Attempt(CompletableFuture<Result> result, Optional<Map<Namespace, Long>> before) {}

  /**
   * @param timeout how long a request waits for the target
   */
  DeadLetterCounts(Executor threads, LongSupplier nanos, Duration timeout) {
    this.threads = threads;
    this.nanos = nanos;
    this.timeout = timeout;
  }

  /** Returns the counts; empty if they are unknown, or the target does not answer. */
  synchronized CompletableFuture<Optional<Map<Namespace, Long>>> of(PipelineHandle pipeline) {
    long total = pipeline.deadLetters();
    if (total == 0) {
      attempts.remove(pipeline);
      boolean isKnown = pipeline.knownDeadLetters() == 0;
      return CompletableFuture.completedFuture(isKnown ? Optional.of(Map.of()) : Optional.empty());
    }
    Attempt attempt = attempts.get(pipeline);
    Result last = attempt == null ? null : attempt.result().getNow(null);
    if (attempt == null || (last != null && last.isOutdated(total, nanos.getAsLong()))) {
      attempt =
          new Attempt(
              CompletableFuture.supplyAsync(() -> count(pipeline, total), threads),
              last == null ? Optional.empty() : last.counts());
      attempts.put(pipeline, attempt);
    }
    return attempt
        .result()
        .thenApply(Result::counts)
        .completeOnTimeout(attempt.before(), timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Result count(PipelineHandle pipeline, long total) {
    long began = nanos.getAsLong();
    try (DeadLetterStore store = pipeline.letters()) {
      return new Result(Optional.of(store.countByCollection()), total, began, nanos.getAsLong());
    } catch (RuntimeException e) {
      LOG.debug("counting the dead letters of pipeline {}", pipeline.name(), e);
      return new Result(Optional.empty(), total, began, nanos.getAsLong());
    }
  }
}
