package dev.millrace.table;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.table.internal.TypeNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The {@link FieldRules} of all collections.
 *
 * @param usual the rules of collections that no name in {@code named} matches
 * @param named the rules for particular collections. Each key is a collection's name or a pattern,
 *     with or without the database.
 * @param retyped types from the command line, by collection and field path
 */
public record ColumnRules(
    FieldRules usual,
    Map<String, FieldRules> named,
    Map<Namespace, Map<String, ColumnType>> retyped) {
  /** The defaults. */
  public static final ColumnRules USUAL = new ColumnRules(FieldRules.USUAL, Map.of());

  private static final int MAX_LEVELS = 20;

  /**
   * The highest {@code max_columns}. It is below PostgreSQL's limit of 1,600 and SQLite's of 2,000,
   * to leave room for columns without a field, and for dropped ones, which PostgreSQL still counts.
   */
  private static final int MOST_COLUMNS = 1_200;

  private static final Setting<Integer> FLATTEN =
      Setting.number(
              "flatten",
              "levels of nested objects whose fields get columns of their own, such as `address__city`. With 0, an object has one column.",
              0,
              MAX_LEVELS)
          .orElse(0);

  private static final Setting<Boolean> SNAKE_CASE =
      Setting.truth("snake_case", "`true` names the column of `createdAt` `created_at`.")
          .orElse(false);

  private static final Setting<Integer> MAX_COLUMNS =
      Setting.number(
              "max_columns",
              "fields with columns in one table. Rarer and later fields are only in `document`.",
              1,
              MOST_COLUMNS)
          .orElse(FieldRules.USUAL_MAX_COLUMNS);

  private static final Setting<Settings> COLLECTIONS =
      Setting.section(
          "collections",
          "[columns, child tables and history](docs/guides/columns.md) of single collections, by name or pattern.",
          section -> section);

  private static final Setting<Settings> COLUMNS_OF_COLLECTIONS =
      Setting.section(
          COLLECTIONS.key(),
          "[columns](docs/guides/columns.md) of single collections, by name or pattern.",
          section -> section);

  static final List<Setting<?>> SETTINGS_WITHOUT_RELATED_TABLES =
      List.of(FLATTEN, SNAKE_CASE, MAX_COLUMNS, COLUMNS_OF_COLLECTIONS);

  /** The settings that {@link #in} reads. */
  public static final List<Setting<?>> SETTINGS =
      List.of(FLATTEN, SNAKE_CASE, MAX_COLUMNS, COLLECTIONS);

  private static final String PATH = "a field such as customer or address.city";

  public ColumnRules {
    named = Map.copyOf(named);
    retyped = Map.copyOf(retyped);
  }

  public ColumnRules(FieldRules usual, Map<String, FieldRules> named) {
    this(usual, named, Map.of());
  }

  /** Returns the rules of a collection. If several names or patterns match, the longest applies. */
  public FieldRules of(Namespace namespace) {
    FieldRules rules = named.isEmpty() ? usual : longestMatch(named, namespace).orElse(usual);
    Map<String, ColumnType> types = retyped.get(namespace);
    return types == null ? rules : rules.withTypes(types);
  }

  /**
   * Returns the value of the longest name or pattern that matches, with or without the database.
   */
  public static <T> Optional<T> longestMatch(Map<String, T> named, Namespace namespace) {
    return named.entrySet().stream()
        .filter(entry ->
            NamePattern.matches(entry.getKey(), namespace.collection())
                || NamePattern.matches(entry.getKey(), namespace.toString()))
        .max(
            Comparator.comparingInt((Map.Entry<String, T> it) -> it.getKey().length())
                .thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getValue);
  }

  /** Whether some collection has child tables or a history table. */
  public boolean hasRelatedTables() {
    return usual.hasRelatedTables()
        || named.values().stream().anyMatch(FieldRules::hasRelatedTables);
  }

  /** Whether some collection has a history table. */
  public boolean hasHistory() {
    return usual.history() || named.values().stream().anyMatch(FieldRules::history);
  }

  /** Reads {@link #SETTINGS}. */
  static ColumnRules in(Settings settings, boolean offersRelatedTables, TypeNames typeNames) {
    FieldRules all =
        new FieldRules(
            settings.get(FLATTEN),
            settings.get(SNAKE_CASE),
            List.of(),
            List.of(),
            Map.of(),
            Map.of(),
            List.of(),
            List.of(),
            false,
            settings.get(MAX_COLUMNS));
    return new ColumnRules(
        all,
        settings
            .find(offersRelatedTables ? COLLECTIONS : COLUMNS_OF_COLLECTIONS)
            .map(section -> named(section, all, offersRelatedTables, typeNames))
            .orElse(Map.of()));
  }

  private static Map<String, FieldRules> named(
      Settings section, FieldRules usual, boolean offersRelatedTables, TypeNames typeNames) {
    Map<String, FieldRules> named = new HashMap<>();
    for (String name : section.keys()) {
      Settings one = section.section(name);
      named.put(name, readCollectionRules(one, usual, offersRelatedTables, typeNames));
      one.finish();
    }
    return named;
  }

  private static FieldRules readCollectionRules(
      Settings section, FieldRules usual, boolean offersRelatedTables, TypeNames typeNames) {
    Map<String, ColumnType> types = new HashMap<>();
    Map<String, String> sqlTypes = new HashMap<>();
    byPath(
            section,
            "types",
            text ->
                Optional.of(text)
                    .filter(it -> ColumnType.named(it).isPresent() || typeNames.isSqlType(it)),
            ColumnType.EXPECTED + typeNames.furtherNames())
        .forEach((path, name) -> {
          types.put(path, ColumnType.named(name).orElse(ColumnType.JSON));
          if (ColumnType.named(name).isEmpty()) {
            sqlTypes.put(path, name);
          }
        });
    return new FieldRules(
        section.find(FLATTEN).orElse(usual.flatten()),
        section.find(SNAKE_CASE).orElse(usual.snakeCase()),
        paths(section, "include"),
        paths(section, "exclude"),
        byPath(
            section,
            "rename",
            text -> Optional.of(text).filter(it -> !it.isBlank()),
            "a column's name"),
        types,
        paths(section, "key"),
        offersRelatedTables || section.hasUnoffered("child_tables")
            ? childTables(section)
            : List.of(),
        (offersRelatedTables || section.hasUnoffered("history"))
            && section.value("history", Values::truth, Values.TRUTH).orElse(false),
        section.find(MAX_COLUMNS).orElse(usual.maxColumns()),
        sqlTypes);
  }

  private static List<String> paths(Settings section, String key) {
    return section.list(key, false, text -> Optional.of(text).filter(it -> !it.isBlank()), PATH);
  }

  private static List<String> childTables(Settings section) {
    List<String> paths = new ArrayList<>();
    for (String path : paths(section, "child_tables")) {
      if (paths.stream().anyMatch(it -> path.startsWith(it + ".") || it.startsWith(path + "."))) {
        section.fault(
            "child_tables",
            path + ", which is an array in another child table, or contains one",
            "one of the two; the other array has a column with JSON");
      } else {
        paths.add(path);
      }
    }
    return paths;
  }

  private static <T> Map<String, T> byPath(
      Settings section, String key, Function<String, Optional<T>> parser, String expected) {
    Map<String, T> values = new HashMap<>();
    if (section.isMapping(key)) {
      Settings mapping = section.section(key);
      for (String path : mapping.keys()) {
        mapping.value(path, parser, expected).ifPresent(value -> values.put(path, value));
      }
    } else if (section.has(key)) {
      section.fault(key, "a single value", "a mapping from fields to values");
    }
    return values;
  }
}
