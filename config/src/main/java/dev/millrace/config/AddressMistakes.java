package dev.millrace.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Describes an invalid address without showing it. It repairs one common mistake at a time, and
 * asks the setting's own parser whether that was all. So it needs to know no target.
 */
final class AddressMistakes {
  private record Mistake(String description, String pattern, String repair) {}

  private static final List<Mistake> COMMON =
      List.of(
          new Mistake(
              "an address that contains its quotation marks", "^[\"'](.*://.*)[\"']$", "$1"),
          new Mistake(
              "an address without a database", "^([^/]*://[^/?]+)/?(\\?.*)?$", "$1/database$2"),
          new Mistake(
              "an address whose user name or password has a special character that is not percent-encoded",
              "://.*@",
              "://user:password@"),
          new Mistake("an address with an invalid port", "(://[^/]*):[^/@:]*(?=/|$)", "$1:1"));

  private AddressMistakes() {}

  /** What was found in a secret value that the parser rejects. */
  static <T> String describe(String value, Function<String, Optional<T>> parser) {
    return COMMON.stream()
        .filter(it -> parser.apply(value.replaceFirst(it.pattern(), it.repair())).isPresent())
        .map(Mistake::description)
        .findFirst()
        .orElse(Problems.NOT_SHOWN);
  }
}
