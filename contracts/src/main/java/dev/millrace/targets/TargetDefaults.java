package dev.millrace.targets;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.table.DeclaredTypes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What Millrace assumes of a {@link Target} that implements only the required methods. */
public interface TargetDefaults {
  /** Returns a cheap test of whether the server responds, for health checks. */
  default Probe probe() {
    return () -> true;
  }

  /** Returns a warning if the first start of the pipeline would delete existing data. */
  default Optional<Finding> existingRows(String pipeline) {
    return Optional.empty();
  }

  /** As {@link #existingRows(String)}, for a warning that depends on the source's settings. */
  default Optional<Finding> existingRows(String pipeline, DeclaredTypes types) {
    return existingRows(pipeline);
  }

  /**
   * Finds data that the pipeline did not write, and would replace or delete. Changes nothing. By
   * default, if {@link #existingRows} returns a warning, every collection that is not in {@code
   * recorded} is assumed to have such data.
   *
   * @param collections the collections that the pipeline is about to write
   * @param recorded the collections that the pipeline's checkpoint already lists
   * @return for each collection with such data, where the data is, such as {@code table users}
   */
  default Map<Namespace, String> foreignRows(
      String pipeline, Set<Namespace> collections, Set<Namespace> recorded) {
    return existingRows(pipeline).isEmpty()
        ? Map.of()
        : collections.stream()
            .filter(it -> !recorded.contains(it))
            .collect(Collectors.toMap(it -> it, Namespace::toString));
  }

  /**
   * Finds the entries of a mapping of names that apply to none of these collections. The collection
   * that such an entry was meant for keeps its name, and can replace data that the user wants to
   * keep.
   *
   * @return the keys of these entries, by their setting; empty if there are none
   */
  default Map<String, Set<String>> unusedMappings(Set<Namespace> collections) {
    return Map.of();
  }
}
