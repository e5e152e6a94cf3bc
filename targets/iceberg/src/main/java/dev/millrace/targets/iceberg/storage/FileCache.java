package dev.millrace.targets.iceberg.storage;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The contents of small files, for one connection. Iceberg never changes a file, so no entry is
 * outdated. All caches of the process share one limit. Thread-safe.
 */
public final class FileCache {
  private static final long MAX_BYTES = Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The least recently used comes first. It is also the lock. */
  private static final LinkedHashMap<Key, byte[]> FILES = new LinkedHashMap<>(16, 0.75f, true);

  private static long bytes;

  private record Key(FileCache owner, String location) {}

  byte @Nullable [] get(String location) {
    synchronized (FILES) {
      return FILES.get(new Key(this, location));
    }
  }

  byte @Nullable [] take(String location) {
    return remove(new Key(this, location));
  }

  void put(String location, byte[] content) {
    synchronized (FILES) {
      take(location);
      FILES.put(new Key(this, location), content);
      bytes += content.length;
      while (bytes > MAX_BYTES) {
        remove(FILES.firstEntry().getKey());
      }
    }
  }

  public void clear() {
    synchronized (FILES) {
      FILES.keySet().stream()
          .filter(it -> it.owner().equals(this))
          .toList()
          .forEach(FileCache::remove);
    }
  }

  private static byte @Nullable [] remove(Key key) {
    synchronized (FILES) {
      byte[] content = FILES.remove(key);
      bytes -= content == null ? 0 : content.length;
      return content;
    }
  }
}
