package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.Change;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Queues the markers that the target receives between events: the start and the end of a snapshot,
 * and commit points (times up to which the target has every change). The stream and the snapshots
 * wait until this queue is empty. A marker changes the engine's state only when it enters a batch,
 * so no checkpoint is ahead of the target.
 */
final class Announcements {
  private final ArrayDeque<Announcement> waiting = new ArrayDeque<>();

  private record Announcement(Change change, Runnable onEmitted) {}

  void add(Change change, Runnable onEmitted) {
    waiting.addLast(new Announcement(change, onEmitted));
  }

  /**
   * Runs a change of state that the target need not know of, as soon as all queued markers are in a
   * batch.
   */
  void afterAll(Runnable effect) {
    Announcement last = waiting.pollLast();
    if (last == null) {
      effect.run();
    } else {
      add(
          last.change(),
          () -> {
            last.onEmitted().run();
            effect.run();
          });
    }
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  @Nullable Change next() {
    Announcement first = waiting.peekFirst();
    return first == null ? null : first.change();
  }

  /** Removes the first marker, which has entered a batch, and applies its effect. */
  void taken() {
    waiting.removeFirst().onEmitted().run();
  }
}
