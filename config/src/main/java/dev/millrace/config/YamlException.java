package dev.millrace.config;

import java.util.Optional;
import org.snakeyaml.engine.v2.exceptions.Mark;

/**
 * A mistake in the YAML of a configuration. It never quotes the file, which may hold a password.
 */
final class YamlException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Follows the file's name. */
  private final String place;

  private final String found;
  private final String expected;

  YamlException(String found, String expected) {
    this(Optional.empty(), found, expected);
  }

  YamlException(Optional<Mark> at, String found, String expected) {
    super(found);
    this.place = at.map(it -> ", line " + (it.getLine() + 1)).orElse("");
    this.found = found;
    this.expected = expected;
  }

  static YamlException invalid(Optional<Mark> at) {
    String where =
        at.map(it -> " at line %d, column %d".formatted(it.getLine() + 1, it.getColumn() + 1))
            .orElse("");
    return new YamlException("invalid YAML" + where, ConfigProblem.VALID_YAML);
  }

  void report(String file, Problems problems) {
    problems.add(file + place, found, expected);
  }
}
