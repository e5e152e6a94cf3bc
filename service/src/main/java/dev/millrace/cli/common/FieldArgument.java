package dev.millrace.cli.common;

import dev.millrace.internal.advice.Shell;
import dev.millrace.settings.Passwords;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes a rule for a private field as an option's value: {@code [COLLECTION:]PATH}. A
 * dot cannot separate the two, because both can contain dots. A backslash escapes a colon or a
 * comma in a name.
 */
public final class FieldArgument {
  static final String MASK = "--mask";
  static final String HASH = "--hash";
  static final String OMIT = "--omit";
  public static final String REVEAL = "--reveal";

  /** The pattern of a rule that names no collection. */
  static final String ALL = "*";

  /** Separates the fields of one option. */
  public static final String COMMA = "(?<!\\\\),";

  private static final String COLON = "(?<!\\\\):";

  private FieldArgument() {}

  /**
   * @throws CommandFailure if the text names no field that can be private
   */
  static Field parse(String text, Treatment treatment) {
    return parse(optionOf(treatment), text, treatment);
  }

  /** Reads a value of {@code --reveal}. Its treatment has no meaning. */
  static Field parseRevealed(String text) {
    return parse(REVEAL, text, Treatment.MASK);
  }

  private static Field parse(String option, String text, Treatment treatment) {
    List<String> parts =
        Stream.of(text.split(COLON, 2))
            .map(it -> it.strip().replaceAll("\\\\([:,])", "$1"))
            .toList();
    String collections = parts.size() == 1 ? ALL : parts.getFirst();
    if (collections.isEmpty() || !Field.isPath(parts.getLast())) {
      throw CommandFailure.usage(
          "%s: found '%s'; expected a field such as email, address.city or address.*, or users:email for one collection. A path has no array index. _id cannot be private, because Millrace finds rows by it"
              .formatted(option, Passwords.hidden(text)));
    }
    return new Field(collections, parts.getLast(), treatment);
  }

  static boolean namesCollection(String text) {
    return text.split(COLON, 2).length == 2;
  }

  /**
   * Whether this is the value of an option that names fields. {@link Passwords} would take {@code
   * credentials:password} for a secret, and hide the field's name. An address that stands there by
   * mistake does not count.
   */
  public static boolean isValueOf(String option, String value) {
    return List.of(MASK, HASH, OMIT, REVEAL).contains(option) && !value.matches("(?s).*[@=].*");
  }

  /** Returns the options that give these rules, quoted for a shell. */
  public static String options(Collection<Field> rules) {
    StringJoiner words = new StringJoiner(" ");
    for (Treatment treatment : Treatment.values()) {
      String value =
          rules.stream()
              .filter(it -> it.treatment() == treatment)
              .map(FieldArgument::text)
              .collect(Collectors.joining(","));
      if (!value.isEmpty()) {
        words.add(optionOf(treatment)).add(Shell.word(value));
      }
    }
    return words.toString();
  }

  static String optionOf(Treatment treatment) {
    return switch (treatment) {
      case MASK -> MASK;
      case HASH -> HASH;
      case EXCLUDE -> OMIT;
    };
  }

  private static String text(Field rule) {
    String prefix = rule.collections().equals(ALL) ? "" : escaped(rule.collections()) + ":";
    return prefix + escaped(rule.path());
  }

  private static String escaped(String name) {
    return name.replaceAll("[:,]", "\\\\$0");
  }
}
