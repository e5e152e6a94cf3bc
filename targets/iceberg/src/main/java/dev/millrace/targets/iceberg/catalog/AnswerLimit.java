package dev.millrace.targets.iceberg.catalog;

import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.TimeLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How long one connection waits for an answer. Only such a limit frees a thread that waits for S3
 * or JDBC.
 *
 * @param shared by all connections to the catalog, because a checkpoint store has no {@link
 *     Escalation} that outlives it
 */
public record AnswerLimit(TimeLimit shared, Duration duration) {
  private static final Duration USUAL = Duration.ofMinutes(1);
  private static final Map<String, TimeLimit> BY_CATALOG = new ConcurrentHashMap<>();

  public static AnswerLimit of(String catalog) {
    TimeLimit shared =
        BY_CATALOG.computeIfAbsent(catalog, any -> new Escalation().timeLimit(USUAL));
    return new AnswerLimit(shared, shared.next());
  }

  public void reached() {
    // An older connection with a shorter limit must not lower the shared one.
    if (duration.compareTo(shared.next()) >= 0) {
      shared.exceeded(duration);
    }
  }
}
