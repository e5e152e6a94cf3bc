package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.bson.BsonValue;

/**
 * Sends rejected documents again as they are now ({@link dev.millrace.sink.Sink#rejected}): the
 * target may accept them since a person changed the table, or another document. The pause doubles
 * while it accepts none. Belongs to the delivering thread.
 */
final class DeadLetterRetries {
  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private final SinkTraits sink;
  private final BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> sending;
  private long pause = FIRST_PAUSE;

  /** How many there were when they were last looked at. */
  private long count;

  /** The next attempt is due then, by the clock. */
  private long dueAt;

  /** Completes when what was sent last is durable. */
  private CompletableFuture<Void> underWay = CompletableFuture.completedFuture(null);

  /**
   * @param sending has documents of a collection read and sent again
   */
  DeadLetterRetries(
      SinkTraits sink, BiFunction<Namespace, List<BsonValue>, CompletableFuture<Void>> sending) {
    this.sink = sink;
    this.sending = sending;
  }

  /** Between changes only. */
  void turn(long now) {
    if (!underWay.isDone()) {
      return;
    }
    long there = sink.deadLetters();
    if (there != count) {
      // Where some were accepted the others may be as well, and new ones may be due to a short
      // state of affairs.
      boolean isLess = there < count;
      count = there;
      pause = FIRST_PAUSE;
      dueAt = isLess ? now : now + pause;
    }
    if (there > 0 && now - dueAt >= 0) {
      pause = Math.min(LONGEST_PAUSE, 2 * pause);
      dueAt = now + pause;
      send(sink.rejected());
    }
  }

  private void send(Map<Namespace, List<BsonValue>> documents) {
    underWay =
        CompletableFuture.allOf(
            documents.entrySet().stream()
                .map(entry -> sending.apply(entry.getKey(), entry.getValue()))
                .toArray(CompletableFuture[]::new));
  }
}
