package dev.millrace.sink.batch;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;

/**
 * A batch of changes in the target's format; "parcel" is only this API's name for a batch. One
 * thread fills the batch while the previous batch is still being written ("in flight"). A batch is
 * sent at most once.
 */
public interface Parcel {
  /**
   * Converts a change and adds it, without keeping a reference to its bytes. After an error, the
   * batch must be unchanged, because it may still be sent.
   *
   * @throws MillraceException {@code Fatal} if the sink can never accept this change
   */
  void add(Change change);

  /** How many changes were added. */
  int changes();

  /** The size of the converted changes. */
  long bytes();

  /** Whether the batch has reached its preferred size. Never true for an empty batch. */
  boolean isFull();

  /**
   * How many more changes the batch can accept at most. The engine uses this room to fill a batch
   * beyond its preferred size, so that a transaction of the source is not split. By default a full
   * batch has no room; override that if the target stores batches atomically.
   */
  default int room() {
    return isFull() ? 0 : Integer.MAX_VALUE;
  }

  /**
   * Whether the batch is so large that adding more changes might make it fail in the target.
   *
   * <p>The engine has two reasons to add changes to a full batch. To complete a transaction of the
   * source, it goes by {@link #room} alone. To complete a group of updates whose documents were
   * looked up together, it goes by this method alone. Splitting such a group is the lesser harm, so
   * override this method if the target has a limit that only a transaction may exceed.
   */
  default boolean isOverfull() {
    return room() == 0;
  }

  /**
   * Lets the target begin work on this batch while the previous batch is in flight. Nothing may
   * become visible or durable before {@link #send}, because the engine may still discard the batch.
   * Called at most once, after the last {@link #add}.
   *
   * @throws MillraceException for the same failures as {@link Delivery#await}
   */
  default void sendAhead() {}

  /**
   * Starts writing the batch. The previous batch is already stored. A sink that keeps the
   * checkpoint stores {@code through}, the checkpoint after this batch, atomically with the
   * changes. It must store the checkpoint even if the batch is empty.
   *
   * @throws MillraceException for the same failures as {@link Delivery#await}
   */
  Delivery send(Checkpoint through);
}
