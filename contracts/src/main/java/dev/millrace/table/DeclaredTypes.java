package dev.millrace.table;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What the source knows about the fields of its collections, for targets that give them columns.
 */
@FunctionalInterface
public interface DeclaredTypes extends AutoCloseable {
  /** Declares no types for any collection. */
  DeclaredTypes NONE = namespace -> Map.of();

  /**
   * Returns the declared types of top-level fields, by name; empty if none are known. Never throws.
   */
  Map<String, ColumnType> of(Namespace namespace);

  /**
   * Some random documents as the pipeline would deliver them: filtered, projected, and without
   * private values. Empty if they cannot be read within a few seconds. Never throws.
   */
  default List<RawValue> sample(Namespace namespace) {
    return List.of();
  }

  /**
   * Returns those of the fields in which some document has a number with a fraction. The search
   * ends after a few seconds, so it can miss some in a large collection. Never throws.
   *
   * @param paths dotted paths
   */
  default Set<String> withFractions(Namespace namespace, Set<String> paths) {
    return Set.of();
  }

  /**
   * Finds the types of a field's values in all documents, apart from null. The search can read the
   * whole collection, so it runs in the background. The result is empty if the source cannot tell,
   * and never an exception. While a field still has all of several types that an earlier call has
   * found, the result can lack a further one.
   *
   * @param array for a field of a child table, the array's path; otherwise empty
   * @param field its path in the document, or in each element of the array
   */
  default CompletableFuture<Optional<Set<ColumnType>>> typesOf(
      Namespace namespace, String array, String field) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** The paths of the fields with a 2dsphere index; empty if none are known. Never throws. */
  default Set<String> geoPaths(Namespace namespace) {
    return Set.of();
  }

  /** The paths of the collection's private fields, as the configuration has them. */
  default List<String> privatePaths(Namespace namespace) {
    return List.of();
  }

  /**
   * Whether the collection stores no post-images or the pipeline uses lookups instead, so that an
   * update can arrive with a later state of its document. False if that is unknown. Never throws.
   */
  default boolean lacksPostImages(Namespace namespace) {
    return false;
  }

  /** Whether the pipeline reads views, whose compound ids are usually the keys of groups. */
  default boolean readsViews() {
    return false;
  }

  /** Whether the pipeline can have collections of the same name in different databases. */
  default boolean hasSeveralDatabases() {
    return false;
  }

  /**
   * Lists the existing collections of a pipeline that {@link #hasSeveralDatabases}.
   *
   * @throws dev.millrace.model.MillraceException if the source does not answer
   */
  default Set<Namespace> collections() {
    return Set.of();
  }

  /**
   * False if the pipeline is known not to replicate this collection. Its table may then belong to
   * another pipeline.
   *
   * @param edits the collections that an operator has added to the configured ones, or removed
   */
  default boolean replicates(Namespace namespace, CopyState.Edits edits) {
    return true;
  }

  /**
   * Whether the pipeline does not replicate deletes or drops, so that the target keeps rows whose
   * documents no longer exist.
   */
  default boolean omitsDeletes() {
    return false;
  }

  @Override
  default void close() {}
}
