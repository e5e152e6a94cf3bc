package dev.millrace.verify;

import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.internal.paging.FixedEnd;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines at which document and at which row one pass of the audit ends. A <em>pass</em> reads
 * all documents of a collection, and then all keys of its table. Without fixed ends, a pass would
 * never finish while an application inserts faster than the audit reads.
 *
 * <p>This object owns no connection, so a pass can keep using it after reconnecting with a new
 * {@link RangeComparison}. Not thread-safe.
 */
public final class PassEnd {
  private static final int KEYS_PER_REQUEST = 2_000;

  private final FixedEnd documentsEnd = new FixedEnd();
  private boolean hasTableGrown;
  private @Nullable String lastKey;

  /**
   * Lists the keys that follow a given key, in the target's sort order. Java may sort differently,
   * so this class never compares two keys for order itself.
   */
  @FunctionalInterface
  interface Keys {
    List<String> after(String key, int limit);
  }

  /**
   * Call it when the pass has read more rows than documents, which suggests that rows are being
   * inserted. Only then does this class look for the last row. That requires listing all remaining
   * keys, which would double the target's work if every pass did it.
   */
  public void tableHasGrown() {
    hasTableGrown = true;
  }

  /** Reads a page of documents, and flags it as the last page if it reaches the fixed end. */
  Outcome read(Chunk chunk, CopySource source) {
    // Pass on the current connection, because the one of the previous read may be closed.
    documentsEnd.moveTo(source, chunk);
    return documentsEnd.applyTo(source.read(chunk), chunk, source);
  }

  /** Whether the pass ends with this page of keys, although the table may have further pages. */
  boolean isReachedBy(List<String> page, Keys keys) {
    if (!hasTableGrown) {
      return false;
    }
    if (lastKey == null) {
      lastKey = findLast(page.getLast(), keys);
    }
    // The last row may have been deleted. So the end is also reached if the page contains a key
    // that follows lastKey.
    Set<String> read = Set.copyOf(page);
    return read.contains(lastKey)
        || keys.after(lastKey, page.size()).stream().anyMatch(read::contains);
  }

  private static String findLast(String from, Keys keys) {
    String last = from;
    List<String> page;
    do {
      page = keys.after(last, KEYS_PER_REQUEST);
      last = page.isEmpty() ? last : page.getLast();
    } while (page.size() >= KEYS_PER_REQUEST);
    return last;
  }
}
