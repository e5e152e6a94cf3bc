package dev.millrace.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the rows that were last taken from a copy. A restart loses the batches that the target
 * has not stored, so a start that continues with the copy must deliver their rows again.
 * Thread-safe.
 */
public final class RecentRows {
  private static final long MAX_BYTES = 1 << 20;
  private static final int BYTES_OF_OBJECTS_PER_ID = 200;

  /** An orderly restart stores all but the last few batches, so older ids only fill the heap. */
  private static final int MAX_POSITIONS = 8;

  /** Any stored position after {@code previous} proves that the target has these rows. */
  private record Sent(Position previous, List<RawValue> ids) {
    long bytes() {
      return ids.stream().mapToLong(it -> it.length() + BYTES_OF_OBJECTS_PER_ID).sum();
    }
  }

  private final List<RawValue> unsent = new ArrayList<>();
  private final Deque<Sent> sent = new ArrayDeque<>();
  private long bytes;
  private int positions;
  private @Nullable Position forgottenAfter;

  synchronized void taken(RawValue id) {
    // The id shares the bytes of its whole row.
    unsent.add(RawValue.of(ExactBson.value(id)));
  }

  /** Notes that the taken rows are in the batch that follows the one with this position. */
  public synchronized void sentAfter(Position previous) {
    if (!unsent.isEmpty()) {
      // A paused view holds the position, which many batches then share.
      if (sent.isEmpty() || !sent.getLast().previous().equals(previous)) {
        positions++;
      }
      sent.add(new Sent(previous, List.copyOf(unsent)));
      bytes += sent.getLast().bytes();
      unsent.clear();
    }
    while (bytes > MAX_BYTES || positions > MAX_POSITIONS) {
      forgottenAfter = sent.getFirst().previous();
      bytes -= sent.removeFirst().bytes();
      if (sent.isEmpty() || !sent.getFirst().previous().equals(forgottenAfter)) {
        positions--;
      }
    }
  }

  /** The ids that a target with this position may lack; empty if some of them are forgotten. */
  synchronized Optional<List<RawValue>> unconfirmedAt(Position stored) {
    if (forgottenAfter != null && stored.compareTo(forgottenAfter) <= 0) {
      return Optional.empty();
    }
    List<RawValue> ids = new ArrayList<>(unsent);
    sent.stream()
        .filter(it -> stored.compareTo(it.previous()) <= 0)
        .forEach(it -> ids.addAll(it.ids()));
    return Optional.of(ids);
  }
}
