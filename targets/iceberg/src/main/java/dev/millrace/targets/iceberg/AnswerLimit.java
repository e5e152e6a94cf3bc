package dev.millrace.targets.iceberg;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How long a connection waits for an answer. Only such a limit frees a thread that waits for S3 or
 * JDBC. After it was reached, the next connections to that catalog wait twice as long, so a slow
 * request succeeds in the end.
 */
record AnswerLimit(String catalog, Duration duration) {
  private static final Duration FIRST = Duration.ofMinutes(1);
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(30);
  private static final Map<String, Raised> RAISED = new ConcurrentHashMap<>();

  private record Raised(Duration duration, Instant until) {}

  static AnswerLimit of(String catalog, Instant now) {
    Raised raised = RAISED.get(catalog);
    return new AnswerLimit(
        catalog, raised == null || now.isAfter(raised.until()) ? FIRST : raised.duration());
  }

  void reached(Instant now) {
    // An older connection with a shorter limit must not lower it.
    if (duration.compareTo(of(catalog, now).duration()) >= 0) {
      Duration next = duration.multipliedBy(2);
      RAISED.put(catalog, new Raised(next, now.plus(next).plus(REMEMBERED_FOR)));
    }
  }
}
