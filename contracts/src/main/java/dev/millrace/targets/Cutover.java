package dev.millrace.targets;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The target's part of {@code millrace cutover}. A <em>cut-over</em> is the switch of the
 * applications from the source to the target. The command itself waits for the last change and
 * compares the documents. It calls {@link #prepare}, {@link #end}, {@link #turnOn} and {@link
 * #complete} in this order. It may crash in any of them, so each must be safe to repeat.
 *
 * <p>Not thread-safe. A method throws {@link dev.millrace.model.MillraceException} if a server does
 * not answer. It returns problems as sentences for users, without values of documents.
 */
public interface Cutover extends AutoCloseable {
  /**
   * What the pipeline reads from the source.
   *
   * @param names lists the followed names, including views and time series
   * @param includes whether the pipeline would follow a collection of this name
   * @param hiding hides the private fields of a document that the target reads by itself
   * @param patterns the configured collection names and patterns, as changed by {@code millrace
   *     collections add} and {@code remove}
   */
  record Followed(
      Supplier<Set<Namespace>> names,
      Predicate<Namespace> includes,
      BiFunction<Namespace, RawValue, RawValue> hiding,
      Supplier<Patterns> patterns) {}

  /** Names and patterns of the form {@code database.collection}. */
  record Patterns(List<String> included, List<String> excluded) {}

  /**
   * The facts that are needed to find writes to the source after a complete cut-over.
   *
   * @param last as in {@link Stage.Ended}
   * @param wayBackSince the source's cluster time from which the reverse pipeline writes to it
   * @param grown the collections that have changed, or may have, although the change stream need
   *     not show it: such as a time series with more or fewer documents
   * @param expires whether a collection has a TTL, whose deletes continue in the source
   */
  record Completion(
      Checkpoint last,
      Optional<Long> wayBackSince,
      Set<Namespace> grown,
      Predicate<Namespace> expires) {}

  /** Makes the source reject the writes of applications. */
  interface WriteBlock {
    /** Returns why writes cannot be blocked; empty if they can. Changes nothing. */
    Optional<String> obstacle();

    /** Whether the source blocks writes at present; empty if the user may not read that. */
    Optional<Boolean> isSet();

    /** Blocks or allows writes. The block outlasts this process. */
    void set(boolean blocked);

    /** The command with which an operator allows writes again. */
    String undo();
  }

  /** How far the cut-over is. The target stores it. */
  sealed interface Stage {
    /** The pipeline may write. */
    record Replicating() implements Stage {}

    /**
     * The pipeline may never write again.
     *
     * @param last the target equals the source at this position
     */
    record Ended(Checkpoint last) implements Stage {}

    /**
     * Applications may use the target.
     *
     * @param notes as in {@link Review}
     * @param wayBack a configuration without secrets that replicates the target's later changes to
     *     the source; empty if that would damage the source
     */
    record Complete(List<String> notes, Optional<String> wayBack) implements Stage {}
  }

  /**
   * What a cut-over would do at present.
   *
   * @param steps what it would change in the target
   * @param problems what prevents it
   * @param notes what it does not move, and what only the target has
   */
  record Review(List<String> steps, List<String> problems, List<String> notes) {}

  /** Reads the stored stage. */
  Stage stage();

  /** Whether a complete cut-over gave a collection another name than the present settings do. */
  boolean hasUsedOtherNames();

  /** Returns the last checkpoint of the pipeline; empty until a cut-over has ended it. */
  Optional<Checkpoint> last();

  /**
   * Compares the definitions (such as indexes and collection options) of source and target, and
   * changes nothing.
   */
  Review review();

  /**
   * Tries the steps of the {@link #review} without changing a user's collection, and returns the
   * further problems.
   */
  List<String> rehearse();

  /**
   * Returns a sentence about each open transaction that may have written to a followed collection,
   * by an id of the transaction.
   */
  Map<String, String> openTransactions();

  /** Returns the means to block writes to the source; empty if there is none. */
  Optional<WriteBlock> writeBlock();

  /**
   * Returns the facts about a cut-over in the stage {@link Stage.Complete}; empty if the target has
   * not stored enough.
   */
  Optional<Completion> completion();

  /**
   * A part of the time for which applications are stopped.
   *
   * @param what a description for the user, with the amount of work
   */
  record Estimate(String what, Duration time) {}

  /** Estimates the steps of the {@link #review} that take a noticeable time. */
  List<Estimate> estimates();

  /** Returns why the target lacks changes that count as delivered, such as dead letters. */
  List<String> gaps();

  /**
   * Returns the target's collections that await a drop, a rename or the deletes after a snapshot.
   * The stored position already covers these steps, so it does not show that they are done. Read
   * the position before this call, or a step that is added in between would be missed.
   */
  List<Namespace> unfinished();

  /**
   * Counts the documents in followed collections that have no change stream. Equal results of two
   * calls on this object mean that no documents were added in between.
   */
  Map<Namespace, Long> countUnstreamed();

  /**
   * Whether the target will delete this document by itself, because it has expired. Such deletes
   * continue in a source that no application writes to.
   *
   * @param time the cluster time of the delete in the source
   */
  boolean hasExpired(Namespace collection, RawValue id, long time);

  /**
   * Runs the steps after which the pipeline can still continue, such as copying collections that
   * have no change stream.
   *
   * @param progress receives a line before each step
   * @return the problems
   */
  List<String> prepare(Consumer<String> progress);

  /** Makes the target reject all writes of the pipeline, those of later starts too. */
  void end(Checkpoint last);

  /**
   * Returns the collections without a change stream that now differ from the copies that {@code
   * prepare} made of them.
   */
  Set<Namespace> changedSincePrepared();

  /**
   * Enables the definitions that the target did not apply during replication, such as the expiry of
   * TTL indexes. Then compares the definitions of source and target.
   *
   * @param progress receives a line before each step
   * @return the problems
   */
  List<String> turnOn(Consumer<String> progress);

  /** Stores that the cut-over is complete. */
  Stage.Complete complete();

  @Override
  void close();
}
