package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.Set;

/**
 * Reports the definitions of tables that restrict when a snapshot may run. Without this part,
 * snapshots run in any order, and changes arrive meanwhile. The methods are called after {@code
 * fence}, possibly while a batch is in flight.
 */
public interface TableConstraints {
  /**
   * Whether the target can receive the collection's changes while its snapshot runs. Return false
   * only for an existing table without row versions. The stream then waits for the snapshot, and
   * {@link dev.millrace.model.Change.Reset} must empty the table. Called once for each collection.
   */
  boolean allowsChangesDuringSnapshot(Namespace collection);

  /**
   * Returns the collections for which {@link #allowsChangesDuringSnapshot} is false. It should need
   * one request for thousands of collections.
   */
  Set<Namespace> needingSnapshotFirst(Set<Namespace> collections);

  /**
   * Returns the collections that each of these refers to, if the target enforces foreign keys. The
   * result must have no cycles. Snapshots then read these parent collections before their children,
   * and remove the parents' obsolete rows after those of the children. Called when snapshots begin.
   */
  Map<Namespace, Set<Namespace>> parents(Set<Namespace> collections);
}
