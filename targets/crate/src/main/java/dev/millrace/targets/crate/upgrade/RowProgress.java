package dev.millrace.targets.crate.upgrade;

import java.util.function.LongSupplier;

/** Counts each row once, although an upgrade may write it in several passes. */
final class RowProgress {
  private long writes;

  /**
   * @param batch writes some rows, and returns their number; 0 at the end
   */
  long advance(int passes, LongSupplier batch) {
    long before = writes / passes;
    long written;
    do {
      written = batch.getAsLong();
      writes += written;
    } while (written > 0 && writes / passes == before);
    return writes / passes - before;
  }
}
