package dev.millrace.writer.storage.internal;

import java.util.List;

/** The part of a storage that supports the removal of a pipeline beyond its records. */
public interface RemovableStorage {
  /** Names a table as the storage's users know it. */
  String label(String table);

  /** What the user runs to delete an existing table. */
  List<String> dropCommands(String table);

  /**
   * Rejects the writes to an existing table that earlier instances have already begun, if it can.
   */
  void fence(String table);
}
