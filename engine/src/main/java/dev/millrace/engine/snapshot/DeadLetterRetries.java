package dev.millrace.engine.snapshot;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.bson.BsonValue;

/**
 * Periodically reads the documents that the target has rejected (dead letters) from the source, and
 * delivers them again. The target may accept them after its table or a conflicting document has
 * changed. The pause doubles while it accepts none.
 */
final class DeadLetterRetries {
  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private final SinkFacts sink;
  private final BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> sending;
  private long pause = FIRST_PAUSE;

  /** The number of dead letters at the last check. */
  private long count;

  /** The time of the next attempt, in nanoseconds. */
  private long dueAt;

  /** Completes when the target has stored the last attempt, or that attempt has failed. */
  private CompletableFuture<Void> inFlight = CompletableFuture.completedFuture(null);

  /**
   * @param sending reads documents of a collection again and delivers them
   */
  DeadLetterRetries(
      SinkFacts sink, BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> sending) {
    this.sink = sink;
    this.sending = sending;
  }

  /** Starts an attempt if one is due. Call it only between changes. */
  void advance(long now) {
    if (!inFlight.isDone()) {
      return;
    }
    long current = sink.deadLetters();
    if (current != count) {
      // If some were accepted, retry the others at once. Retry new ones soon: their cause may be
      // temporary.
      if (current < count) {
        dueAt = now;
      } else if (count == 0 || dueAt - now > FIRST_PAUSE) {
        // Never postpone the attempt, or a steady flow of new dead letters would prevent it for
        // ever.
        dueAt = now + FIRST_PAUSE;
      }
      count = current;
      pause = FIRST_PAUSE;
    }
    if (current > 0 && now - dueAt >= 0) {
      pause = Math.min(LONGEST_PAUSE, 2 * pause);
      dueAt = now + pause;
      send(sink.deadLettersToRetry());
    }
  }

  private void send(Map<Namespace, List<BsonValue>> documents) {
    inFlight =
        CompletableFuture.allOf(
            documents.entrySet().stream()
                .map(entry -> sending.apply(entry.getKey(), entry.getValue()))
                .toArray(CompletableFuture[]::new));
  }
}
