package dev.millrace.source;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import java.util.Optional;

/** Opens a {@link Source}, with connections of its own, each time one is needed. */
public interface SourceOpener {
  /**
   * Opens the stream after the checkpoint or, without one, at {@code first}.
   *
   * @param edits the collections that operators have added or removed
   * @throws MillraceException {@code PositionLost} if the oplog no longer has the position; {@code
   *     Fatal} if the position is of another deployment or in the future, or if the source has no
   *     change streams
   */
  Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits);

  /** Starts connecting before the position is known. Neither blocks nor fails. */
  default Connecting connect() {
    return this::open;
  }

  /** A pending connection for one source. Not thread-safe. */
  interface Connecting extends AutoCloseable {
    /** As {@link SourceOpener#open}; also throws what went wrong while connecting. */
    Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits);

    /** Closes the connection, unless {@link #open} has passed it to a source. Does not block. */
    @Override
    default void close() {}
  }

  /**
   * Opens the reader for snapshots.
   *
   * @param edits the collections that operators have added or removed
   */
  CopySource copying(CopyState.Edits edits);

  /**
   * Describes the source without a connection.
   *
   * @param edits the collections that operators have added or removed
   */
  Origin origin(CopyState.Edits edits);
}
