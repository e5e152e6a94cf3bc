package dev.millrace.engine.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A sample in which each of any number of keys has the same chance. The first keys alone would not
 * do, because a wrong snapshot often lacks one range of ids, or the documents of one shard.
 */
final class KeySample implements Consumer<String> {
  private final int size;
  private final SplittableRandom random;
  private final List<String> keys = new ArrayList<>();
  private long total;

  KeySample(int size, long seed) {
    this.size = size;
    this.random = new SplittableRandom(seed);
  }

  @Override
  public void accept(String key) {
    total++;
    if (keys.size() < size) {
      keys.add(key);
      return;
    }
    long slot = random.nextLong(total);
    if (slot < size) {
      keys.set((int) slot, key);
    }
  }

  List<String> keys() {
    return keys;
  }

  /** The number of keys from which the sample was drawn. */
  long total() {
    return total;
  }
}
