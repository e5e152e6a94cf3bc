package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore;

/** A target that can store the resume position in the transaction that writes the changes. */
public interface TransactionalTarget extends Target {
  @Override
  default boolean storesPosition() {
    return true;
  }

  /** Opens a store for the checkpoint that the pipeline's sink writes. */
  @Override
  CheckpointStore positions(String pipeline);
}
