package dev.millrace.cli.common;

import dev.millrace.internal.advice.Shell;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses names in the options of a copy of several databases that would select other data than the
 * user probably means.
 *
 * @param found the collections that the copy would have without {@code --exclude}
 */
record MistakenNames(DatabaseSelection selection, Set<Namespace> found) {
  /** A name without a dot means a collection, so a rule for a database would have no effect. */
  void refuseDatabases(Collection<String> names) {
    for (String name : names) {
      if (!name.equals("*")
          && found.stream().anyMatch(it -> NamePattern.matches(name, it.database()))) {
        throw CommandFailure.usage(
            "%s is ambiguous, because a database has this name. For all collections of that database, write %s. For that collection in all databases, write %s"
                .formatted(name, Shell.word(name + ".*"), Shell.word("*." + name)));
      }
    }
  }

  /** Checks the values of {@code --collections} and {@code --exclude} for {@link #overmatch}. */
  void refuseLongerNames(List<String> collections, List<String> excluded) {
    List<String> exclusions = excluded.stream().map(selection::qualified).toList();
    List<String> wanted = selection.selected(collections);
    for (Namespace name : found.stream().sorted().toList()) {
      String everywhere = Shell.word("*." + name.collection());
      Optional<String> excluding = overmatch(exclusions, name);
      if (excluding.isPresent()) {
        throw CommandFailure.usage(
            "--exclude would also leave out %s, because the * in %s matches dots. To leave it out, add %s to --exclude. To copy it, name each database in --exclude, as in %s"
                .formatted(
                    name,
                    excluding.get(),
                    everywhere,
                    Shell.word(
                        name.database() + "." + Namespace.parse(excluding.get()).collection())));
      }
      Optional<String> selecting = overmatch(wanted, name);
      if (selecting.isPresent() && !NamePattern.matchesAny(exclusions, name.toString())) {
        throw CommandFailure.usage(
            "this command would also copy %s, because the * in %s matches dots. To leave it out, add --exclude %s. To copy it, add %s to --collections"
                .formatted(name, selecting.get(), everywhere, everywhere));
      }
    }
  }

  /**
   * Returns a pattern that matches only because the * of its database extends into the collection's
   * name, as {@code *.orders} matches {@code shop.archive.orders}. Empty if another one means it.
   */
  private static Optional<String> overmatch(List<String> patterns, Namespace name) {
    boolean isMeant =
        patterns.stream()
            .map(Namespace::parse)
            .anyMatch(it ->
                NamePattern.matches(it.database(), name.database())
                    && NamePattern.matches(it.collection(), name.collection()));
    return patterns.stream()
        .filter(it -> !isMeant && NamePattern.matches(it, name.toString()))
        .findFirst();
  }
}
