package dev.millrace.internal.owner;

import dev.millrace.model.Namespace;
import java.util.Set;

/** A sink that keeps pipelines apart without an {@link OwnerStore}. */
public interface SeizingSink {
  /**
   * Makes the present rows of these collections the pipeline's own, for {@code --overwrite}. Called
   * after {@code fence}, and before the first batch.
   *
   * @return the collections whose snapshots must remove other writers' rows
   */
  Set<Namespace> seize(Set<Namespace> collections);
}
