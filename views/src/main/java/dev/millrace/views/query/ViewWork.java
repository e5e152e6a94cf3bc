package dev.millrace.views.query;

import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changed keys of one view into changed rows. One thread at a time may use it, and only
 * {@link #step} may wait.
 */
public interface ViewWork {
  /**
   * @param document null for a delete
   */
  record RowChange(RawValue id, @Nullable RawValue document) {}

  /** The snapshot that a view needs, besides the rows. */
  enum Snapshot {
    NONE,
    /**
     * Any that has begun since the start, because Millrace does not know the table's older rows.
     */
    OF_THIS_START,
    NEW
  }

  /**
   * @param notBefore the earliest cluster time that the versions of the rows may have
   */
  record Result(List<RowChange> rows, long notBefore, Snapshot snapshot) {
    public long bytes() {
      return rows.stream()
          .map(RowChange::document)
          .filter(Objects::nonNull)
          .mapToLong(RawValue::length)
          .sum();
    }
  }

  boolean takesChanges();

  /** Whether it has work of its own whose pause is over. */
  boolean isDue();

  /**
   * @param changes may be empty
   * @param streamTime all events up to this cluster time were read
   */
  Result step(KeyChanges changes, long streamTime);

  /** The time of the oldest event whose rows no step has returned yet. */
  long openSince();
}
