package dev.millrace.writer.columns;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Caches a random sample of each collection's documents, from which Millrace chooses the columns of
 * tables. Without the cache, MongoDB would be sampled again for each table that the collection
 * fills, for each retry, and for the next batches. Not thread-safe.
 *
 * <p>If sampling takes too long, the sample is empty. That result is cached too, so that the next
 * calls do not wait for the same timeout.
 */
final class RecentSamples {
  private static final long MAX_BYTES = 8L << 20;
  private static final int MAX_COLLECTIONS = 1_000;
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * A cached sample. The soft reference lets the garbage collector discard the documents, because
   * many pipelines, each with a cache of its own, may share the heap.
   */
  private record Sample(SoftReference<List<RawValue>> documents, long bytes, long readAtNanos) {}

  private final Function<Namespace, List<RawValue>> source;
  private final LongSupplier nanoClock;
  private final SequencedMap<Namespace, Sample> oldestFirst = new LinkedHashMap<>();
  private long bytes;

  RecentSamples(Function<Namespace, List<RawValue>> source, LongSupplier nanoClock) {
    this.source = source;
    this.nanoClock = nanoClock;
  }

  List<RawValue> of(Namespace namespace) {
    Sample sample = oldestFirst.get(namespace);
    List<RawValue> documents = sample == null ? null : sample.documents().get();
    if (sample == null
        || documents == null
        || nanoClock.getAsLong() - sample.readAtNanos() > MAX_AGE_NANOS) {
      forget(namespace);
      documents = source.apply(namespace);
      sample =
          new Sample(
              new SoftReference<>(documents),
              documents.stream().mapToLong(RawValue::length).sum(),
              nanoClock.getAsLong());
      bytes += sample.bytes();
      while (!oldestFirst.isEmpty()
          && (bytes > MAX_BYTES || oldestFirst.size() >= MAX_COLLECTIONS)) {
        forget(oldestFirst.firstEntry().getKey());
      }
      oldestFirst.put(namespace, sample);
    }
    return documents;
  }

  void forget(Namespace namespace) {
    Sample sample = oldestFirst.remove(namespace);
    if (sample != null) {
      bytes -= sample.bytes();
    }
  }
}
