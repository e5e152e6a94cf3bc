package dev.millrace.targets.mongodb.client;

/** Which indexes, options, views and shard keys of the source a pipeline copies. */
public enum DefinitionScope {
  /** Only documents: with views, {@code indexes: false} or {@code definitions: false}. */
  NONE,

  /** {@code indexes: true}: the indexes that a collection has when Millrace creates it. */
  INDEXES,

  /**
   * Neither key is set. A new pipeline follows all definitions except shard keys, and does without
   * those that a server refuses. An older pipeline keeps {@link #NONE}.
   */
  DEFAULT,

  /** {@code definitions: true}. */
  ALL;

  /** Whether the pipeline also copies collations and views, and follows later changes. */
  public boolean followsChanges() {
    return this == DEFAULT || this == ALL;
  }
}
