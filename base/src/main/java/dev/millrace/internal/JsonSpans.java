package dev.millrace.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Notes where the JSON of a document has the values of some fields, so that their columns get a
 * copy instead of a second conversion. A value is identified by its offset in the BSON. Not
 * thread-safe.
 */
public final class JsonSpans {
  /**
   * Limits the memory for a document with very many objects and arrays. The values beyond this
   * number are not noted, so the caller converts them a second time.
   */
  private static final int MAX_SPANS = 512;

  private final int[] bsonOffsets = new int[MAX_SPANS];
  private final int[] starts = new int[MAX_SPANS];
  private final int[] ends = new int[MAX_SPANS];
  private int count;

  public void clear() {
    count = 0;
  }

  /**
   * Notes that a value's JSON reaches from {@code start} to just before {@code end}. Add values in
   * the order of the document, because {@link #copy} finds them by a binary search.
   */
  public void add(int bsonOffset, int start, int end) {
    if (count < MAX_SPANS) {
      bsonOffsets[count] = bsonOffset;
      starts[count] = start;
      ends[count++] = end;
    }
  }

  /**
   * Copies the JSON of one value out of the JSON of its whole document. Returns null if that value
   * was not added, or exceeded the limit.
   */
  public byte @Nullable [] copy(int bsonOffset, byte[] json) {
    int index = Arrays.binarySearch(bsonOffsets, 0, count, bsonOffset);
    return index < 0 ? null : Arrays.copyOfRange(json, starts[index], ends[index]);
  }
}
