package dev.millrace.owner;

import java.util.Optional;

/** A sink whose target records the owner of each table. */
public interface OwningSink extends FilledTables {
  /**
   * Claims need {@code fence} first. Empty if the target keeps pipelines apart in a way of its own.
   */
  Optional<OwnerStore> owners();

  /** The same store, only for reading. Empty unless it works before {@code fence}. */
  default Optional<OwnerStore> ownersBeforeFence() {
    return Optional.empty();
  }

  /** Gives the sink the guard that each batch must pass. Called once, before the first batch. */
  void guardWith(TableGuard guard);
}
