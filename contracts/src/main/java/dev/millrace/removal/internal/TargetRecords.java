package dev.millrace.removal.internal;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.owner.OwnerStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The storage that a {@code Removal} needs: one pipeline's records in one target. Nothing is
 * created or changed before {@link #fence}. The methods fail as the target's sink does, and each
 * can be repeated after a kill.
 *
 * <p>A <em>key</em> identifies a table as {@link OwnerStore#tableOf} does.
 */
public interface TargetRecords extends AutoCloseable {
  /** A target without any records. */
  TargetRecords NONE = () -> "the target";

  /**
   * An existing table, collection, index, topic or stream with replicated data.
   *
   * @param key empty if no claim covers it
   * @param label its kind and name, such as {@code table users}
   * @param dropCommands what deletes it; empty if that is unknown
   * @param caution a sentence that the user must read before deleting it; usually empty
   */
  record Table(String key, String label, List<String> dropCommands, String caution) {
    public Table(String key, String label, List<String> dropCommands) {
      this(key, label, dropCommands, "");
    }
  }

  /**
   * What to delete besides the commit point and the freshness, which are always deleted.
   *
   * @param includesPosition whether to delete the checkpoint, with the suspensions and all else
   *     that only a pipeline that resumes from it needs
   * @param vacated the keys of the pipeline's tables that no longer exist. Their names and columns
   *     are deleted, and the {@code Removal} deletes their claims
   */
  record Deletion(boolean includesPosition, Set<String> vacated) {}

  /** The target's name for messages. It contains no secret. */
  String name();

  /** The term that the target enforces, and its own copy of the checkpoint. */
  default Optional<Stored> read() {
    return Optional.empty();
  }

  /** Empty if the target records no owners. */
  default Optional<OwnerStore> owners() {
    return Optional.empty();
  }

  /** The keys of dropped tables that still have records, whether or not they have a claim. */
  default Set<String> formerTables() {
    return Set.of();
  }

  /**
   * Lists the pipeline's data in an order in which it can be dropped.
   *
   * @param keys the tables that the pipeline owns or shares; empty if the target records no owners
   */
  default List<Table> tables(Set<String> keys) {
    return List.of();
  }

  /** Whether the target keeps the checkpoint in a way that Millrace cannot delete. */
  default boolean keepsPosition() {
    return false;
  }

  default boolean keepsDeadLetters() {
    return false;
  }

  /**
   * Counts what {@link #delete} would delete. It leaves out the checkpoint, the audit's progress
   * and the dead letters, which the {@code Removal} counts.
   */
  default Map<RecordKind, Long> count(Deletion deletion) {
    return Map.of();
  }

  /**
   * Whether the target is a log whose last {@code commit} event calls the data consistent.
   *
   * @param stored the pipeline's checkpoint
   */
  default boolean hasCommitEvent(Checkpoint stored) {
    return false;
  }

  /** Appends a {@code commit} event that withdraws the last one, which consumers have read. */
  default void withdrawCommitEvent(Term term, Checkpoint stored, Change.Committed withdrawal) {}

  /** Sentences about further records that stay, and how the user removes them. */
  default List<String> notes() {
    return List.of();
  }

  /**
   * Rejects the writes of older terms, and makes {@link #owners} writable. Unlike a sink's fence,
   * it must not touch the rows, and must work if tables are missing.
   */
  default void fence(Term term) {}

  /**
   * Deletes atomically, or the checkpoint first. Otherwise a start after a kill could resume
   * without knowing what its tables lack.
   */
  default void delete(Term term, Deletion deletion) {}

  /** Deletes the pipeline's {@code Writer}, which has no claim left. */
  default void deleteWriter() {}

  @Override
  default void close() {}
}
