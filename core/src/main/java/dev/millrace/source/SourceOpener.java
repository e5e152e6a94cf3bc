package dev.millrace.source;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import java.util.Optional;

/** Opens a {@link Source}, with connections of its own, each time one is needed. */
public interface SourceOpener {
  /**
   * Opens after the checkpoint's position or, where there is none, where {@code first} says.
   *
   * @param edits what was changed of the scope while running
   * @throws MillraceException with {@code PositionLost} when the source's history no longer reaches
   *     back so far; {@code Fatal} when the position is of another deployment or of the future, or
   *     when the source cannot be followed at all
   */
  Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits);

  /**
   * Begins to connect, for a caller that has yet to find out where to open. It neither waits nor
   * fails.
   */
  default Connecting connect() {
    return this::open;
  }

  /** A connection in the making, for one source. For one thread. */
  interface Connecting extends AutoCloseable {
    /** As {@link SourceOpener#open}; also throws what went wrong while connecting. */
    Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits);

    /** Gives the connection up, unless a source has it. Does not wait. */
    @Override
    default void close() {}
  }

  /**
   * Opens what copies are read with.
   *
   * @param edits what was changed of the scope while running
   */
  CopySource copying(CopyState.Edits edits);
}
