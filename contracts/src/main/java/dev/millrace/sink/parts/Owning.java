package dev.millrace.sink.parts;

import dev.millrace.owner.FilledTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.TableGuard;

/** The part of a sink whose target records which pipeline owns each table. */
public interface Owning extends FilledTables {
  /** Claims need {@code fence} first. */
  OwnerStore owners();

  /** Whether {@link #owners} can already be read before {@code fence}. */
  boolean isReadableBeforeFence();

  /**
   * Gives the sink the guard that each batch must pass. The guard depends on the owners that the
   * fenced sink has read, so it cannot be part of the sink's context. Called once, before the first
   * batch.
   */
  void guardWith(TableGuard guard);
}
