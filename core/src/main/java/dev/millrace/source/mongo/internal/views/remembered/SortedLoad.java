package dev.millrace.source.mongo.internal.views.remembered;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;

/**
 * Fills a map from entries that arrive in any order. To put them in as they come would rewrite a
 * page of the file for each. So this writes sorted runs, and merges them at the end.
 */
final class SortedLoad implements AutoCloseable {
  private static final long RUN_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 100;

  private final ScratchFile file;
  private final List<MVMap<String, byte[]>> runs = new ArrayList<>();
  private final Map<String, byte[]> buffer = new TreeMap<>();
  private long bytes;

  SortedLoad(ScratchFile file) {
    this.file = file;
  }

  void put(String key, byte[] value) {
    buffer.put(key, value);
    bytes += ENTRY_BYTES + key.length() + value.length;
    if (bytes > RUN_BYTES) {
      writeRun();
    }
  }

  private void writeRun() {
    runs.add(file.newMap());
    runs.getLast().putAll(buffer);
    buffer.clear();
    bytes = 0;
    file.limitMemory();
  }

  /** Returns the map, which the caller then owns. */
  MVMap<String, byte[]> finish() {
    writeRun();
    if (runs.size() == 1) {
      return runs.removeFirst();
    }
    Queue<Cursor<String, byte[]>> heads = new PriorityQueue<>(Comparator.comparing(Cursor::getKey));
    runs.forEach(run -> advance(run.cursor(null), heads));
    MVMap<String, byte[]> merged = file.newMap();
    while (!heads.isEmpty()) {
      Cursor<String, byte[]> first = heads.remove();
      merged.put(first.getKey(), first.getValue());
      file.limitMemory();
      advance(first, heads);
    }
    return merged;
  }

  private static void advance(Cursor<String, byte[]> run, Queue<Cursor<String, byte[]>> heads) {
    if (run.hasNext()) {
      run.next();
      heads.add(run);
    }
  }

  @Override
  public void close() {
    runs.forEach(file::remove);
    runs.clear();
  }
}
