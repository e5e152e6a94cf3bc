package dev.millrace.engine.snapshot;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the tables of collections that a scan no longer finds, and of MongoDB's temporary
 * collections (as for {@code $out}) that no longer exist. No event confirms such a drop, so the
 * table is first emptied by a sweep, which is refused if the source still has the documents. The
 * table is dropped only after the target has stored that sweep. If the target has refused or
 * skipped the sweep, it reports the collection as suspended, and the table stays.
 *
 * <p>{@code storedRevision} is the revision of the snapshot progress in the last batch that the
 * target has stored.
 */
final class ScanDrops {
  private static final Logger LOG = LoggerFactory.getLogger(ScanDrops.class);

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final Map<Namespace, PendingDrop> pendingDrops = new TreeMap<>();

  /**
   * A drop that waits until the target has stored the sweep.
   *
   * @param pending the collection's snapshot progress while the drop waits. It shows that a
   *     snapshot is needed, so that a restart repeats the sweep
   * @param gone the progress that describes the collection as missing. The sweep was built from it,
   *     and the drop event will be too
   * @param revision the revision in the checkpoint of the batch that contains the sweep
   */
  private record PendingDrop(CollectionCopy pending, CollectionCopy gone, long revision) {}

  ScanDrops(SnapshotContext context) {
    this.context = context;
    this.progress = context.progress();
  }

  /**
   * Records that the sweep of a missing collection is in a batch. Until the drop, the collection is
   * marked as needing a new snapshot ({@code again()}).
   */
  void swept(Namespace name, CollectionCopy gone) {
    CollectionSnapshot known = progress.find(name);
    CollectionCopy pending =
        progress.become(name, (known == null ? gone : known.copy()).again()).copy();
    pendingDrops.put(name, new PendingDrop(pending, gone, progress.revision()));
  }

  boolean isWaiting(Namespace name) {
    return pendingDrops.containsKey(name);
  }

  /**
   * Whether a drop waits for a sweep that the target has not stored yet. A target that buffers many
   * batches for each commit must then commit early.
   */
  boolean waitsForCommit(long storedRevision) {
    return !pendingDrops.isEmpty()
        && context.announcements().isEmpty()
        && pendingDrops.values().stream().anyMatch(it -> it.revision() > storedRevision);
  }

  /** Queues the drop event of each collection whose sweep the target has stored. */
  void advance(long storedRevision) {
    // Announcements are queued markers for the target, such as the start of a snapshot. Wait until
    // all of them are in a batch. One of them may begin the snapshot of a collection that exists
    // again, whose table must not be dropped.
    if (pendingDrops.isEmpty() || !context.announcements().isEmpty()) {
      return;
    }
    new TreeMap<>(pendingDrops)
        .forEach((name, drop) -> {
          if (drop.revision() <= storedRevision) {
            pendingDrops.remove(name);
            dropUnlessSuspended(name, drop);
          }
        });
  }

  private void dropUnlessSuspended(Namespace name, PendingDrop drop) {
    CollectionSnapshot it = progress.find(name);
    if (it != null
        && it.copy().equals(drop.pending())
        && context.suspended().reason(name).isEmpty()) {
      LOG.info("collection {} no longer exists in the source", name);
      context.removals().drop(name, drop.gone(), () -> progress.forget(name));
    }
  }
}
