package dev.millrace.checkpoint;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import java.time.Instant;
import java.util.Optional;
import org.bson.BsonTimestamp;

/**
 * Stores the {@link Term} and the checkpoint of one pipeline.
 *
 * <p>Calls come one at a time, but from different threads. Any thread may call {@link #close};
 * running and later calls then fail with {@code Transient}. The engine keeps a store open after
 * transient errors, so the store must reconnect by itself.
 */
public interface CheckpointStore extends AutoCloseable {
  /**
   * The code of a {@code Transient} error of {@link #save} that restarts the pipeline. It means
   * that the store is in the target, and the target lacks batches that the checkpoint covers.
   */
  String TARGET_BEHIND = "MR-SINK-BEHIND";

  /** Increments the term and reads the checkpoint, in one atomic operation. */
  Begun begin(Holder holder);

  /**
   * As {@link #begin}, for a command that has decided on what it read in the term {@code seen}. The
   * default ignores {@code seen}, which suits only a store that keeps no term of its own.
   *
   * @param seen {@link Term#NONE} if the store had no state
   * @throws MillraceException {@code Fenced} if the store has another term
   */
  default Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(holder);
  }

  /**
   * Whether {@link #begin} stores a {@link StoredStop}, and then refuses each {@link Owner} until
   * the stop's term is released.
   */
  default boolean keepsStops() {
    return false;
  }

  /** Whether the store can answer while the target is down. */
  default boolean isApartFromTarget() {
    return false;
  }

  /**
   * Returns the store that suffices to read the holder, and to store or lift a stop. It may answer
   * although this one cannot. It is usable until this store is closed.
   */
  default CheckpointStore keeperOfHolder() {
    return this;
  }

  /**
   * Reads the checkpoint for a retry within the same term.
   *
   * @throws MillraceException {@code Fenced} if a newer term exists
   */
  Begun resume(Term term);

  /**
   * Saves a checkpoint if its term is still the newest. The sink may store checkpoints in the same
   * place, and is then usually ahead. This method must not overwrite a later checkpoint of the same
   * term.
   *
   * @return the cluster time of the write if the store is in the source MongoDB; otherwise empty.
   *     The engine uses it to avoid saving a position that only this write has advanced
   * @throws MillraceException {@code Fenced} if a newer term exists; {@code Transient} if a retry
   *     may succeed
   */
  Optional<BsonTimestamp> save(Checkpoint checkpoint);

  /**
   * Whether a save is costly, as one that commits to an Iceberg table or wakes a server. If so, an
   * idle pipeline saves its position only often enough to keep it within the oplog, unless other
   * work, such as a snapshot, waits for the save.
   */
  default boolean hasCostlySaves() {
    return false;
  }

  /**
   * Whether the pipeline's sink writes the checkpoint of each batch to this very store, and checks
   * the term as it does so. The engine then need not {@link #save} such a checkpoint.
   */
  default boolean isWrittenBySink() {
    return false;
  }

  /** Whether a process that runs the pipeline is connected to the store; empty if unknown. */
  default Optional<Boolean> isOwnerConnected() {
    return Optional.empty();
  }

  /** Returns the place for the audit's progress, which is usable until this store is closed. */
  default Optional<AuditStore> audit() {
    return Optional.empty();
  }

  /** Reads the state without changing or creating anything; empty if the pipeline never ran. */
  Optional<Stored> read();

  /**
   * Tests, without changing anything, whether a position could be saved.
   *
   * @throws MillraceException if not
   */
  default void rehearse() {}

  /**
   * Deletes the checkpoint, and keeps the term and its holder. A store whose state the sink writes
   * too may leave that to the removal of the target's records, as the default does.
   *
   * @throws MillraceException {@code Fenced} if a newer term exists
   */
  default void deleteCheckpoint(Term term) {}

  /**
   * Records that the owner of this term has shut down, or lifts its stop. Does nothing if a newer
   * term exists.
   */
  void release(Term term);

  @Override
  void close();

  /** The outcome of {@link #begin} and {@link #resume}. */
  record Begun(Term term, Optional<Checkpoint> checkpoint) {}

  /**
   * The outcome of {@link #read}.
   *
   * @param holder empty if the term was released, or the store keeps no holders
   */
  record Stored(Term term, Optional<Checkpoint> checkpoint, Optional<Holder> holder) {
    /** The holder, if it is a process. */
    public Optional<Owner> owner() {
      return holder.filter(Owner.class::isInstance).map(Owner.class::cast);
    }

    /** The holder, if it is a stop. */
    public Optional<StoredStop> stop() {
      return holder.filter(StoredStop.class::isInstance).map(StoredStop.class::cast);
    }
  }

  /** What a term was taken for: a process, or a stop on request. */
  sealed interface Holder permits Owner, StoredStop {}

  /**
   * The process that runs the pipeline. {@code position set} checks whether it is still running.
   *
   * @param instance unique to one process
   * @param address its HTTP server as {@code host:port}; empty if it has none
   */
  record Owner(String instance, String address) implements Holder {}

  /**
   * A stop on request. Taking a term for it fences the pipeline's last writer, and needs no further
   * record.
   *
   * @param time when the operator stopped the pipeline
   */
  record StoredStop(Instant time) implements Holder {}
}
