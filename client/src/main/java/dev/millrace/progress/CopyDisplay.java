package dev.millrace.progress;

import java.util.List;

/** Shows the progress of snapshots or verifications. Not thread-safe. */
public interface CopyDisplay extends AutoCloseable {
  /**
   * @param copies the collections in progress; an empty list clears the display
   * @param nanos from {@link System#nanoTime}
   */
  void show(List<Copying> copies, long nanos);

  @Override
  void close();
}
