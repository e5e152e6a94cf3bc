package dev.millrace.table;

import dev.millrace.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * Divides the rows that a {@link TableView} reads into batches of limited size. The sizes of the
 * documents are no guide: a row can be much larger than its document, or have none.
 */
public final class RowBatches {
  private static final long BATCH_BYTES = 4L << 20;

  /** Driver, view and comparison together hold about this many copies of a row. */
  private static final int COPIES = 5;

  /**
   * The total size of the rows that all threads of the process may read at once. With their copies,
   * these rows use an eighth of the heap.
   */
  private static final int MEBIBYTES_AT_ONCE =
      Math.clamp((Runtime.getRuntime().maxMemory() >> 20) / (8 * COPIES), 4, 1 << 20);

  private static final Semaphore ROOM = new Semaphore(MEBIBYTES_AT_ONCE, true);

  private RowBatches() {}

  /** Reads the rows of one batch. */
  @FunctionalInterface
  public interface Reader<E extends Exception> {
    void read(List<String> keys) throws E;
  }

  /**
   * Divides the keys into batches with {@link #of}, and passes each batch to the reader. Waits if a
   * batch and those of other threads would together exceed {@code MEBIBYTES_AT_ONCE}.
   */
  public static <E extends Exception> void read(
      String table, Map<String, Long> bytes, Reader<E> reader) throws E {
    for (List<String> batch : of(table, bytes)) {
      long size = batch.stream().mapToLong(key -> bytes.getOrDefault(key, 0L)).sum();
      int mebibytes = Math.clamp(size >> 20, 0, MEBIBYTES_AT_ONCE);
      try {
        ROOM.acquire(mebibytes);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Failure.transientFailure("MR-INTERRUPTED", "interrupted while reading rows", e);
      }
      try {
        reader.read(batch);
      } finally {
        ROOM.release(mebibytes);
      }
    }
  }

  /**
   * Returns the keys in batches of a few megabytes. A larger row is a batch of its own.
   *
   * @param table for messages
   * @param bytes the size of each row, by its key
   * @throws dev.millrace.model.MillraceException if the heap is too small for one of the rows
   */
  public static List<List<String>> of(String table, Map<String, Long> bytes) {
    List<List<String>> batches = new ArrayList<>();
    long room = -1;
    for (Map.Entry<String, Long> row : bytes.entrySet()) {
      long size = row.getValue();
      if (size > Runtime.getRuntime().maxMemory() / COPIES) {
        throw Failure.fatal(
            "MR-VERIFY-ROW-SIZE",
            "row %.100s of table %s has %s MiB, which is too large to compare with this heap. Start Millrace with JAVA_OPTS=-Xmx%sm"
                .formatted(row.getKey(), table, size >> 20, (2 * COPIES * size) >> 20));
      }
      if (size > room) {
        batches.add(new ArrayList<>());
        room = BATCH_BYTES;
      }
      batches.getLast().add(row.getKey());
      room -= size;
    }
    return batches;
  }
}
