package dev.millrace.targets;

import dev.millrace.plugins.Plugins;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Words;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the built-in target types and those of plugins. */
public final class TargetTypes {
  private TargetTypes() {}

  private static final class Loaded {
    static final List<TargetType> ALL =
        Plugins.all(TargetType.class, TargetTypes::names).stream()
            .sorted(Comparator.comparing(TargetType::name))
            .toList();
  }

  /**
   * Returns the type's name and aliases, normalized. It also calls {@code title} and {@code
   * settings}, so that a plugin for an incompatible version fails while it is loaded.
   */
  private static List<String> names(TargetType type) {
    Objects.requireNonNull(type.title());
    type.settings().forEach(Setting::key);
    return Stream.concat(Stream.of(type.name()), type.otherNames().stream())
        .map(Words::plain)
        .toList();
  }

  /** All types, sorted by name. */
  public static List<TargetType> all() {
    return Loaded.ALL;
  }

  /**
   * @param word the name or an alias of a type, in any letter case
   */
  public static Optional<TargetType> named(String word) {
    String plain = Words.plain(word);
    return all().stream().filter(type -> names(type).contains(plain)).findFirst();
  }

  /** Lists the type names ({@code one of mongodb, nats, …}) and the plugin folder, for messages. */
  public static String expected() {
    String plugins =
        Plugins.folder()
            .map(folder -> " (plugins with other types are read from " + folder + ")")
            .orElse(" (for other types, set " + Plugins.VARIABLE + " to a folder with plugins)");
    return all().stream().map(TargetType::name).collect(Collectors.joining(", ", "one of ", ""))
        + plugins;
  }

  /** Lists the titles of all types: {@code MongoDB, PostgreSQL or SQLite}. */
  public static String titles() {
    return Words.either(all().stream().map(TargetType::title).toList());
  }
}
