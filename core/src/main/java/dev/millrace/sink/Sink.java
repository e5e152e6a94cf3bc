package dev.millrace.sink;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * The second seam: where changes go. An open sink belongs to one thread, but for {@link #close},
 * which any thread may call and which makes a waiting {@link Delivery#await} fail at once, with
 * {@code Transient}, whatever the target does. It is opened, fenced, and then filled; after any
 * failure it is closed and another one opened.
 *
 * <p>What the engine does otherwise for one sink than for another follows from four answers alone,
 * {@link #keepsCheckpoint}, {@link #movesRenamed}, {@link #copiesBeside} and {@link
 * #needsSnapshotMarkers}. A sink that keeps the checkpoint with its rows may also be the pipeline's
 * {@code CheckpointStore}; it is one more class then, over the same tables. CONTRIBUTING says what
 * else is to be written for a new sink.
 */
public interface Sink extends AutoCloseable {
  /**
   * Shuts the door behind every older term, as far as the sink can, and says from where to go on.
   * Fence and state are read as one: nothing of an older term can come between. Called once before
   * anything else, and again on the same open sink where that failed: with a higher term after
   * {@code Fenced}, with nothing stored after {@code PositionLost}.
   *
   * @param stored what the checkpoint store has
   * @return the checkpoint that holds: the sink's own where it keeps one with its rows and that one
   *     supersedes the stored one, else the stored one; empty for a first start
   * @throws MillraceException {@code Fenced} when a higher term was here already, and its {@code
   *     by} is that term; {@code PositionLost} when the sink no longer has what the stored
   *     checkpoint says that it has
   */
  Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored);

  /**
   * Does what a start does, as far as that changes nothing and shuts nobody out: for who may have
   * to take over, as code is slow when it runs for the first time. Instead of {@link #fence}, on a
   * sink that is closed then.
   *
   * @param term who runs the pipeline at present
   * @param stored what the checkpoint store has
   * @param changes to be converted
   */
  default void rehearse(
      Term term, Optional<Checkpoint> stored, Iterator<? extends Change> changes) {
    changes.forEachRemaining(newParcel()::add);
  }

  /**
   * Whether the checkpoint of a parcel becomes durable with its changes. Where not, it is durable
   * only once the checkpoint store has it.
   */
  boolean keepsCheckpoint();

  /**
   * Whether rows of this collection can be copied while its changes are delivered. Where not, it is
   * copied first and streamed after, and the {@link Change.Reset} that begins the copy must empty
   * what is there: nothing could tell old rows from new at its end. True for what the sink began
   * itself and for what is not there yet: only what it found may lack what that takes. Asked after
   * {@link #fence}, also while a parcel is under way, and once for each collection.
   */
  default boolean copiesBeside(Namespace namespace) {
    return true;
  }

  /**
   * Those of these collections that {@link #copiesBeside} is false for. The first snapshot asks
   * this instead, so that a target need not send requests for each of thousands.
   */
  default Set<Namespace> copiesFirst(Set<Namespace> collections) {
    return collections.stream().filter(it -> !copiesBeside(it)).collect(Collectors.toSet());
  }

  /**
   * Whether the documents of a renamed collection are known by its new name once the {@link
   * Change.Renamed} is delivered. Where not, a snapshot of the collection follows. Asked once,
   * after {@link #fence}.
   */
  default boolean movesRenamed() {
    return keepsCheckpoint();
  }

  /**
   * Whether every snapshot of a collection begins with a {@link Change.Reset} and ends with a
   * {@link Change.Swept}. Otherwise only one does that replaces rows of an earlier one.
   */
  default boolean needsSnapshotMarkers() {
    return false;
  }

  /**
   * The collections of which it may have rows, whoever wrote them. Asked after {@link #fence} where
   * nothing is known of what was copied, as where the position was lost and the tables were not:
   * what was deleted meanwhile is then to be found, and removed. None for a log, whose readers keep
   * what they have themselves.
   */
  default Set<Namespace> collections() {
    return Set.of();
  }

  /**
   * How many values did not fit the columns for their fields, since the sink was opened; any
   * thread.
   */
  default long mismatches() {
    return 0;
  }

  /**
   * How many documents there are whose newest state it could not take and keeps aside, as far as is
   * known; any thread.
   */
  default long deadLetters() {
    return 0;
  }

  /**
   * Some of the documents that {@link #deadLetters} counts, by their {@code _id}s: a thousand at
   * most, and other ones with every call, until all had their turn. The engine reads them again and
   * sends them as {@link Change.Renewed}. None where trying again by itself cannot help. Asked
   * after {@link #fence}, also while a parcel is under way.
   */
  default Map<Namespace, List<BsonValue>> rejected() {
    return Map.of();
  }

  /**
   * The collections whose changes it leaves out at present, because their tables reject writes:
   * each with the reason, and what a person does about it. All other collections continue. Any
   * thread.
   *
   * <p>A sink that names any keeps the checkpoint with its rows, and what it leaves out is never
   * forgotten:
   *
   * <ul>
   *   <li>That a collection is suspended becomes durable in the same unit as the first change that
   *       is left out, with the position of that unit's checkpoint. {@link #fence} finds it again.
   *   <li>From then on everything of that collection is left out, until a {@link Change.Reset}
   *       comes whose generation's {@code since} is not before that position's time: all that was
   *       left out lies before it, so the copy that begins with it has all of that, and its sweep
   *       reaches every row. An older one is left out as well. In the unit that applies the reset
   *       the collection is no longer suspended; it may be again with the next change.
   *   <li>A drop ends it as well, where the rows go. A rename that succeeds takes it along.
   *   <li>A consistent {@link Change.Committed} is written as not consistent while any collection
   *       is suspended that the checkpoint beside it has as pending, copied or not at all: the
   *       engine may have said it before it knew.
   * </ul>
   *
   * <p>The engine reads this after each parcel, has these collections copied again, and begins with
   * that after a pause that grows: so a sink need not try by itself. It must not suspend where the
   * checkpoint has no active copy: nothing could be read again.
   */
  default Map<Namespace, String> suspended() {
    return Map.of();
  }

  /**
   * Whether to send a parcel although no change is waiting: the sink has to store the checkpoint
   * again, or has found a failure that this parcel reports. Asked at least once a second while no
   * parcel is under way, so it must not wait.
   */
  default boolean needsParcel() {
    return false;
  }

  /** An empty parcel to fill; at most one is filled while one is under way. */
  Parcel newParcel();

  @Override
  void close();
}
