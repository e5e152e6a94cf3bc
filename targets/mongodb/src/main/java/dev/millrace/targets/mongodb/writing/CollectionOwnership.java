package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;

/**
 * Protects the collections of users, for which no owner is recorded. The pipeline must not change a
 * <em>foreign</em> collection: one that has documents, that the pipeline has never written to, and
 * that it has no permission to replace. The user gives that permission by starting the pipeline for
 * the first time, or with {@code --overwrite}. Documents do not show who wrote them, so the check
 * must precede the first write.
 *
 * @param written the stored list of the collections that the pipeline has written to
 * @param state the pipeline's state in the target, which shows whether this instance may write
 * @param suspensions the collections whose changes are skipped after an error. This object also has
 *     the last stored checkpoint
 */
public record CollectionOwnership(
    TargetClient target,
    TargetCollections collections,
    WrittenCollections written,
    StateDocument state,
    Suspensions suspensions) {

  /**
   * Whether the target collection of this source collection is foreign. Always false if snapshots
   * are off, because such a pipeline is meant to update documents that the user has restored from a
   * dump.
   *
   * @param snapshots the snapshot progress after the batch
   */
  boolean isForeign(Namespace source, CopyState snapshots) {
    return snapshots.active()
        && !written.has(source)
        && !mayReplace(source, snapshots)
        && collections
            .findUnlessView(source)
            .filter(it -> !collections.isEmpty(it.name()))
            .isPresent();
  }

  private boolean mayReplace(Namespace source, CopyState snapshots) {
    CollectionCopy it = snapshots.collections().get(source);
    // At its first start, the pipeline lists the source's collections, and stores for each the
    // permission to replace its target collection. A change can arrive before that. So until then,
    // assume the permission for a collection that has no snapshot progress yet, or that the
    // pipeline knows only from documents in the target (isFound).
    if (snapshots.awaitsFirstListing() && (it == null || it.isFound())) {
      return true;
    }
    // The permission is stored with the collection's snapshot progress, which a rename or drop in
    // this batch resets. So also look at the checkpoint from before the batch.
    return hasPermissionToReplace(source, snapshots)
        || hasPermissionToReplace(
            source, suspensions.lastStored().map(Checkpoint::copy).orElse(snapshots));
  }

  private static boolean hasPermissionToReplace(Namespace source, CopyState snapshots) {
    CollectionCopy it = snapshots.collections().get(source);
    // claimsTable is the permission to replace the target collection. Earlier versions of Millrace
    // stored --overwrite only as removalRequested.
    return it != null && (it.recovery().claimsTable() || it.recovery().removalRequested());
  }

  /**
   * Throws if the target collection is foreign. The error suspends only this collection: its
   * changes are skipped, and the others continue.
   */
  void refuseForeign(Namespace source, CopyState snapshots) {
    if (isForeign(source, snapshots)) {
      throw Failure.fatal(
          "MR-MONGODB-OCCUPIED",
          "%s: collection %s has documents that this pipeline did not write, so Millrace leaves it unchanged. To keep them, rename that collection, exclude %s, or map it to another name with `sink.namespaces`. To DELETE them, drop that collection, or add --overwrite to `start`, `run` or `copy` once"
              .formatted(target.name(), collections.nameOf(source), source));
    }
  }

  /**
   * Adds to {@link WrittenCollections} the collections that have received documents but are not
   * listed there. Earlier versions of Millrace did not list a collection after its rename to
   * another database.
   */
  public void recordDelivered(CopyState snapshots) {
    snapshots
        .collections()
        .forEach((source, it) -> {
          if (it.status() == CollectionCopy.Status.DONE
              && it.hasDelivered()
              && !suspensions.contains(source)) {
            recordIfMissing(source);
          }
        });
  }

  /** Records the target collection, if there is one, as the pipeline's own. */
  void recordIfMissing(Namespace source) {
    if (!written.has(source)) {
      Namespace targetName = collections.nameOf(source);
      collections
          .listedIfAllowed(targetName.database())
          .map(listed -> listed.get(targetName))
          .ifPresent(uuid -> record(source, uuid));
    }
  }

  /**
   * Stores that the pipeline writes this source collection to the target collection with this UUID.
   */
  void record(Namespace source, BsonBinary uuid) {
    Map<Namespace, Optional<BsonBinary>> entry = Map.of(source, Optional.of(uuid));
    target.inTransaction(
        "writing to",
        session -> {
          state.requireWriter(session);
          written.save(session, entry);
          return true;
        });
    written.committed(entry);
  }
}
