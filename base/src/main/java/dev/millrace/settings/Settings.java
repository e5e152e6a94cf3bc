package dev.millrace.settings;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One mapping of a configuration, read through {@link Setting}s. Errors are collected, so that the
 * user sees all of them at once. Not thread-safe.
 */
public interface Settings {
  /**
   * Whether the configuration has the key, with any value. Asking also registers the key as a known
   * one, for the JSON Schema and for suggestions in messages.
   */
  boolean has(String key);

  /**
   * As {@link #has}, but does not add the key to the JSON Schema or to the suggestions in messages.
   */
  default boolean hasUnoffered(String key) {
    return has(key);
  }

  /** Whether the configuration has a mapping under the key; a key without a value has none. */
  default boolean isMapping(String key) {
    return has(key);
  }

  /** Reads a single value; empty if the key is missing or its value is invalid. */
  <T> Optional<T> value(String key, Function<String, Optional<T>> parser, String expected);

  /** As {@link #value}, but messages never show the configured value. */
  <T> Optional<T> secret(String key, Function<String, Optional<T>> parser, String expected);

  /** Reads a YAML list, or one text with commas. Empty if the key is missing. */
  <T> List<T> list(
      String key, boolean secret, Function<String, Optional<T>> parser, String expected);

  /** Returns a nested mapping, which is empty if the key is missing. */
  Settings section(String key);

  /** The keys of this mapping. */
  Collection<String> keys();

  /** Reports each key that was never read as an error. */
  default void finish() {}

  /** As {@link #finish}, with warnings instead of errors. */
  default void warnOfUnknownKeys() {}

  /**
   * Warns in {@code check} and in the log that the key has no effect, if the configuration has it.
   */
  default void ignored(String key, IgnoredSetting why) {}

  /**
   * Reports an error.
   *
   * @param found describes the configured value, without any secret
   * @param expected what to write instead
   */
  void fault(String key, String found, String expected);

  default boolean has(Setting<?> setting) {
    return has(setting.key());
  }

  default void fault(Setting<?> setting, String found, String expected) {
    fault(setting.key(), found, expected);
  }

  /** Returns the value; empty if it is missing or invalid. */
  default <T> Optional<T> find(Setting<T> setting) {
    return setting.read(this);
  }

  /**
   * Returns the value, or the setting's default if the value is missing or invalid.
   *
   * @throws InvalidSettingException if the default is needed and there is none. An invalid value or
   *     a missing required key is then already reported. A missing optional key is not, so use
   *     {@code find} for an optional setting without a default.
   */
  default <T> T get(Setting<T> setting) {
    return setting.readOrDefault(this);
  }
}
