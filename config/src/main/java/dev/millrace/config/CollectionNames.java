package dev.millrace.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names of collections and patterns of such names, as configurations and requests spell them. */
public final class CollectionNames {
  public static final String IN_DATABASE =
      "collection names, in which * matches any text (without this key: all collections)";
  public static final String IN_DEPLOYMENT =
      "names as database.collection, in which * matches any text (without this key: all collections)";

  private CollectionNames() {}

  /**
   * Whether it can be a name or a pattern.
   *
   * @param deployment whether names have to say their database
   */
  public static boolean isSound(String name, boolean deployment) {
    int dot = name.indexOf('.');
    return !name.isBlank()
        && !name.contains("$")
        && (!deployment || (dot > 0 && dot < name.length() - 1));
  }

  /**
   * What names can mean. In a pipeline of database {@code shop}, {@code shop.users} is {@code
   * users}; but the name of a collection may itself begin with that of its database, so it stays
   * too. {@code shop.*} has only that meaning: otherwise a pipeline of such collections would
   * deliver all others.
   *
   * @param database empty for a pipeline of several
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
   * What the name in a rule can mean: in database {@code shop}, {@code shop.*} is also {@code *}.
   */
  static Stream<String> meanings(String name, Optional<String> database) {
    return Stream.of(withoutDatabase(name, database), name).filter(it -> !it.isEmpty()).distinct();
  }

  /** What {@link #isSound} accepts, for a setting that has no default. */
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
