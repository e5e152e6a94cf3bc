package dev.millrace.cli.common;

import dev.millrace.config.ConfigDraft;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Values;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The value of {@code --databases}. A file with several databases names each collection as {@code
 * database.collection}. Options may omit the database, and then mean all selected ones.
 *
 * @param patterns names and patterns of databases
 */
record DatabaseSelection(List<String> patterns) {
  /**
   * The default name of the pipeline. It does not depend on the selection, so that a command with a
   * further database continues the earlier copy.
   */
  static final String PIPELINE = "databases";

  private static final String ANY = "*";

  /**
   * @throws CommandFailure if a name is invalid
   */
  static DatabaseSelection of(List<String> names) {
    List<String> patterns =
        names.stream().map(String::strip).map(it -> it.equals("all") ? ANY : it).toList();
    for (String pattern : patterns) {
      if (Values.database(pattern.replace(ANY, "x")).isEmpty()) {
        throw CommandFailure.usage(
            "--databases: found '%s'; expected all, or names of databases, in which * matches any text"
                .formatted(Passwords.hidden(pattern)));
      }
    }
    return new DatabaseSelection(patterns);
  }

  /** Writes the databases and the values of {@code --collections} and {@code --exclude}. */
  void writeTo(ConfigDraft draft, List<String> collections, List<String> excluded) {
    draft.set("source.databases", "all");
    if (!collections.isEmpty() || !patterns.contains(ANY)) {
      draft.set("source.collections", selected(collections));
    }
    draft.set("source.exclude", excluded.stream().map(this::qualified).toList());
  }

  /** Returns the patterns for the values of {@code --collections}. */
  List<String> selected(List<String> collections) {
    return (collections.isEmpty() ? Stream.of(ANY) : collections.stream())
        .flatMap(this::selected)
        .distinct()
        .toList();
  }

  /** Returns the patterns for one value of {@code --collections}. None reaches another database. */
  private Stream<String> selected(String name) {
    if (databaseIn(name).filter(it -> NamePattern.matchesAny(patterns, it)).isPresent()) {
      return Stream.of(name);
    }
    String collection = name.startsWith(ANY + ".") ? name.substring(2) : name;
    return patterns.stream().map(it -> it + "." + collection);
  }

  /** Returns the name in a rule, such as that of a private field, as a file has it. */
  String qualified(String name) {
    return hasDatabase(name) ? name : ANY + "." + name;
  }

  private boolean hasDatabase(String name) {
    return databaseIn(name)
        .filter(it -> patterns.stream().anyMatch(pattern -> NamePattern.meet(pattern, it)))
        .isPresent();
  }

  private static Optional<String> databaseIn(String name) {
    int dot = name.indexOf('.');
    return dot > 0 ? Optional.of(name.substring(0, dot)) : Optional.empty();
  }

  /**
   * Refuses a name such as {@code fs.files} that was taken for a database and a collection, but is
   * also the name of a collection. A rule for that collection would have no effect.
   */
  void refuseAmbiguous(Collection<String> names, Collection<Namespace> copied) {
    for (String name : names) {
      if (hasDatabase(name)
          && !name.startsWith(ANY)
          && copied.stream()
              .filter(it -> !NamePattern.matches(name, it.toString()))
              .anyMatch(it -> NamePattern.matches(name, it.collection()))) {
        throw CommandFailure.usage(
            "%s is ambiguous, because a collection has this name, and its first part can be a database. For that collection in all databases, write %s"
                .formatted(name, Shell.word(ANY + "." + name)));
      }
    }
  }
}
