package dev.millrace.config;

import java.util.List;
import java.util.Map;

/**
 * Configures Millrace by environment variables alone, with the names and defaults of a program that
 * it replaces. Profiles are found by the service loader. Millrace uses the first one that matches
 * the environment, or else the default one.
 */
public interface VariablesProfile {
  /** Whether these variables are for this profile. */
  boolean isMeantBy(Map<String, String> environment);

  /** Whether this profile applies if no other matches. Exactly one profile returns true. */
  default boolean isDefault() {
    return false;
  }

  ConfigResult read(Map<String, String> environment);

  /** One line for each variable of its own, for {@code run --help}: the name, then what it does. */
  default List<String> help() {
    return List.of();
  }

  /** What to type into a shell to run one instance, for {@code run --help}. */
  default List<String> example() {
    return List.of();
  }
}
