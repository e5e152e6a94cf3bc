package dev.millrace.settings;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses an enum's constants as a configuration names them: {@code POST_IMAGE} is {@code
 * post_image}. Letter case is ignored.
 */
public record Words<E extends Enum<E>>(List<E> constants) implements Function<String, Optional<E>> {
  public static <E extends Enum<E>> Words<E> of(Class<E> type) {
    return new Words<>(Arrays.asList(type.getEnumConstants()));
  }

  public Optional<E> in(Settings settings, String key) {
    return settings.value(key, this, expected());
  }

  /**
   * As {@link #named}. If a key has this object as its parser, its JSON Schema allows only these
   * words.
   */
  @Override
  public Optional<E> apply(String word) {
    return named(word);
  }

  public Optional<E> named(String word) {
    String plain = plain(word);
    return constants.stream().filter(c -> word(c).equals(plain)).findFirst();
  }

  /** Returns the word in lower case, with {@code _} for each {@code -}. */
  public static String plain(String word) {
    return word.toLowerCase(Locale.ROOT).replace('-', '_');
  }

  /** Joins words for a message: {@code a, b or c}. */
  public static String either(List<String> words) {
    int last = words.size() - 1;
    return last < 1
        ? String.join("", words)
        : String.join(", ", words.subList(0, last)) + " or " + words.get(last);
  }

  public String expected() {
    return "one of " + String.join(", ", constants.stream().map(Words::word).toList());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
