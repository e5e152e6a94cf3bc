package dev.millrace.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Describes an invalid address without showing it, because it may contain a password. To find the
 * cause, it corrects one common mistake at a time and tests whether the setting's parser accepts
 * the result.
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

  /** Describes the mistake in a secret value that the parser rejects. */
  static <T> String describe(String value, Function<String, Optional<T>> parser) {
    return COMMON.stream()
        .filter(it -> parser.apply(value.replaceFirst(it.pattern(), it.repair())).isPresent())
        .map(Mistake::description)
        .findFirst()
        .orElse(Problems.NOT_SHOWN);
  }
}
