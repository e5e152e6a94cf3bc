package dev.millrace.internal.log;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A line for a person: a {@link Warning}, or a part of a command's result.
 *
 * @param advice what a reader needs only once for alike remarks; it may be empty
 */
public record Remark(Phrase fact, Phrase advice) {
  private static final Pattern BETWEEN_NAMES = Pattern.compile("[.'\"]");

  /** A remark without advice. The arguments are those of {@link Phrase#of}. */
  public static Remark of(String template, @Nullable Object... arguments) {
    return new Remark(Phrase.of(template, arguments), Phrase.EMPTY);
  }

  /** A text whose parts are unknown, and which therefore joins no group. */
  public static Remark plain(String text) {
    return of("{}", text);
  }

  public Phrase whole() {
    return advice.isEmpty() ? fact : Phrase.of("{}. {}", fact, advice);
  }

  /**
   * Leaves out the advice for a reader who has just seen an alike one. It stays if it has a new
   * name that the fact does not show, because the reader could not adapt the earlier advice.
   */
  public Remark after(Remark earlier) {
    boolean isKnown =
        !advice.isEmpty()
            && !equals(earlier)
            && advice.wording().equals(earlier.advice.wording())
            && namesIn(fact, earlier.advice).containsAll(namesIn(advice));
    return isKnown ? of("{} (advice as above)", fact) : this;
  }

  /**
   * Splits the phrases' values at dots and quotes. A command's argument {@code 'shop.users.zip
   * code'} thus has the same names as the collection {@code shop.users} and its field {@code "zip
   * code"}.
   */
  private static Set<String> namesIn(Phrase... phrases) {
    return Stream.of(phrases)
        .flatMap(it -> it.values().stream())
        .flatMap(BETWEEN_NAMES::splitAsStream)
        .filter(it -> !it.isEmpty())
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return whole().toString();
  }
}
