package dev.millrace.internal.memory;

/**
 * The buffers of one pipeline at their full size.
 *
 * @param readAhead events that wait for delivery
 * @param prefetch snapshot rows that wait for delivery
 */
public record MemoryDemand(Limit readAhead, Limit prefetch) {
  /**
   * The size of the other buffers: two replies of the stream and the looked-up documents, at 16 MiB
   * each, and two batches.
   */
  private static final long OTHER_BUFFERS_BYTES = 64L << 20;

  /**
   * @param isFixed whether the user has set it, so that the budget must not lower it
   */
  public record Limit(long bytes, boolean isFixed) {
    long fixedBytes() {
      return isFixed ? bytes : 0;
    }

    long flexibleBytes() {
      return isFixed ? 0 : bytes;
    }

    /**
     * The fraction of the full buffer that these bytes occupy; 0 if the user has fixed the limit.
     */
    double filledBy(long heldBytes) {
      return flexibleBytes() == 0 ? 0 : (double) heldBytes / bytes;
    }
  }

  long fixedBytes() {
    return readAhead.fixedBytes() + prefetch.fixedBytes();
  }

  long flexibleBytes() {
    return readAhead.flexibleBytes() + prefetch.flexibleBytes() + OTHER_BUFFERS_BYTES;
  }
}
