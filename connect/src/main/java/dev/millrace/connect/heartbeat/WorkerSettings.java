package dev.millrace.connect.heartbeat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The settings by which the worker processes a connector's records, including heartbeats.
 *
 * @param values the connector's settings for transforms, predicates, converters and errors
 */
public record WorkerSettings(Map<String, String> values) {
  static final String KEY_CONVERTER = "key.converter";
  static final String VALUE_CONVERTER = "value.converter";
  static final String TOLERANCE = "errors.tolerance";

  private static final List<String> PREFIXES =
      List.of("transforms", "predicates", KEY_CONVERTER, VALUE_CONVERTER, TOLERANCE);

  public WorkerSettings {
    values = new HashMap<>(values);
    values.keySet().removeIf(key -> PREFIXES.stream().noneMatch(key::startsWith));
  }

  /** Returns the names of the transforms, in their order. */
  public List<String> transforms() {
    return Arrays.stream(text("transforms").split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  /** Returns the trimmed value; empty if the key is not set. */
  public String text(String key) {
    return Objects.requireNonNullElse(values.get(key), "").strip();
  }

  /** Returns the settings that have this prefix, with the prefix removed. */
  Map<String, String> under(String prefix) {
    Map<String, String> found = new HashMap<>();
    values.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        found.put(key.substring(prefix.length()), value);
      }
    });
    return found;
  }

  /** Omits the values, because transforms and converters can have passwords. */
  @Override
  public String toString() {
    return values.keySet().toString();
  }
}
