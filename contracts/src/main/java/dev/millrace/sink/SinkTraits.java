package dev.millrace.sink;

import dev.millrace.model.Change;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The constants of a {@link Sink}: how it stores changes, and which changes it needs. Start from
 * {@link #NONE}.
 *
 * @param batchInterval how long after a batch the engine collects changes for the next one, because
 *     small batches are costly for the target. A full batch, a snapshot, a commit point or a stop
 *     ends the wait. Such a target also gets fewer commit points during a backlog
 */
public record SinkTraits(Set<Flag> flags, Duration batchInterval) {
  public static final SinkTraits NONE = new SinkTraits(Set.of(), Duration.ZERO);

  /** Something that is true of a sink. */
  public enum Flag {
    /**
     * The target stores each batch and its checkpoint atomically. Otherwise the last batches can
     * arrive again after a crash.
     */
    KEEPS_CHECKPOINT,

    /**
     * What the target has of a collection stays valid under the new name after {@link
     * Change.Renamed}. Otherwise the engine takes a snapshot of the renamed collection.
     */
    MOVES_RENAMED,

    /**
     * When a snapshot ends, the sink itself deletes the rows that the snapshot did not find.
     * Otherwise it only announces that end.
     */
    SWEEPS,

    /**
     * The sink obeys {@link Change.Reset#keepsRows} and {@link Change.Swept#keepsRows}, which
     * forbid removing rows whose documents no longer exist. Otherwise the engine sends neither
     * {@code Reset} nor {@code Swept} for a snapshot that must keep such rows, except for the
     * {@code Reset} that ends a suspension.
     */
    HANDLES_KEPT_ROWS,

    /**
     * Every snapshot must begin with {@link Change.Reset} and end with {@link Change.Swept}.
     * Otherwise only a snapshot that replaces existing rows does.
     */
    NEEDS_SNAPSHOT_MARKERS,

    /**
     * A snapshot without documents must end with {@link Change.Created}, so that the sink can
     * create a table. Otherwise the sink may never learn of an empty collection.
     */
    NEEDS_EMPTY_COLLECTIONS,

    /**
     * Consumers depend on the order of different documents, as those of an outbox do. The stream
     * then waits for snapshots, which read each collection in the order of {@code _id}. A snapshot
     * document may already reflect a change whose event is delivered after it.
     */
    NEEDS_ORDERED_SNAPSHOTS,

    /**
     * In spite of {@link #NEEDS_ORDERED_SNAPSHOTS}, the stream does not wait for a snapshot that
     * follows earlier records, as after a rename. An update can then precede its document, but
     * never takes its place.
     */
    STREAMS_DURING_LATER_SNAPSHOTS
  }

  public SinkTraits {
    flags = Set.copyOf(flags);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public SinkTraits with(Flag... further) {
    Set<Flag> all = new HashSet<>(flags);
    all.addAll(List.of(further));
    return new SinkTraits(all, batchInterval);
  }

  public SinkTraits withIf(boolean condition, Flag... further) {
    return condition ? with(further) : this;
  }

  public SinkTraits withBatchInterval(Duration interval) {
    return new SinkTraits(flags, interval);
  }
}
