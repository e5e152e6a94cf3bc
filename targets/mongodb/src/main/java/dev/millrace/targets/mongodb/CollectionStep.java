package dev.millrace.targets.mongodb;

import dev.millrace.model.Namespace;

/** What is done to a collection as a whole, behind the rows before it; by the source's names. */
sealed interface CollectionStep {
  record Drop(Namespace namespace) implements CollectionStep {}

  record Rename(Namespace from, Namespace to) implements CollectionStep {}

  record DropDatabase(String database) implements CollectionStep {}

  /**
   * A new snapshot begins. The target records the documents that follow, so {@link Sweep} keeps
   * them.
   *
   * @param since the cluster time that the copy begins from
   */
  record Reset(Namespace namespace, long since, boolean keepsRows) implements CollectionStep {}

  /**
   * Whatever was not written to since its {@link Reset} goes.
   *
   * @param version older dead letters belong to documents that do not exist
   */
  record Sweep(Namespace namespace, String version, boolean keepsRows) implements CollectionStep {}
}
