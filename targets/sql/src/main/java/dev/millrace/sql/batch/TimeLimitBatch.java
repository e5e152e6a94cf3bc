package dev.millrace.sql.batch;

import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.BatchLimit;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * A batch that is also full when more changes would exceed the server's time limit for a
 * transaction.
 */
public final class TimeLimitBatch extends ForwardingBatch {
  private final BatchLimit limit;
  private final Parcel batch;

  /**
   * @param newBatch creates the batch that takes the changes. It gets their count, so that the
   *     writer can report to the limit how long they took
   */
  public TimeLimitBatch(BatchLimit limit, Function<IntSupplier, Parcel> newBatch) {
    this.limit = limit;
    this.batch = newBatch.apply(this::changes);
  }

  @Override
  public boolean isFull() {
    return batch.isFull() || limit.isReachedBy(changes());
  }

  @Override
  public boolean isOverfull() {
    return batch.isOverfull() || limit.dividesReadsAt(changes());
  }

  @Override
  Parcel batch() {
    return batch;
  }
}
