package dev.millrace.cli.log;

import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Leaves out the advice that a warning with the same code has just given in the same pipeline. A
 * log cannot wait for a whole group, and each warning keeps its line, so that a search for a name
 * finds it. Thread-safe.
 */
final class RepeatedAdvice {
  /** A reader of the log's end must not have to search far for the advice. */
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

  private static final int MAX_REMEMBERED = 100;

  private record Key(String pipeline, String code, List<String> advice) {}

  private record Given(Remark line, Instant time) {}

  private final SequencedMap<Key, Given> given = new LinkedHashMap<>();

  synchronized Remark shorten(String pipeline, Warning warning, Instant now) {
    Key key = new Key(pipeline, warning.code(), warning.advice().wording());
    Given earlier = given.get(key);
    if (earlier != null && now.isBefore(earlier.time().plus(REPEAT_AFTER))) {
      return warning.line().after(earlier.line());
    }
    given.putLast(key, new Given(warning.line(), now));
    if (given.size() > MAX_REMEMBERED) {
      given.pollFirstEntry();
    }
    return warning.line();
  }
}
