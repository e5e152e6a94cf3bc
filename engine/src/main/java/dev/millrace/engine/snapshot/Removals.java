package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.HANDLES_KEPT_ROWS;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Recovery;
import dev.millrace.sink.internal.KeptRows;

/**
 * Decides whether rows are removed from the target because MongoDB does not have their documents.
 * Every removal without a change event passes through here: that of a {@linkplain Change.Reset
 * reset}, a {@linkplain Change.Swept sweep} or a {@linkplain DocumentRefresh refresh}.
 *
 * <p>Settings such as {@code on_drop: keep} preserve rows whose documents no longer exist: the
 * <em>kept rows</em> ({@link KeptRows}). With such settings, nothing is removed unless an operator
 * has requested it. The exception is a table that cannot have kept rows, which is swept as usual:
 * see {@code hasNoKeptRows}.
 *
 * <p>To <em>announce</em> a marker is to queue it for the target. Its {@code onEmitted} callback
 * runs when it enters a batch. If the marker is omitted to protect kept rows, the callback still
 * runs, after the markers that are already queued. A sink that {@code HANDLES_KEPT_ROWS} always
 * gets resets and sweeps, because it obeys a flag in them that forbids removals.
 */
final class Removals {
  private final KeptRows keptRows;
  private final SinkFacts sink;
  private final SnapshotProgress progress;
  private final Announcements announcements;

  /**
   * The collections for which a warning was logged that a refresh left a row without a document in
   * place. Refreshes are retried, so each collection gets only one warning.
   */
  private final WarnOnce refreshWarnings = new WarnOnce(Removals.class);

  Removals(SinkFacts sink, SnapshotProgress progress, Announcements announcements) {
    this.keptRows = sink.keptRows();
    this.sink = sink;
    this.progress = progress;
    this.announcements = announcements;
  }

  /** Whether the snapshot of this collection must not remove any rows. */
  private boolean keepsRows(CollectionCopy copy) {
    return keptRows.any() && !copy.recovery().removalRequested() && !hasNoKeptRows(copy);
  }

  /**
   * Whether the table is known to have no kept rows. That is so if the settings keep only the rows
   * of dropped or replaced collections, and all rows come from the collection that has the name now
   * (their {@code origin} is its UUID).
   */
  private boolean hasNoKeptRows(CollectionCopy copy) {
    return !keptRows.ofDeletedDocuments()
        && copy.uuid() != null
        && copy.uuid().equals(copy.recovery().origin());
  }

  /**
   * Records whether an operator has asked the pending snapshot of a collection to remove kept rows.
   */
  void request(CollectionSnapshot it, boolean removes) {
    if (!keptRows.any()) {
      return;
    }
    if (removes) {
      Warning.of(
              "MR-SNAPSHOT-DELETES",
              "the requested snapshot of {collection} will DELETE every row whose document no longer exists, also those that the settings keep ({})",
              it.namespace,
              keptRows.settings())
          .risk(Warning.Risk.DELETES)
          .log(Removals.class);
    }
    it.update(it.copy().with(it.copy().recovery().withRemovalRequested(removes)));
    progress.changed();
  }

  /**
   * Returns the progress with a record that all rows of the table come from the collection's
   * current UUID. This matters only if the settings keep rows of former collections, but not those
   * of deleted documents.
   */
  CollectionCopy withoutOlderRows(CollectionCopy copy) {
    boolean matters = keptRows.any() && !keptRows.ofDeletedDocuments();
    return copy.with(Recovery.NONE.withOrigin(matters ? copy.uuid() : null));
  }

  /**
   * Returns the progress of a collection after its snapshot has ended. It preserves the flag {@code
   * filled}, which records that change events have put rows into the table, and the shared ids that
   * this snapshot has found.
   */
  CollectionCopy completed(CollectionCopy copy) {
    CollectionCopy done = keepsRows(copy) ? copy.done() : withoutOlderRows(copy.done());
    if (copy.hasFoundSharedIds()) {
      done = done.withSharedIds();
    }
    return copy.recovery().filled() ? done.filled() : done;
  }

  /**
   * Warns if the snapshot will not remove the rows whose documents no longer exist. Call it when a
   * snapshot begins and the target already has rows.
   */
  void warnIfRowsStay(Namespace name, CollectionCopy copy) {
    // A pipeline that scans takes snapshots all the time. If its settings keep the rows of deleted
    // documents, the user expects them to stay, so do not warn at each scan.
    boolean isRoutine =
        keptRows.ofDeletedDocuments() && ClusterTime.isOfScan(copy.generation().since());
    if (keepsRows(copy) && !isRoutine) {
      rowsKept(name).log(Removals.class);
    }
  }

  /** Announces the start of a snapshot that replaces rows. */
  void reset(Namespace name, CollectionCopy copy, Runnable onEmitted) {
    boolean keeps = keepsRows(copy);
    // Even if rows must stay, send the reset marker for a suspended collection: the target needs it
    // to resume writing the table. The marker deletes nothing, as long as the table's rows have
    // versions, which is the case if allowsChangesDuringSnapshot() is true.
    if (!keeps
        || sink.has(HANDLES_KEPT_ROWS)
        || (sink.suspended().containsKey(name) && sink.allowsChangesDuringSnapshot(name))) {
      announcements.add(new Change.Reset(name, copy.generation(), keeps), onEmitted);
    } else {
      announcements.afterAll(onEmitted);
    }
  }

  /** Announces the end of a snapshot that replaces rows. */
  void sweep(Namespace name, CollectionCopy copy, Runnable onEmitted) {
    boolean keeps = keepsRows(copy);
    if (!keeps || sink.has(HANDLES_KEPT_ROWS)) {
      announcements.add(new Change.Swept(name, copy.generation(), keeps), onEmitted);
    } else {
      announcements.afterAll(onEmitted);
    }
  }

  /**
   * Announces the drop of a collection that a scan no longer finds. If the settings keep any rows,
   * the table is not dropped: a scan cannot tell a drop from a rename, and no snapshot could
   * restore the kept rows under the new name.
   */
  void drop(Namespace name, CollectionCopy copy, Runnable onEmitted) {
    if (keptRows.any()) {
      announcements.afterAll(onEmitted);
      return;
    }
    Event event = Announcements.event(Operation.DROP, name, copy);
    announcements.add(new Change.Dropped(event), onEmitted);
  }

  /**
   * Whether the target may receive the result of a refresh. A result without a document deletes the
   * row, so it is withheld if that row may be a kept row.
   */
  boolean allows(Change.Renewed change) {
    CollectionSnapshot it = progress.find(change.namespace());
    if (it != null && it.isHeld()) {
      return false;
    }
    if (change.document() != null || !keptRows.any() || (it != null && hasNoKeptRows(it.copy()))) {
      return true;
    }
    refreshWarnings.warn(change.namespace(), () -> rowsKept(change.namespace()));
    return false;
  }

  private Warning rowsKept(Namespace name) {
    return Warning.of(
            "MR-ROWS-KEPT",
            "rows and dead letters of {collection} whose documents no longer exist stay in the target, because the settings keep such rows ({})",
            name,
            keptRows.settings())
        .advice(
            "They keep their old values, also of fields that became private.{} To DELETE them all, run `millrace snapshot --overwrite {collection}`, or drop the table of a dropped collection. A document that left MongoDB before Millrace could deliver it has no row",
            keptRows.ofDeletedDocuments()
                ? ""
                : " Rows whose delete Millrace has missed, or that a new filter excludes, stay too.",
            Shell.word(name.toString()))
        .risk(Warning.Risk.DELETES);
  }
}
