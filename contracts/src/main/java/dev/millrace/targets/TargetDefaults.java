package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.Target.Exclusive;
import dev.millrace.targets.Target.Obstacle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What Millrace assumes of a {@link Target} that implements only the required methods. */
public interface TargetDefaults {
  /** Returns a cheap test of whether the server responds, for health checks. */
  default Probe probe() {
    return () -> true;
  }

  /**
   * For each setting of the target that refers to collections, the names and patterns in its value.
   * {@code millrace check} reports those that match no collection.
   */
  default Map<String, Set<String>> namedCollections() {
    return Map.of();
  }

  /** The settings whose change does not affect data that the target already has. */
  default List<LastingSetting> lastingSettings() {
    return List.of();
  }

  /**
   * The settings that shape rows, beside those of {@link LastingSetting#ofDocuments}. The
   * checkpoint records them, and commands such as {@code verify} refuse to work with other values.
   *
   * @return values by keys such as {@code sink.flatten}; never a secret
   */
  default Map<String, String> rowSettings() {
    return Map.of();
  }

  /** Returns a warning if the first start of the pipeline would delete existing data. */
  default Optional<Finding> existingRows(String pipeline) {
    return Optional.empty();
  }

  /** As {@link #existingRows(String)}, for a warning that depends on the source's settings. */
  default Optional<Finding> existingRows(String pipeline, DeclaredTypes types) {
    return existingRows(pipeline);
  }

  /**
   * Finds data that the pipeline did not write, and would replace or delete. Changes nothing. By
   * default, if {@link #existingRows} returns a warning, every collection that is not in {@code
   * recorded} is assumed to have such data.
   *
   * @param collections the collections that the pipeline is about to write
   * @param recorded the collections that the pipeline's checkpoint already lists
   * @return for each collection with such data, where the data is, such as {@code table users}
   */
  default Map<Namespace, String> foreignRows(
      String pipeline, Set<Namespace> collections, Set<Namespace> recorded) {
    return existingRows(pipeline).isEmpty()
        ? Map.of()
        : collections.stream()
            .filter(it -> !recorded.contains(it))
            .collect(Collectors.toMap(it -> it, Namespace::toString));
  }

  /**
   * Whether the target holds the present documents, so that a snapshot replaces and deletes what it
   * has. False for a log of events, to which a snapshot only adds.
   */
  default boolean mirrorsDocuments() {
    return canBeAudited();
  }

  /** Whether the target needs the whole document of an update, not only the changed fields. */
  default boolean needsDocuments() {
    return true;
  }

  /** Whether the target records each state of some documents, and so prefers post-images. */
  default boolean keepsHistory() {
    return false;
  }

  /** Whether the target applies changed fields to documents that it must already have. */
  default boolean appliesUpdates() {
    return false;
  }

  /** Whether all documents go to one place, which limits the pipeline to one collection. */
  default boolean takesOneCollection() {
    return false;
  }

  /**
   * Whether a user may have no more connections than the running pipeline needs. A start then reads
   * what the verdict needs before the pipeline connects, and not meanwhile.
   */
  default boolean limitsConnections() {
    return false;
  }

  /** Whether the process may exit when the pipeline ends, as in a shell pipe. */
  default boolean endsWithItsReader() {
    return false;
  }

  /** The place that no other pipeline may write to, if there is one. */
  default Optional<Exclusive> exclusive() {
    return Optional.empty();
  }

  /** The reason why several instances of Millrace cannot share the target; empty if they can. */
  default Optional<Obstacle> againstSeveralInstances() {
    return Optional.empty();
  }

  /**
   * Whether fewer, larger batches are worth a short delay. If so, a pipeline reads a steady stream
   * in rounds, unless {@code limits.gather} turns that off.
   */
  default boolean gathersChanges() {
    return false;
  }

  /** The lag that is normal, because changes wait for {@link dev.millrace.sink.parts.Commits}. */
  default Duration commitDelay() {
    return Duration.ZERO;
  }

  /** See {@link TransactionalTarget}. */
  default boolean storesPosition() {
    return false;
  }

  /** See {@link TransactionalTarget}. */
  default CheckpointStore positions(String pipeline) {
    throw Failure.fatal(
        "MR-CONFIG",
        "`checkpoint: sink` requires a target that stores documents and resume position together");
  }

  /**
   * Opens the dead letters of a pipeline, which users list and replay; empty if this configuration
   * stores none.
   */
  default Optional<DeadLetterStore> deadLetters(String pipeline) {
    return Optional.empty();
  }

  /**
   * Opens the stored documents, which {@code millrace verify} compares with the source; empty if
   * this configuration does not allow that.
   */
  default Optional<TableView> tables(String pipeline) {
    return Optional.empty();
  }

  /**
   * Whether a pipeline may have {@code audit}. That requires {@link #tables} whose every call reads
   * the current rows, at a cost that depends only on the number of requested keys.
   */
  default boolean canBeAudited() {
    return false;
  }

  /**
   * Opens the cut-over of a pipeline, with which {@code millrace cutover} lets the target replace
   * the source; empty if this configuration does not allow one.
   */
  default Optional<Cutover> cutover(String pipeline, Cutover.Followed source) {
    return Optional.empty();
  }

  /** See {@link ColumnTarget}. */
  default Optional<TableUpgrade> upgrade(String pipeline) {
    return Optional.empty();
  }

  /**
   * Opens the upgrade as if the setting {@code types} had these types too. The columns keep them
   * afterwards, without the setting.
   *
   * @param types by collection and field path
   * @return empty if the target cannot change the types of columns
   */
  default Optional<TableUpgrade> upgrade(
      String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return types.isEmpty() ? upgrade(pipeline) : Optional.empty();
  }

  /** Whether the rows of deleted documents stay, and so need their last state. */
  default boolean softDeletes() {
    return false;
  }

  /**
   * Whether rows stay when their collection is dropped. The target's sink must give the same
   * answer.
   */
  default boolean keepsDropped() {
    return false;
  }

  /**
   * Finds the entries of a mapping of names that apply to none of these collections. The collection
   * that such an entry was meant for keeps its name, and can replace data that the user wants to
   * keep.
   *
   * @return the keys of these entries, by their setting; empty if there are none
   */
  default Map<String, Set<String>> unusedMappings(Set<Namespace> collections) {
    return Map.of();
  }
}
