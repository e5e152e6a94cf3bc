package dev.millrace.targets.iceberg.commit;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The writer's {@link IndexFile}s. A table's transaction in the index lasts until the catalog has
 * answered, and SQLite has one at a time. So the tables are divided among several files.
 * Thread-safe.
 */
public final class WriterIndex implements AutoCloseable {
  private static final int FILES = 16;

  // One table at a time gets the large cache, if its rows exceed the small one.
  private static final int LARGE_CACHE_KIB = 64 << 10;
  private static final int SMALL_CACHE_KIB = 2 << 10;
  private static final long SMALL_CACHE_ROWS = 20_000;

  private final Path folder;
  private final List<IndexFile> files;
  private final Semaphore largeCache = new Semaphore(1);

  /** The ids of the tables that each file was last reduced to. */
  private final Map<Integer, List<String>> retained = new ConcurrentHashMap<>();

  public WriterIndex(Path folder) {
    this.folder = folder;
    files =
        IntStream.range(0, FILES)
            .mapToObj(it -> new IndexFile(folder, it == 0 ? "writer" : "writer" + it))
            .toList();
  }

  /**
   * The number of the file that has a table's index. Tables that share a file cannot commit at the
   * same time.
   */
  public static int fileOf(String tableId) {
    return Math.floorMod(tableId.hashCode(), FILES);
  }

  /** Runs work on the index of a table that has about this number of rows. */
  public void use(String tableId, long rows, Consumer<IndexFile> work) {
    IndexFile file = files.get(fileOf(tableId));
    synchronized (file) {
      boolean isLarge = rows > SMALL_CACHE_ROWS && largeCache.tryAcquire();
      try {
        file.limitCache(isLarge ? LARGE_CACHE_KIB : SMALL_CACHE_KIB);
        work.accept(file);
      } finally {
        if (isLarge) {
          largeCache.release();
          file.limitCache(SMALL_CACHE_KIB);
        }
      }
    }
  }

  /** Deletes the indexes of all other tables than these. */
  public void retain(List<Contents.Entry> tables) {
    Map<Integer, List<Contents.Entry>> byFile =
        tables.stream().collect(Collectors.groupingBy(it -> fileOf(it.id())));
    for (int number = 0; number < FILES; number++) {
      List<Contents.Entry> own = byFile.getOrDefault(number, List.of());
      List<String> ids = own.stream().map(Contents.Entry::id).toList();
      IndexFile file = files.get(number);
      synchronized (file) {
        // The first file is always opened, so that a start notices an unusable folder.
        if (!ids.equals(retained.get(number)) && (number == 0 || file.exists())) {
          file.limitCache(SMALL_CACHE_KIB);
          RowIndex.retain(file, own);
          retained.put(number, ids);
        }
      }
    }
  }

  /**
   * Erases deleted ids from the writer's indexes, and empties all others in the folder. No work may
   * be running.
   */
  public void erase(IndexErasure erasure) {
    for (Path path : erasure.dueIn(folder)) {
      Optional<IndexFile> own = files.stream().filter(it -> it.isAt(path)).findFirst();
      own.ifPresent(IndexFile::close);
      erasure.erase(path, own.isPresent());
    }
  }

  /** No work may be running. */
  @Override
  public void close() {
    files.forEach(IndexFile::close);
  }
}
