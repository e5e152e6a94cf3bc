package dev.millrace.deadletters.internal;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Logs the new dead letters of every target, once they are stored. A collection gets at most one
 * line a minute for each code, and that line counts the dead letters since its last one.
 * Thread-safe.
 */
public final class DeadLetterLog {
  static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int SHOWN_ID = 100;

  private final LongSupplier nanoClock;
  private final Map<Kind, Long> loggedAtNanos = new HashMap<>();
  private final Map<Kind, Tally> unlogged = new LinkedHashMap<>();

  private record Kind(Namespace collection, String code) {}

  private record Tally(DeadLetter first, long count) {}

  public DeadLetterLog(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Call it after each stored batch, also one without dead letters, so that due lines appear. */
  public synchronized void stored(List<DeadLetter> deadLetters) {
    if (deadLetters.isEmpty() && loggedAtNanos.isEmpty()) {
      return;
    }
    for (DeadLetter each : deadLetters) {
      unlogged.merge(
          new Kind(each.namespace(), each.code()),
          new Tally(each.withoutDocument(), 1),
          (earlier, one) -> new Tally(earlier.first(), earlier.count() + 1));
    }
    long now = nanoClock.getAsLong();
    loggedAtNanos.values().removeIf(it -> now - it >= PAUSE.toNanos());
    for (Kind kind : List.copyOf(unlogged.keySet())) {
      if (loggedAtNanos.putIfAbsent(kind, now) == null) {
        log(Objects.requireNonNull(unlogged.remove(kind)));
      }
    }
  }

  /** Logs the lines that are not due yet. Call it when the sink closes. */
  public synchronized void flush() {
    unlogged.values().forEach(DeadLetterLog::log);
    unlogged.clear();
  }

  private static void log(Tally tally) {
    DeadLetter first = tally.first();
    String id = first.id();
    Warning warning =
        Warning.of(
                first.code(),
                "Millrace could not write some documents of {collection} and stored them as dead letters. Number: {count}. The first is document {id}, of {time}: {}",
                first.namespace(),
                tally.count(),
                id.length() <= SHOWN_ID ? id : id.substring(0, SHOWN_ID) + "…",
                first.at(),
                Phrase.about(first.namespace(), first.reason()))
            .advice("To see those that remain, run `millrace deadletters list`");
    LogContext.pipeline()
        .map(it -> warning.in("pipeline " + it))
        .orElse(warning)
        .log(DeadLetterLog.class);
  }
}
