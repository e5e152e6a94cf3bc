package dev.millrace.config;

import dev.millrace.settings.Secret;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Caches the values that a configuration takes from other files, so that each is read once. Not
 * thread-safe.
 */
final class FileValues {
  private final Map<String, Value> values;

  record Value(Path file, Secret text) {}

  FileValues() {
    this(Map.of());
  }

  /**
   * @param known values to use instead of reading their files
   */
  FileValues(Map<String, Value> known) {
    this.values = new HashMap<>(known);
  }

  /** As {@link SecretFile#read}, for the setting or variable with this key. */
  Optional<String> read(String key, Path file, BiConsumer<String, String> fault) {
    // Omit the pipeline's index, so that reordering pipelines does not count as a change.
    String own = key.replaceFirst("^pipelines\\[\\d+]\\.", "");
    if (!values.containsKey(own)) {
      SecretFile.read(file, fault)
          .ifPresent(it -> values.put(own, new Value(file, new Secret(it))));
    }
    return Optional.ofNullable(values.get(own)).map(it -> it.text().reveal());
  }

  /** Returns the values by their keys, such as {@code sink.password} or {@code MONGO_URI}. */
  Map<String, Value> all() {
    return Map.copyOf(values);
  }
}
