package dev.millrace.source.parts;

import dev.millrace.model.Landmark;

/**
 * Finds a write whose absence at a later start shows that the source was restored from a backup.
 */
@FunctionalInterface
public interface RestoreCheck {
  /**
   * Looks for the newest write from before the stream was opened, which a snapshot or a lookup may
   * read before, or without, its event. Called at most once, before the first poll.
   *
   * @param floor writes before this cluster time are not needed
   */
  Landmark landmark(long floor);
}
