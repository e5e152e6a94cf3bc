package dev.millrace.config;

import dev.millrace.settings.Setting;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the readers have asked of one place in the file, over one or more readings. {@link Section}
 * records it, and {@link ConfigSchema} describes it. A place can have several forms, as {@code
 * audit} has: a single value or a mapping.
 */
final class Outline {
  /** The keys that were asked for, if it is a mapping. */
  final Map<String, Outline> keys = new LinkedHashMap<>();

  /** Null unless it can be a single value. */
  @Nullable ValueRule value;

  /** Null unless it can be a list of mappings. */
  @Nullable Outline element;

  /** Null unless a {@link Setting} declares it. */
  @Nullable Setting<?> setting;

  boolean isListOfValues;
  boolean isMapping;

  /** Whether the user chooses the keys, such as names of collections. */
  boolean takesAnyKey;

  /** Null until a reader has finished the mapping, and thereby refused all other keys. */
  private @Nullable Set<String> required;

  Outline key(String key) {
    return keys.computeIfAbsent(key, unused -> new Outline());
  }

  Outline element() {
    if (element == null) {
      element = new Outline();
    }
    return element;
  }

  /** A key is required if every reading has either found it or reported it as missing. */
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
