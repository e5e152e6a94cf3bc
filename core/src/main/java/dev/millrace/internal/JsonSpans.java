package dev.millrace.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Notes where the JSON of a document has the values of some fields, so that their columns get a
 * copy instead of a second conversion. A value is identified by its offset in the BSON. Not
 * thread-safe.
 */
public final class JsonSpans {
  /** Further values are converted again, so a very wide document costs no memory here. */
  private static final int MAX_SPANS = 512;

  private final int[] bsonOffsets = new int[MAX_SPANS];
  private final int[] starts = new int[MAX_SPANS];
  private final int[] ends = new int[MAX_SPANS];
  private int count;

  public void clear() {
    count = 0;
  }

  /** Values must be added in the order of their offsets. The end is exclusive. */
  public void add(int bsonOffset, int start, int end) {
    if (count < MAX_SPANS) {
      bsonOffsets[count] = bsonOffset;
      starts[count] = start;
      ends[count++] = end;
    }
  }

  /** Returns the value's part of the document's JSON; null if it was not noted. */
  public byte @Nullable [] copy(int bsonOffset, byte[] json) {
    int index = Arrays.binarySearch(bsonOffsets, 0, count, bsonOffset);
    return index < 0 ? null : Arrays.copyOfRange(json, starts[index], ends[index]);
  }
}
