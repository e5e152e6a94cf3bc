package dev.millrace.targets.mongodb.client;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Maps source names to target names. An entry for the collection has priority over one for its
 * database. Without an entry, the name stays the same.
 *
 * @param configured maps {@code database} or {@code database.collection} to a name of the same form
 */
public record TargetNames(Map<String, String> configured) {
  public Namespace of(Namespace source) {
    String own = configured.get(source.toString());
    return own != null
        ? Namespace.parse(own)
        : new Namespace(
            configured.getOrDefault(source.database(), source.database()), source.collection());
  }

  /** Returns all source names that map to this target collection. */
  public List<Namespace> sourcesOf(Namespace target) {
    Stream<Namespace> entries =
        configured.keySet().stream()
            .map(name ->
                name.contains(".")
                    ? Namespace.parse(name)
                    : new Namespace(name, target.collection()));
    return Stream.concat(entries, Stream.of(target))
        .filter(source -> of(source).equals(target))
        .distinct()
        .toList();
  }
}
