package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.Namespace;

/**
 * An operation on a whole collection, which runs after the preceding documents are written.
 * Collections have their source names.
 */
sealed interface CollectionStep {
  record Drop(Namespace namespace) implements CollectionStep {}

  /**
   * @param time the cluster time of the rename
   * @param keepsRows whether the documents that had the new name must stay
   */
  record Rename(Namespace from, Namespace to, long time, boolean keepsRows)
      implements CollectionStep {}

  record DropDatabase(String database) implements CollectionStep {}

  /**
   * A new snapshot begins. Unless {@code keepsRows} is set or the collection is empty, the target
   * records the ids of the documents written from now on, so that {@link Sweep} keeps them.
   *
   * @param since the cluster time at which the snapshot begins
   */
  record Reset(Namespace namespace, long since, boolean keepsRows) implements CollectionStep {}

  /**
   * A snapshot is complete. Unless {@code keepsRows} is set, the target deletes the documents that
   * were not written since the {@link Reset}.
   *
   * @param version dead letters with an older version belong to documents that no longer exist
   */
  record Sweep(Namespace namespace, String version, boolean keepsRows) implements CollectionStep {}
}
