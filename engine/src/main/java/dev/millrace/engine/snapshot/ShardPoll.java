package dev.millrace.engine.snapshot;

import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.source.CopySource;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Notices that the shards of the source have changed since its collections were last listed. A new
 * shard can bring collections, and the change stream reports neither them nor the shard.
 */
final class ShardPoll {
  private static final long EVERY = TimeUnit.SECONDS.toNanos(5);

  private final ReadRequests reads;
  private final LongSupplier nanoClock;
  private final Runnable whenChanged;

  /** The shards at the last listing; empty if there is nothing to poll. */
  private Set<String> listed = Set.of();

  private boolean isPolling;
  private long answeredAt;

  ShardPoll(ReadRequests reads, LongSupplier nanoClock, Runnable whenChanged) {
    this.reads = reads;
    this.nanoClock = nanoClock;
    this.whenChanged = whenChanged;
  }

  /** Records the shards that were read just before a listing. */
  void listed(Set<String> shards) {
    listed = shards;
    answeredAt = nanoClock.getAsLong();
  }

  void advance() {
    if (!listed.isEmpty() && !isPolling && nanoClock.getAsLong() - answeredAt >= EVERY) {
      isPolling = true;
      // The stream reports an outage itself, so a failed request only waits for the next one.
      reads.submit(new Request<>(CopySource::shards, this::answered, failure -> answered(listed)));
    }
  }

  private void answered(Set<String> shards) {
    isPolling = false;
    answeredAt = nanoClock.getAsLong();
    if (!shards.equals(listed)) {
      whenChanged.run();
    }
  }
}
