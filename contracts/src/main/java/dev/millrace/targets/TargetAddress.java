package dev.millrace.targets;

import dev.millrace.settings.Addresses;
import java.util.Map;
import java.util.Set;

/**
 * The meaning of a target's address on the command line.
 *
 * @param settings the values of keys of {@code sink}; {@code a.b} is the key {@code b} in the
 *     mapping {@code a}
 * @param secretKeys the keys whose values must not be written to a file or printed
 * @param nameSuffix is added to the pipeline's name, if several addresses store their pipelines'
 *     state in one place; otherwise empty
 */
public record TargetAddress(
    Map<String, String> settings, Set<String> secretKeys, String nameSuffix) {
  /** Leaves every setting at its default. */
  public static final TargetAddress DEFAULTS = new TargetAddress(Map.of(), Set.of(), "");

  public TargetAddress {
    settings = Map.copyOf(settings);
    secretKeys = Set.copyOf(secretKeys);
  }

  /** One setting, which is secret if its value contains a password. */
  public static TargetAddress of(String key, String value) {
    return new TargetAddress(
        Map.of(key, value), Addresses.hasSecret(value) ? Set.of(key) : Set.of(), "");
  }

  @Override
  public String toString() {
    return "TargetAddress" + settings.keySet();
  }
}
