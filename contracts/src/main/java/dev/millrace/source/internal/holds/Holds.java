package dev.millrace.source.internal.holds;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The collections of a pipeline that are <em>held back</em>: the target gets none of their
 * documents, because there is evidence that they would show a value that should be hidden. A hold
 * outlasts the restarts of a pipeline, and ends with its settings.
 *
 * <p>The defaults describe a pipeline that hides nothing.
 */
public interface Holds {
  String CODE = "MR-PRIVATE-HELD";

  Holds NONE = new Holds() {};

  /**
   * Looks for evidence in samples of the source, so that a hold shows before a document changes. It
   * may continue on another thread. Each start of the pipeline calls it.
   *
   * @param stored the checkpoint that the start has found
   * @param first the checkpoint with which it begins
   */
  default void begin(Optional<Checkpoint> stored, Checkpoint first) {}

  /** Returns the holds with which a pipeline would begin, as far as samples show them. */
  default List<Warning> predict(Optional<Checkpoint> stored) {
    return List.of();
  }

  /** The held collections, each with the cause and the remedy. Other threads can change it. */
  default Map<Namespace, Warning> held() {
    return Map.of();
  }

  /**
   * Examines a change before it is delivered, and holds its collection back if necessary. It blocks
   * if it must ask the source whether a rule hides anything.
   *
   * @param formerNames the names that the collection had, and that hid more than its present one
   * @return why the change must not be delivered; empty if it may
   */
  default Optional<Warning> inspect(
      Change.OnDocument change, Set<Namespace> formerNames, CopyState.Edits edits) {
    return Optional.empty();
  }

  /** Ends a hold, because the name no longer belongs to the collection that caused it. */
  default void release(Namespace collection) {}

  /** Whether some collections have other hidden fields than others, so that a rename matters. */
  default boolean dependOnNames() {
    return false;
  }

  /** The paths that are hidden under a former name, and that the present name would show. */
  default List<String> shownAfterRename(Namespace former, Namespace present) {
    return List.of();
  }

  /** Whether a later snapshot cannot make up for skipped changes, as in a history or a log. */
  default boolean needsEveryChange(Namespace collection) {
    return false;
  }
}
