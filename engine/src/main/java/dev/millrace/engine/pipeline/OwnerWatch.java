package dev.millrace.engine.pipeline;

import dev.millrace.engine.snapshot.SnapshotCoordinator;
import dev.millrace.owner.Ownership;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets a pipeline follow a table's owner soon after its stop. The usual retries of a suspended
 * collection can be minutes apart.
 */
final class OwnerWatch {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
  private final Ownership ownership;
  private final LongSupplier nanoClock;
  private long checkedAt;

  OwnerWatch(Ownership ownership, LongSupplier nanoClock) {
    this.ownership = ownership;
    this.nanoClock = nanoClock;
    this.checkedAt = nanoClock.getAsLong();
  }

  void checkIfDue(BatchSender sender, SnapshotCoordinator coordinator) {
    if (ownership.isWaiting() && nanoClock.getAsLong() - checkedAt >= INTERVAL_NANOS) {
      sender.awaitInFlight();
      ownership.checkWaits().forEach(coordinator::retrySuspended);
      checkedAt = nanoClock.getAsLong();
    }
  }
}
