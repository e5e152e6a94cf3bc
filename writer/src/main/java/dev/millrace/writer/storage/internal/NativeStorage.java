package dev.millrace.writer.storage.internal;

import java.util.Optional;

/**
 * The part of a storage whose tables have one of two formats: the native one, or the older one. An
 * existing table shows its own format. The pipeline's format applies to the tables that it creates.
 */
public interface NativeStorage {
  /** Whether the settings ask for native tables; empty if they leave that to the target. */
  Optional<Boolean> nativeSetting();

  /**
   * Whether this table is native. Empty if it shows no format: it is missing, temporary, or has not
   * been written by Millrace.
   */
  Optional<Boolean> isNativeTable(String table);

  /** Receives the pipeline's format at a takeover, before the sink creates or opens a table. */
  void useFormat(boolean isNative);
}
