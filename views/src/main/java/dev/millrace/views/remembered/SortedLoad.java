package dev.millrace.views.remembered;

import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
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

  /** A merge has a few pages of each run in memory. */
  private static final int RUNS_PER_MERGE = 32;

  /**
   * @param merges how often its entries were merged
   */
  private record Run(MVMap<String, byte[]> map, int merges) {}

  private final ScratchFile file;
  private final Claim memory;

  /** Those with the most merges come first. */
  private final List<Run> runs = new ArrayList<>();

  private final Map<String, byte[]> buffer = new TreeMap<>();
  private long bytes;

  SortedLoad(ScratchFile file, ViewMemory memory) {
    this.memory = memory.claim(ViewMemory.Use.BUFFERS);
    this.file = file;
  }

  void put(String key, byte[] value) {
    buffer.put(key, value);
    bytes += ENTRY_BYTES + key.length() + value.length;
    if (bytes > RUN_BYTES || !memory.hold(bytes)) {
      writeRun();
    }
  }

  private void writeRun() {
    runs.add(new Run(file.newMap(), 0));
    runs.getLast().map().putAll(buffer);
    buffer.clear();
    bytes = 0;
    memory.hold(0);
    file.limitMemory();
    while (runs.size() >= RUNS_PER_MERGE
        && runs.get(runs.size() - RUNS_PER_MERGE).merges() == runs.getLast().merges()) {
      mergeLast(RUNS_PER_MERGE);
    }
  }

  /** Returns the map, which the caller then owns. */
  MVMap<String, byte[]> finish() {
    writeRun();
    if (runs.size() > 1) {
      mergeLast(runs.size());
    }
    return runs.removeFirst().map();
  }

  private void mergeLast(int count) {
    List<Run> inputs = runs.subList(runs.size() - count, runs.size());
    Queue<Cursor<String, byte[]>> heads = new PriorityQueue<>(Comparator.comparing(Cursor::getKey));
    inputs.forEach(run -> advance(run.map().cursor(null), heads));
    Run merged = new Run(file.newMap(), inputs.getFirst().merges() + 1);
    while (!heads.isEmpty()) {
      Cursor<String, byte[]> first = heads.remove();
      merged.map().put(first.getKey(), first.getValue());
      file.limitMemory();
      advance(first, heads);
    }
    inputs.forEach(it -> file.remove(it.map()));
    inputs.clear();
    runs.add(merged);
  }

  private static void advance(Cursor<String, byte[]> run, Queue<Cursor<String, byte[]>> heads) {
    if (run.hasNext()) {
      run.next();
      heads.add(run);
    }
  }

  @Override
  public void close() {
    memory.close();
    runs.forEach(it -> file.remove(it.map()));
    runs.clear();
  }
}
