package dev.millrace.progress;

import java.util.List;

/** Shows the progress of snapshots or verifications. Not thread-safe. */
public interface ProgressDisplay extends AutoCloseable {
  /** Returns bars if stderr is a terminal, and otherwise these lines. */
  static ProgressDisplay barsOr(ProgressLines lines) {
    return Terminal.ofProcess().<ProgressDisplay>map(ProgressBars::new).orElse(lines);
  }

  /**
   * @param inProgress the collections in progress; an empty list clears the display
   * @param nanos from {@link System#nanoTime}
   */
  void show(List<CollectionProgress> inProgress, long nanos);

  @Override
  void close();
}
