package dev.millrace.sink.parts;

import dev.millrace.model.Checkpoint;
import java.time.Duration;

/**
 * The part of a sink for which commits are expensive, so it collects many batches and commits them
 * together. {@code Delivery.await} then only means "written": the batch is neither visible nor
 * durable. Until {@link #commit} returns, the engine saves no position, counts the changes as lag,
 * and shows no snapshot as done. Closing the sink discards the uncommitted batches. Such a sink has
 * the flag {@code KEEPS_CHECKPOINT}.
 *
 * <p>The engine commits when {@code commitInterval} has passed or {@code needsCommit} is true. It
 * also commits when the target becomes consistent with the source or ceases to be (as at the end or
 * start of a snapshot), when an operator's request waits for its changes to be stored, and before
 * the pipeline stops.
 */
public interface Commits {
  /** The longest time that a written batch waits for its commit to begin. */
  Duration commitInterval();

  /**
   * Whether the written batches should be committed early, for example because of their size. Must
   * not block.
   */
  boolean needsCommit();

  /**
   * Stores all written batches and the checkpoint of the last batch atomically, and then makes them
   * visible to readers. The engine calls this only if at least one batch was written, and no write
   * is still running.
   *
   * @return that checkpoint, in which the sink may set {@code Checkpoint.mark}: a text of its own
   *     that it gets back at the next start
   * @throws dev.millrace.model.MillraceException for the same failures as {@code Delivery.await}
   */
  Checkpoint commit();
}
