package dev.millrace.targets.iceberg.writer;

import static dev.millrace.targets.iceberg.table.DataFileSequence.BUFFER_BYTES;

import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableJobs;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Decides when buffered rows go to files, so that memory does not grow with the number of tables.
 */
final class WriteMemory {

  /** A busy table is written at this size, while the engine converts the next batch. */
  private static final long BUSY_BYTES = 4L << 20;

  /** Each open file holds a row group and the pages of its columns in memory. */
  private static final int MAX_OPEN_FILES = 2;

  /** Rows take several times their size while they become a file. */
  private static final int MAX_CONVERTED_BYTES = (int) (BUFFER_BYTES / 4);

  private final LakeOptions options;
  private final Lake lake;
  private final SpillFile spill;
  private final BiConsumer<CollectionTable, RuntimeException> failed;
  private final Semaphore convertible = new Semaphore(MAX_CONVERTED_BYTES);

  /** The tables with an open file; the one that was written last is the last. */
  private final LinkedHashSet<CollectionTable> open = new LinkedHashSet<>();

  WriteMemory(
      IcebergSettings settings, Lake lake, BiConsumer<CollectionTable, RuntimeException> failed) {
    this.options = settings.lake();
    this.spill = new SpillFile(settings.indexFolder(lake.pipeline()));
    this.lake = lake;
    this.failed = failed;
  }

  /** Runs work that writes buffered rows, on as many tables at once as the memory allows. */
  void write(List<CollectionTable> tables, Consumer<CollectionTable> work) {
    TableJobs.run(
        lake,
        tables,
        CollectionTable::id,
        table -> {
          int bytes = (int) Math.min(table.buffer().totalBytes(), MAX_CONVERTED_BYTES);
          convertible.acquireUninterruptibly(bytes);
          try {
            work.accept(table);
          } finally {
            convertible.release(bytes);
          }
        },
        failed);
  }

  void limit(List<CollectionTable> tables) {
    long total = tables.stream().mapToLong(CollectionTable::bufferedBytes).sum();
    if (total < BUSY_BYTES) {
      return;
    }
    total += spill.bufferBytes();
    boolean isFull = total > BUFFER_BYTES;
    // A full buffer loses a quarter, so that many small tables upload their files together.
    long goal = isFull ? BUFFER_BYTES * 3 / 4 : BUFFER_BYTES;
    List<CollectionTable> small = new ArrayList<>();
    for (CollectionTable table :
        tables.stream()
            .filter(it -> it.bufferedBytes() > 0)
            .sorted(Comparator.comparingLong(CollectionTable::bufferedBytes).reversed())
            .toList()) {
      long bytes = table.bufferedBytes();
      if (bytes >= BUSY_BYTES && (total > goal || canContinueOneFile(table))) {
        total -= bytes;
        open.addLast(table);
        endFilesBeyond(MAX_OPEN_FILES);
        write(List.of(table), CollectionTable::flush);
      } else if (trySpilling(table.buffer(), isFull)) {
        total -= bytes;
      } else if (total > goal) {
        total -= bytes;
        small.add(table);
      }
    }
    write(
        small,
        table -> {
          table.flush();
          if (!open.contains(table)) {
            table.files().endFile();
          }
        });
  }

  /**
   * Once the memory has been full, new rows follow to the disk at once. Each row is dozens of
   * objects, which the garbage collector would copy while they wait.
   */
  private boolean trySpilling(RowBuffer rows, boolean isFull) {
    return (isFull || rows.isSpilling())
        && rows.rowBytes() < BUSY_BYTES
        && rows.totalBytes() < MAX_CONVERTED_BYTES
        && rows.spillTo(spill);
  }

  /**
   * Whether the table can keep one file open until the commit. If not, writing early makes small
   * files.
   */
  private boolean canContinueOneFile(CollectionTable table) {
    return (open.contains(table) || open.size() < MAX_OPEN_FILES)
        && options.layout(table.collection()).partitionBy().isEmpty();
  }

  private void endFilesBeyond(int count) {
    while (open.size() > count) {
      write(List.of(open.removeFirst()), oldest -> oldest.files().endFile());
    }
  }

  /** Call it when no table has rows or an open file. */
  void release() {
    spill.close();
    open.clear();
  }
}
