package dev.millrace.cli.copy;

import dev.millrace.config.CollectionNames;
import dev.millrace.config.SourceConfig;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a name in the arguments that selects nothing. Unlike {@code millrace run}, a copy does not
 * wait for collections to be created.
 */
final class NothingToCopy {
  private static final String EMPTIED =
      "If it was emptied after an earlier copy, the target still has that copy's rows, and --overwrite DELETES them";

  private NothingToCopy() {}

  /** Returns the error message; empty if each name matches one of these collections. */
  static Optional<String> reason(SourceConfig source, Set<Namespace> found) {
    return source.database().isPresent()
        ? inDatabase(source.database().get(), source.collections(), found)
        : inDatabases(source.collections(), found);
  }

  private static Optional<String> inDatabase(
      String database, List<String> collections, Set<Namespace> found) {
    for (String wanted : collections) {
      List<String> spellings =
          CollectionNames.withAndWithoutDatabase(List.of(wanted), Optional.of(database));
      if (found.stream().noneMatch(it -> NamePattern.matchesAny(spellings, it.collection()))) {
        return Optional.of(
            "database %s has no collection to copy that matches %s: correct --collections"
                .formatted(database, wanted));
      }
    }
    if (!found.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "database %s does not exist, or has only views, time series and excluded collections: correct its name or --exclude. %s"
            .formatted(database, EMPTIED));
  }

  /** A tenant may lack one of the collections, so the two parts of a name are checked apart. */
  private static Optional<String> inDatabases(List<String> collections, Set<Namespace> found) {
    for (Namespace wanted : collections.stream().map(Namespace::parse).toList()) {
      if (found.stream().noneMatch(it -> NamePattern.matches(wanted.database(), it.database()))) {
        return Optional.of(
            "no database that matches %s has a collection to copy: correct --databases, --collections or --exclude. %s"
                .formatted(wanted.database(), EMPTIED));
      }
      if (found.stream()
          .noneMatch(it -> NamePattern.matches(wanted.collection(), it.collection()))) {
        return Optional.of(
            "no database has a collection to copy that matches %s: correct --collections"
                .formatted(wanted.collection()));
      }
    }
    return found.isEmpty()
        ? Optional.of(
            "MongoDB has no collection to copy that its user may read: correct SOURCE or --exclude. "
                + EMPTIED)
        : Optional.empty();
  }
}
