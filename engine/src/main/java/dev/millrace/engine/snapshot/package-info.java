/**
 * Merges snapshots into the change stream. Everything runs on the delivering thread, unless a class
 * states otherwise. A change is <em>emitted</em> when it enters a batch.
 *
 * <p>Begin with {@code SnapshotRules}. {@code Sequencer} orders events and rows, and calls {@code
 * SnapshotCoordinator} between them. {@code SnapshotCatalog} decides which collections need a
 * snapshot, {@code Snapshotter} takes it, and {@code SnapshotProgress} goes into each checkpoint.
 */
package dev.millrace.engine.snapshot;
