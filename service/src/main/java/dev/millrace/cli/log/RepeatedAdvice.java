package dev.millrace.cli.log;

import dev.millrace.internal.advice.Notice;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Leaves out the advice that an alike warning has just given. A log cannot wait for a whole group,
 * and each warning keeps its line, so that a search for a name finds it. Thread-safe.
 */
final class RepeatedAdvice {
  /** A reader of the log's end must not have to search far for the advice. */
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

  private static final int MAX_REMEMBERED = 100;

  private record Given(Notice notice, Instant time) {}

  private final SequencedMap<List<String>, Given> byWording = new LinkedHashMap<>();

  synchronized String shorten(String warning, Instant now) {
    Notice notice = new Notice(warning);
    Given earlier = byWording.get(notice.wording());
    if (earlier != null && now.isBefore(earlier.time().plus(REPEAT_AFTER))) {
      return notice.after(earlier.notice());
    }
    byWording.putLast(notice.wording(), new Given(notice, now));
    if (byWording.size() > MAX_REMEMBERED) {
      byWording.pollFirstEntry();
    }
    return warning;
  }
}
