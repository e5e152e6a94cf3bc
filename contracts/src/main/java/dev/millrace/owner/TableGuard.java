package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.table.TableStep;
import java.util.List;
import java.util.Set;

/**
 * Keeps a pipeline's batches away from the tables of other pipelines and programs. For each batch,
 * the writing thread calls {@link #admit}, applies only the returned steps, calls {@link #settle}
 * in the same transaction, and then {@link #committed}.
 */
public interface TableGuard {
  /** The guard of a sink without recorded owners, or whose writes are rolled back. */
  TableGuard NONE = (steps, checkpoint) -> steps;

  /**
   * Claims the tables that the batch needs, and returns its steps without all that would change
   * another pipeline's rows. It uses the {@link OwnerStore}, so no transaction may be open.
   *
   * @param checkpoint the checkpoint at the end of the batch
   */
  List<TableStep> admit(List<TableStep> steps, Checkpoint checkpoint);

  /**
   * The collections whose tables have passed to this pipeline since its last stored batch. The
   * target has not compared them with the settings at the start, because they were foreign then.
   */
  default Set<Namespace> inherited() {
    return Set.of();
  }

  /** Suspends the collections whose steps were left out. A repeated transaction calls it again. */
  default void settle(Suspensions suspensions, Checkpoint checkpoint) {}

  /** Call it when the target has stored the batch. It uses the {@link OwnerStore}. */
  default void committed() {}

  /**
   * Whether work that names no single table, such as the drop of a database, may change this one.
   */
  default boolean ownsAlone(Namespace collection) {
    return true;
  }

  /** Whether another pipeline writes to one of this pipeline's tables. */
  default boolean sharesAny() {
    return false;
  }

  /** The collections that the pipeline follows and has claimed tables for. */
  default Set<Namespace> claimed() {
    return Set.of();
  }
}
