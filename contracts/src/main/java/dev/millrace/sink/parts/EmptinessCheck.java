package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.Set;

/** Finds tables that another program may have emptied, so that they get a new snapshot. */
@FunctionalInterface
public interface EmptinessCheck {
  /**
   * Called at each start, after {@code fence}, so it must be fast for thousands of collections.
   *
   * @return for each collection, whether its table is empty, or a child table that should have
   *     rows. Omits those whose table is missing or cannot be read.
   */
  Map<Namespace, Boolean> areEmpty(Set<Namespace> collections);
}
