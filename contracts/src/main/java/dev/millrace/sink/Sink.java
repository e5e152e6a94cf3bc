package dev.millrace.sink;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.SinkParts;
import java.util.Optional;

/**
 * Writes the changes of one pipeline to its target.
 *
 * <p>The engine calls {@link #fence}, and then fills and sends one batch after another. After an
 * error it closes the sink and opens a new one, so a sink need not reconnect. One thread at a time
 * calls the methods, except those that are marked thread-safe.
 *
 * <p>{@link #traits} and {@link #parts} are all that the engine knows of a sink's abilities. No
 * method has a default, so a wrapper cannot forget one.
 */
public interface Sink extends AutoCloseable {
  /**
   * Makes the target reject writes of older terms, if it can, and returns the checkpoint to resume
   * from. Both must happen atomically. The term is a counter that each start and each new leader
   * increments, so this locks out an earlier writer that is still running.
   *
   * <p>If this method throws {@code Fenced}, the engine may call it again with a higher term. If it
   * throws {@code PositionLost}, the engine may call it again with an empty {@code stored}.
   *
   * @param stored the checkpoint from the checkpoint store
   * @return the target's own checkpoint if it is newer than {@code stored}, otherwise {@code
   *     stored}; empty at the first start
   * @throws MillraceException {@code Fenced} with the target's term if that is higher; {@code
   *     PositionLost} if the target has lost data from before the position of {@code stored}
   */
  Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored);

  /** The sink's constants. Thread-safe. */
  SinkTraits traits();

  /**
   * The sink's optional abilities, which are the same in each call. Thread-safe; must not block.
   */
  SinkParts parts();

  /** Returns an empty batch. The engine fills it while the previous batch is in flight. */
  Parcel newParcel();

  /**
   * Whether the sink needs a batch even if it is empty, to store the checkpoint again or to report
   * an error. Called at least once a second while no batch is in flight. Must not block.
   */
  boolean needsParcel();

  /**
   * Closes the sink, and makes a waiting {@link Delivery#await} fail at once with {@code
   * Transient}, even if the target does not respond. Thread-safe.
   */
  @Override
  void close();
}
