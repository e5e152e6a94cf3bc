package dev.millrace.internal.log;

import dev.millrace.model.Finding;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * Remembers the {@link Warning} behind each {@link Finding}, for as long as that is in use. Checks
 * return findings through the API of plugins, and a further component of that record would break
 * their record patterns. Thread-safe.
 */
final class FindingOrigins {
  private record Origin(WeakReference<Finding> key, Warning warning) {}

  private static final Map<Finding, Origin> ORIGINS = new WeakHashMap<>();

  private FindingOrigins() {}

  /**
   * Returns the equal finding that is the map's key, because the entry lives only as long as that.
   */
  static synchronized Finding note(Finding finding, Warning warning) {
    Origin known = ORIGINS.get(finding);
    Finding key = Objects.requireNonNullElse(known == null ? null : known.key().get(), finding);
    ORIGINS.put(key, new Origin(new WeakReference<>(key), warning));
    return key;
  }

  static synchronized Optional<Warning> of(Finding finding) {
    return Optional.ofNullable(ORIGINS.get(finding)).map(Origin::warning);
  }
}
