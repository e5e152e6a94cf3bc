package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Finding;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Nearest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds names in {@code private.collections} that match no collection: a misspelt one hides
 * nothing.
 */
final class UnusedPrivateFields {
  private UnusedPrivateFields() {}

  /** A warning for each such name; none if the user may not list collections. */
  static List<Finding> find(MongoClient client, MongoSourceOptions options) {
    Scope scope = options.scope();
    Set<String> patterns = new TreeSet<>();
    options.privateFields().fields().forEach(field -> patterns.add(field.collections()));
    patterns.remove("*");
    // The configuration gives a name that begins with its database in both forms.
    patterns.removeAll(
        options.privateFields().fields().stream()
            .map(field -> scope.database() + "." + field.collections())
            .toList());
    if (patterns.isEmpty()) {
      return List.of();
    }
    try {
      List<String> names = names(client, scope);
      return patterns.stream()
          .filter(pattern -> names.stream().noneMatch(name -> NamePattern.matches(pattern, name)))
          .map(pattern ->
              Finding.warning(
                  "MR-PRIVATE-UNUSED",
                  "fields that are meant to be private may reach the target readable, because %s in `private.collections` matches no collection: %s"
                      .formatted(
                          pattern,
                          Nearest.to(pattern, names)
                              .map("did you mean %s?"::formatted)
                              .orElse("correct it, unless the collection is created later"))))
          .toList();
    } catch (MongoCommandException notAllowed) {
      MongoFailures.throwIfWorthRetrying(notAllowed);
      return List.of();
    }
  }

  /** As the configuration spells them. */
  private static List<String> names(MongoClient client, Scope scope) {
    String only = scope.database();
    List<String> names = new ArrayList<>();
    for (String database :
        only != null ? List.of(only) : client.listDatabaseNames().into(new ArrayList<>())) {
      if (scope.includesDatabase(database)) {
        client
            .getDatabase(database)
            .listCollectionNames()
            .authorizedCollections(true)
            .map(name -> only != null ? name : database + "." + name)
            .into(names);
      }
    }
    return names;
  }
}
