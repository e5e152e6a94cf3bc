package dev.millrace.targets.iceberg;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Decides when buffered rows go to files, so that memory does not grow with the number of tables.
 */
final class WriteMemory {
  static final long BUFFER_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 10);

  /** A busy table is written at this size, while the engine converts the next batch. */
  private static final long BUSY_BYTES = 4L << 20;

  /** Each holds a row group and the pages of its columns. */
  private static final int MOST_OPEN_FILES = 2;

  private final LakeOptions options;
  private final BiConsumer<CollectionTable, Runnable> guard;

  /** The tables with an open file; the one that was written last is the last. */
  private final LinkedHashSet<CollectionTable> open = new LinkedHashSet<>();

  /**
   * @param guard runs work on a table, and handles its errors
   */
  WriteMemory(LakeOptions options, BiConsumer<CollectionTable, Runnable> guard) {
    this.options = options;
    this.guard = guard;
  }

  void limit(List<CollectionTable> tables) {
    long total = tables.stream().mapToLong(CollectionTable::bufferedBytes).sum();
    if (total < BUSY_BYTES) {
      return;
    }
    for (CollectionTable table :
        tables.stream()
            .sorted(Comparator.comparingLong(CollectionTable::bufferedBytes).reversed())
            .toList()) {
      if (total > BUFFER_BYTES
          || (table.bufferedBytes() >= BUSY_BYTES && canContinueOneFile(table))) {
        total -= table.bufferedBytes();
        open.addLast(table);
        endFilesBeyond(MOST_OPEN_FILES);
        guard.accept(table, table::flush);
      }
    }
  }

  /** Otherwise, early writes would only make the files smaller. */
  private boolean canContinueOneFile(CollectionTable table) {
    return (open.contains(table) || open.size() < MOST_OPEN_FILES)
        && options.layout(table.collection()).partitionBy().isEmpty();
  }

  private void endFilesBeyond(int count) {
    while (open.size() > count) {
      CollectionTable oldest = open.removeFirst();
      guard.accept(oldest, oldest.files()::endFile);
    }
  }

  /** A commit has completed all files. */
  void committed() {
    open.clear();
  }
}
