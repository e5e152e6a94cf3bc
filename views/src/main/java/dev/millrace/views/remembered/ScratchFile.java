package dev.millrace.views.remembered;

import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.StringDataType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorted maps that move to a temporary file once they exceed a few megabytes, or their share of the
 * {@link ViewMemory}. They end with the process. Not thread-safe.
 */
final class ScratchFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchFile.class);
  private static final int MEMORY_BYTES = 8 << 20;

  private static final int MIN_PERCENT_IN_USE = 40;

  private final MVStore store;
  private final ScratchStorage storage;
  private final Claim unsaved;
  private final Claim idle;

  /**
   * Empty maps for reuse. The store releases a removed map only some commits later, and a few rows
   * never cause a commit.
   */
  private final Deque<MVMap<String, byte[]>> spareMaps = new ArrayDeque<>();

  private long mapCount;

  /** The most unsaved memory that a commit has written; 0 before the first. */
  private int largestCommitBytes;

  /** Whether the file was written since its space was last reclaimed. */
  private boolean mayHaveWaste;

  /**
   * @param encrypts whether the file needs a key, which only this process knows
   */
  ScratchFile(ViewMemory memory, boolean encrypts) {
    storage = new ScratchStorage(memory);
    unsaved = memory.claim(ViewMemory.Use.BUFFERS);
    idle = memory.claim(ViewMemory.Use.IDLE_FILES);
    store = open(storage, encrypts);
  }

  private static MVStore open(ScratchStorage storage, boolean encrypts) {
    MVStore.Builder builder = new MVStore.Builder().autoCommitDisabled().autoCommitBufferSize(0);
    File file;
    try {
      file = Files.createTempFile("millrace-view-", ".tmp").toFile();
    } catch (IOException e) {
      LOG.info(
          "Millrace keeps the rows of a view in memory, because it cannot write to {}", folder());
      return builder.open();
    }
    storage.open(
        file.toString(), false, encrypts ? UUID.randomUUID().toString().toCharArray() : null);
    MVStore store = builder.adoptFileStore(storage).open();
    // An open file stays usable without its name, and then not even a kill leaves it behind.
    if (!file.delete()) {
      file.deleteOnExit();
    }
    store.setRetentionTime(0);
    store.setVersionsToKeep(0);
    return store;
  }

  static String folder() {
    return System.getProperty("java.io.tmpdir");
  }

  MVMap<String, byte[]> newMap() {
    if (!spareMaps.isEmpty()) {
      return spareMaps.pop();
    }
    return store.openMap(
        "map" + mapCount++,
        new MVMap.Builder<String, byte[]>()
            .keyType(StringDataType.INSTANCE)
            .valueType(ByteArrayDataType.INSTANCE));
  }

  /** Copies a map of another file. */
  MVMap<String, byte[]> copyOf(MVMap<String, byte[]> other) {
    MVMap<String, byte[]> copy = newMap();
    other.forEach((key, value) -> {
      copy.put(key, value);
      limitMemory();
    });
    return copy;
  }

  /** The caller must not use the map afterwards. */
  void remove(MVMap<String, byte[]> map) {
    map.clear();
    spareMaps.push(map);
    limitMemory();
  }

  /** Call it after writes. A map must not change while a cursor of it is used across this call. */
  void limitMemory() {
    int bytes = store.getUnsavedMemory();
    if (bytes > MEMORY_BYTES || !unsaved.hold(bytes)) {
      commit();
    }
  }

  private void commit() {
    int bytes = store.getUnsavedMemory();
    largestCommitBytes = Math.max(largestCommitBytes, bytes);
    store.commit();
    mayHaveWaste = true;
    unsaved.hold(0);
    storage.countCached(bytes);
  }

  /** Call it when the work on the maps pauses. It leaves the memory to those that work. */
  void beginIdling() {
    unsaved.hold(0);
    if (!idle.hold(store.getUnsavedMemory() + storage.beginIdling())) {
      storage.emptyCache();
      if (!idle.hold(store.getUnsavedMemory())) {
        commit();
        storage.emptyCache();
        idle.hold(0);
      }
    }
  }

  /** As {@link #limitMemory}, and reclaims space in the file. That invalidates all cursors. */
  void limitMemoryAndFile() {
    limitMemory();
    if (mayHaveWaste) {
      mayHaveWaste = false;
      // The store moves the pages of a commit together, and moves nothing at all while its first
      // choice exceeds this limit.
      if (store.compact(MIN_PERCENT_IN_USE, largestCommitBytes)) {
        store.commit();
      }
    }
  }

  /** Whether the maps have outgrown the memory. */
  boolean isWritten() {
    return largestCommitBytes > 0;
  }

  long fileBytes() {
    return store.isPersistent() ? store.getFileStore().size() : 0;
  }

  /** The number of maps that were ever opened. */
  long mapCount() {
    return mapCount;
  }

  @Override
  public void close() {
    unsaved.close();
    idle.close();
    storage.releaseMemory();
    store.closeImmediately();
  }
}
