package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.Set;

/** What a target tells {@link OccupiedTables} about the tables that exist in it. */
@FunctionalInterface
public interface FilledTables {

  /**
   * Finds the tables that these collections have or would get, if they have rows or cannot store
   * documents. Changes nothing, and is called as the methods of an {@link OwnerStore} are.
   *
   * @param includesRecorded whether to look into the tables that the target's list of Millrace's
   *     tables has for these collections
   */
  Map<Namespace, FilledTable> filledTables(Set<Namespace> collections, boolean includesRecorded);
}
