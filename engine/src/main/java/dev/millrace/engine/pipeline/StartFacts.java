package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import dev.millrace.source.CopyPlan.Overwrite;
import dev.millrace.source.PrivateFingerprints;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * All that {@link StartDecision} depends on. {@link StartSurvey} gathers it.
 *
 * @param progress the stored snapshot progress, or that of a first start; {@code NONE} if snapshots
 *     are off
 * @param followed the collections of {@code progress} that the pipeline still follows
 * @param emptyTables whether each table is empty. It lacks those that the decision does not need,
 *     and those that the target cannot report
 * @param contents empty if the decision does not need it
 * @param overwriting present if the user has asked this start to overwrite the target
 */
record StartFacts(
    History history,
    CopyState progress,
    Set<Namespace> followed,
    Map<Namespace, Boolean> emptyTables,
    Optional<SourceContents> contents,
    Optional<Overwriting> overwriting) {

  /**
   * How the opened source relates to the stored checkpoint.
   *
   * @param opened the position at which the source begins
   * @param skipsChanges see {@link dev.millrace.source.SourceTraits.Flag#SKIPS_CHANGES}
   */
  record History(
      Optional<Checkpoint> stored,
      Beginning beginning,
      Position opened,
      String deployment,
      String scope,
      PrivateFingerprints privateFields,
      boolean skipsChanges) {

    boolean isLost() {
      return beginning != Beginning.STORED;
    }

    /** Whether changes were lost because the source lacks a write that the target has. */
    boolean isRestored() {
      return beginning == Beginning.AFTER_RESTORE
          || (isLost() && stored.filter(RestoredSource::isNotedIn).isPresent());
    }

    /** Whether the source reports no changes since the checkpoint, because either is of scans. */
    boolean needsScan() {
      return stored
          .filter(it -> skipsChanges || it.position().isOfScan() != opened.isOfScan())
          .isPresent();
    }

    /** Whether the source delivers what has happened since the checkpoint. */
    boolean continues() {
      return stored.isPresent() && !isLost() && !needsScan();
    }

    /** Whether the checkpoint is of other collections, documents or fields. */
    boolean hasOtherScope() {
      return stored.filter(it -> !it.scope().equals(scope)).isPresent();
    }

    /** Whether the checkpoint may be of a version that did not record rows from events. */
    boolean mayBeOfOldVersion() {
      return stored.map(Checkpoint::landmark).isEmpty();
    }

    /**
     * Whether the server is certainly that of the checkpoint. Either it has the same unique id, or
     * the stream has found the last write that the checkpoint knows.
     */
    boolean provesSameServer() {
      Sameness byId =
          DeploymentId.compare(stored.map(Checkpoint::deployment).orElse(""), deployment);
      boolean hasLandmark =
          stored.map(Checkpoint::landmark).filter(it -> it.time() != ClusterTime.NONE).isPresent();
      return byId == Sameness.SAME || (continues() && hasLandmark && !opened.isOfScan());
    }
  }

  /**
   * The followed collections in the source.
   *
   * @param withDocuments those that have documents, or cannot be read
   * @param ofUnknownSize those whose number of documents the source does not report
   */
  record SourceContents(
      Set<UUID> uuids, Set<Namespace> withDocuments, Set<Namespace> ofUnknownSize) {
    boolean mayHaveDocuments(Namespace name) {
      return withDocuments.contains(name) || ofUnknownSize.contains(name);
    }
  }

  /**
   * A request of {@code --overwrite}.
   *
   * @param written the followed collections whose tables Millrace may have written
   * @param outdated the collections whose rows were written with other settings
   */
  record Overwriting(Overwrite request, Set<Namespace> written, Set<Namespace> outdated) {}
}
