package dev.millrace.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Validates and interprets the collection names and patterns that users write. */
public final class CollectionNames {
  public static final String IN_DATABASE =
      "collection names, in which * matches any text (without this key: all collections)";
  public static final String IN_DEPLOYMENT =
      "names as database.collection, in which * matches any text (without this key: all collections)";

  private CollectionNames() {}

  /**
   * Whether the text is a valid collection name or pattern.
   *
   * @param deployment whether it must have the form {@code database.collection}
   */
  public static boolean isValid(String name, boolean deployment) {
    int dot = name.indexOf('.');
    return !name.isBlank()
        && !name.contains("$")
        && (!deployment || (dot > 0 && dot < name.length() - 1));
  }

  /**
   * Returns all meanings of these names. In a pipeline of database {@code shop}, the name {@code
   * shop.users} can mean the collection {@code users}, or a collection that is literally called
   * {@code shop.users}. The pattern {@code shop.*} is only taken literally, or it would select
   * every collection.
   *
   * @param database empty if the pipeline follows several databases
   */
  public static List<String> withAndWithoutDatabase(List<String> names, Optional<String> database) {
    return names.stream()
        .flatMap(name -> {
          String bare = withoutDatabase(name, database);
          return bare.isEmpty() || bare.startsWith("*") ? Stream.of(name) : Stream.of(bare, name);
        })
        .distinct()
        .toList();
  }

  /**
   * Returns all meanings of the name in a per-collection rule. Here, in database {@code shop}, the
   * pattern {@code shop.*} also means {@code *}.
   */
  static Stream<String> meanings(String name, Optional<String> database) {
    return Stream.of(withoutDatabase(name, database), name).filter(it -> !it.isEmpty()).distinct();
  }

  /** Describes valid names, for error messages. */
  static String expected(boolean deployment) {
    return (deployment ? "names as database.collection" : "collection names")
        + ", in which * matches any text";
  }

  static String withoutDatabase(String name, Optional<String> database) {
    return database
        .filter(it -> name.startsWith(it + "."))
        .map(it -> name.substring(it.length() + 1))
        .orElse(name);
  }
}
