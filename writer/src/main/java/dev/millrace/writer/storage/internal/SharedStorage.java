package dev.millrace.writer.storage.internal;

/** The part of a storage that has rules of its own for some tables of other programs. */
public interface SharedStorage {
  /**
   * Whether the storage refuses this existing table, or sets it aside, instead of writing to it.
   */
  boolean leavesAlone(String table);

  /** Whether a setting says that the pipeline replaces the program that has filled its tables. */
  boolean replacesProgram();
}
