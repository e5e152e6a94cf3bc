package dev.millrace.connect.record;

import org.jspecify.annotations.Nullable;

/** Stores data that a record format needs after a restart, such as the types of fields. */
public interface SchemaStore {
  /** Returns the text that was last written under this name; null if there is none. */
  @Nullable String read(String name);

  /**
   * Stores a text under this name. It reaches the worker before any record that the format writes
   * after this call.
   */
  void write(String name, String text);
}
