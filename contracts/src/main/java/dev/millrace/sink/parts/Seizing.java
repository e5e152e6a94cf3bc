package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.Set;

/** The part of a sink that keeps pipelines apart without an {@code OwnerStore}. */
@FunctionalInterface
public interface Seizing {
  /**
   * Makes the present rows of these collections the pipeline's own, for {@code --overwrite}. Called
   * after {@code fence}, and before the first batch.
   *
   * @param keepsRows whether the pipeline keeps rows of deleted documents, so that none may be
   *     removed
   * @return the collections that still have other writers' rows, and need a snapshot
   */
  Set<Namespace> seize(Set<Namespace> collections, boolean keepsRows);
}
