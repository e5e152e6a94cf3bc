package dev.millrace.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One key of a configuration: what it accepts, its default, and the description that the manual
 * shows. Immutable; keep each in a constant.
 *
 * @param <T> the type of its value
 */
public final class Setting<T> {
  /** Reads the value of a setting from a mapping. */
  @FunctionalInterface
  private interface Reader<T> {
    Optional<T> read(Settings from, Setting<T> setting);
  }

  private final String key;
  private final String description;
  private final String expected;
  private final Reader<T> reader;
  private final @Nullable T defaultValue;
  private final String defaultText;
  private final boolean required;

  private Setting(
      String key,
      String description,
      String expected,
      Reader<T> reader,
      @Nullable T defaultValue,
      String defaultText,
      boolean required) {
    this.key = key;
    this.description = description;
    this.expected = expected;
    this.reader = reader;
    this.defaultValue = defaultValue;
    this.defaultText = defaultText;
    this.required = required;
  }

  private static <T> Setting<T> of(
      String key, String description, String expected, Reader<T> reader) {
    return new Setting<>(key, description, expected, reader, null, "", false);
  }

  /**
   * Creates a setting with a custom parser.
   *
   * @param description for the manual: one or two sentences, in Markdown
   * @param parser returns empty for an invalid text
   * @param expected describes valid values in error messages, such as {@code a port number from 0
   *     to 65535}
   */
  public static <T> Setting<T> value(
      String key, String description, Function<String, Optional<T>> parser, String expected) {
    return of(key, description, expected, (from, it) -> from.value(key, parser, expected));
  }

  /**
   * As {@link #value}, but messages never show the configured value. Use it for a password, or an
   * address that may contain one.
   */
  public static <T> Setting<T> secret(
      String key, String description, Function<String, Optional<T>> parser, String expected) {
    return of(key, description, expected, (from, it) -> from.secret(key, parser, expected));
  }

  /** Creates a setting for a text that must not be blank. */
  public static Setting<String> text(String key, String description, String expected) {
    return value(key, description, t -> Optional.of(t).filter(x -> !x.isBlank()), expected);
  }

  /** Creates a setting that is true or false. */
  public static Setting<Boolean> truth(String key, String description) {
    return value(key, description, Values::truth, Values.TRUTH);
  }

  public static Setting<Integer> number(String key, String description, int from, int to) {
    return value(
        key, description, Values.between(from, to), "a number, %d to %d".formatted(from, to));
  }

  public static Setting<Path> path(String key, String description) {
    return value(key, description, Values::path, Values.PATH);
  }

  public static Setting<Duration> duration(String key, String description) {
    return value(key, description, Values::duration, Values.DURATION);
  }

  /** Creates a setting for a number of bytes, with or without a unit. */
  public static Setting<Long> bytes(String key, String description) {
    return value(key, description, Values::bytes, Values.BYTES);
  }

  /** Creates a setting whose values are an enum's constants, in lower case. */
  public static <E extends Enum<E>> Setting<E> choice(
      String key, String description, Class<E> type) {
    Words<E> words = Words.of(type);
    return value(key, description, words, words.expected());
  }

  /** Creates a setting with one or more values: a YAML list, or one text with commas. */
  public static <T> Setting<List<T>> list(
      String key,
      String description,
      boolean secret,
      Function<String, Optional<T>> parser,
      String expected) {
    return of(
        key,
        description,
        expected,
        (from, it) ->
            Optional.of(from.list(key, secret, parser, expected)).filter(all -> !all.isEmpty()));
  }

  /** Creates a setting for a nested mapping, which the given function reads. */
  public static <T> Setting<T> section(
      String key, String description, Function<Settings, T> reader) {
    return of(
        key,
        description,
        "a mapping",
        (from, it) -> {
          Settings section = from.section(key);
          return from.isMapping(key) ? Optional.of(reader.apply(section)) : Optional.empty();
        });
  }

  /** Returns a copy with a default value. */
  public Setting<T> orElse(T value) {
    return orElse(value, shown(value));
  }

  /**
   * Returns a copy with a default value.
   *
   * @param text the default as the manual shows it
   */
  public Setting<T> orElse(T value, String text) {
    return new Setting<>(key, description, expected, reader, value, text, false);
  }

  /**
   * Returns a copy whose default the caller computes. Use {@link Settings#find} to see whether the
   * configuration has a value.
   *
   * @param text the default as the manual shows it
   */
  public Setting<T> defaultsTo(String text) {
    return new Setting<>(key, description, expected, reader, null, text, false);
  }

  /** Returns a copy that every configuration must set. */
  public Setting<T> required() {
    return new Setting<>(key, description, expected, reader, null, "", true);
  }

  /**
   * Returns a copy that every configuration must set.
   *
   * @param placeholder replaces a missing or invalid value while Millrace looks for more errors; a
   *     pipeline never gets it
   */
  public Setting<T> required(T placeholder) {
    return new Setting<>(key, description, expected, reader, placeholder, "", true);
  }

  private static String shown(Object value) {
    return value instanceof Enum<?> constant ? Words.word(constant) : value.toString();
  }

  public String key() {
    return key;
  }

  /** The description for the manual, in Markdown. */
  public String description() {
    return description;
  }

  /** The default, for the manual; empty if there is none. */
  public String defaultText() {
    return defaultText;
  }

  public boolean isRequired() {
    return required;
  }

  Optional<T> read(Settings from) {
    if (required && !from.has(key)) {
      from.fault(key, "nothing", expected);
      return Optional.empty();
    }
    return reader.read(from, this);
  }

  T readOrDefault(Settings from) {
    Optional<T> value = read(from);
    if (value.isPresent()) {
      return value.get();
    }
    if (defaultValue == null) {
      throw new InvalidSettingException(key);
    }
    return defaultValue;
  }
}
