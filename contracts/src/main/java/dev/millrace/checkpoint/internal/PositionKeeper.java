package dev.millrace.checkpoint.internal;

/**
 * A target without transactions that can still store the resume position, after the data. It allows
 * {@code checkpoint: sink}, but does not make that the default of a configuration file.
 */
public interface PositionKeeper {
  AdoptingStore positions(String pipeline);
}
