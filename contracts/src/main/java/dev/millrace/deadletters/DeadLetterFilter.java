package dev.millrace.deadletters;

import dev.millrace.model.Namespace;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Selects dead letters.
 *
 * @param collections empty for all collections
 * @param id empty for all documents
 */
public record DeadLetterFilter(Set<Namespace> collections, Optional<String> id) {
  public static final DeadLetterFilter ALL = new DeadLetterFilter(Set.of(), Optional.empty());

  public boolean has(DeadLetterId address) {
    return (collections.isEmpty() || collections.contains(address.namespace()))
        && id.map(address.id()::equals).orElse(true);
  }

  /**
   * Creates a filter from the user's options.
   *
   * @param database the database of the pipeline; empty if it replicates several
   * @param collection {@code collection} or {@code database.collection}; empty for all
   * @param id the id of a dead letter; empty for all
   * @return empty if a collection is given, but neither its name nor {@code database} names a
   *     database
   */
  public static Optional<DeadLetterFilter> of(
      Optional<String> database, Optional<String> collection, Optional<String> id) {
    Set<Namespace> namespaces = new LinkedHashSet<>();
    if (collection.isPresent()) {
      String name = collection.get();
      database.ifPresent(followed -> namespaces.add(new Namespace(followed, name)));
      int dot = name.indexOf('.');
      if (dot > 0 && database.map(name.substring(0, dot)::equals).orElse(true)) {
        namespaces.add(Namespace.parse(name));
      }
      if (namespaces.isEmpty()) {
        return Optional.empty();
      }
    }
    return Optional.of(new DeadLetterFilter(namespaces, id));
  }
}
