package dev.millrace.config;

import dev.millrace.settings.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Splits a setting or a variable at commas, without showing a login that contains one. */
final class ValueList {
  private ValueList() {}

  /**
   * @param secret whether the values are addresses that may have a login
   * @param fault receives what was found, and what was expected
   */
  static <T> List<T> parse(
      String text,
      boolean secret,
      boolean isFromFile,
      Function<String, Optional<T>> parser,
      String expected,
      BiConsumer<String, String> fault) {
    List<String> parts = Values.list(text);
    List<T> values = new ArrayList<>();
    if (parts.isEmpty()) {
      fault.accept("an empty value", expected);
    } else if (secret && isSplitWithinLogin(parts)) {
      fault.accept(
          "an address with a comma in its password or token",
          "the comma as %2C; or a scheme before each address");
      return values;
    }
    boolean hides = secret || isFromFile || text.contains("@");
    for (String part : parts) {
      Optional<T> value = parser.apply(part);
      value.ifPresent(values::add);
      if (value.isEmpty()) {
        fault.accept(
            hides ? AddressMistakes.describe(part, parser) : Section.quoted(part), expected);
      }
    }
    return values;
  }

  /**
   * The sign is a later part that has an at sign but no scheme, unless all parts are like that, or
   * it repeats the login of the first address.
   */
  private static boolean isSplitWithinLogin(List<String> parts) {
    List<String> bare =
        parts.stream().filter(it -> it.contains("@") && !it.contains("://")).toList();
    return bare.size() < parts.size()
        && bare.stream()
            .anyMatch(
                it -> !parts.getFirst().contains("://" + it.substring(0, it.lastIndexOf('@') + 1)));
  }
}
