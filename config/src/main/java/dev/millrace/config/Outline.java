package dev.millrace.config;

import dev.millrace.settings.Setting;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The structure of one key of the configuration file, as observed while the file is read. {@link
 * Section} records it, and {@link ConfigSchema} converts it to JSON Schema. A key can have several
 * forms: {@code audit} is a boolean or a mapping.
 */
final class Outline {
  /** The nested keys, if this key can be a mapping. */
  final Map<String, Outline> keys = new LinkedHashMap<>();

  /** The rule for a scalar value; null if this key cannot have one. */
  @Nullable ValueRule value;

  /** The structure of a list element; null if this key cannot be a list of mappings. */
  @Nullable Outline element;

  /** The {@link Setting} that declares this key; null if there is none. */
  @Nullable Setting<?> setting;

  /** Whether messages hide its value. */
  boolean isSecret;

  boolean isListOfValues;
  boolean isMapping;

  /** Whether it can be a list whose elements are not read one by one. */
  boolean isAnyList;

  /** Whether the user chooses the keys, such as names of collections. */
  boolean takesAnyKey;

  /** The required nested keys; null until the mapping was checked for unknown keys. */
  private @Nullable Set<String> required;

  Outline key(String key) {
    return keys.computeIfAbsent(key, _ -> new Outline());
  }

  Outline element() {
    if (element == null) {
      element = new Outline();
    }
    return element;
  }

  /**
   * Records one complete read of the mapping. A key counts as required if each read has either
   * found it or reported it as missing.
   */
  void finished(Set<String> foundOrMissed) {
    if (required == null) {
      required = new HashSet<>(foundOrMissed);
    }
    required.retainAll(foundOrMissed);
  }

  boolean requires(String key) {
    return required != null && required.contains(key);
  }

  boolean refusesOtherKeys() {
    return required != null;
  }
}
