package dev.millrace.views.query;

import dev.millrace.model.Namespace;
import dev.millrace.views.plan.View;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The views that Millrace has ceased to keep by differences, each with the reason. That lasts until
 * the view gets another definition, and outlasts the restarts of its pipeline. Thread-safe.
 */
public final class AbandonedTotals {
  private record Definition(Namespace view, String fingerprint) {}

  private final Map<Definition, String> reasons = new ConcurrentHashMap<>();

  /**
   * @param reason continues "…, because"
   */
  void add(View view, String reason) {
    reasons.put(new Definition(view.name(), view.fingerprint()), reason);
  }

  Optional<String> reasonFor(View view) {
    return Optional.ofNullable(reasons.get(new Definition(view.name(), view.fingerprint())));
  }

  /** Describes a bug by its place. The exception's message could quote a private value. */
  public static String reasonOf(RuntimeException bug) {
    String place =
        Stream.of(bug.getStackTrace())
            .filter(it -> it.getClassName().startsWith("dev.millrace."))
            .findFirst()
            .map(it -> " in %s:%d".formatted(it.getFileName(), it.getLineNumber()))
            .orElse("");
    return "Millrace has met an unexpected error%s. Please report that, with the view's stages"
        .formatted(place);
  }
}
