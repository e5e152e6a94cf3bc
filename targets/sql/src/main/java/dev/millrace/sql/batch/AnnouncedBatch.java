package dev.millrace.sql.batch;

import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.database.ReadAhead;
import dev.millrace.table.TableParcel;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A batch that announces its rows to the {@link ReadAhead} as soon as it is complete. */
public final class AnnouncedBatch extends ForwardingBatch {
  private final ReadAhead readAhead;
  private final TableParcel batch;
  private ReadAhead.@Nullable Batch announced;

  /**
   * @param newBatch creates the batch that takes the changes. When that is sent, it must get the
   *     announcement, and report its write to it
   */
  public AnnouncedBatch(
      ReadAhead readAhead, Function<Supplier<ReadAhead.Batch>, TableParcel> newBatch) {
    this.readAhead = readAhead;
    this.batch = newBatch.apply(() -> announce(isFull()));
  }

  @Override
  Parcel batch() {
    return batch;
  }

  /** The engine sends only full batches ahead, but it has limits of its own too. */
  @Override
  public void sendAhead() {
    announce(true);
  }

  private ReadAhead.Batch announce(boolean isFull) {
    if (announced == null) {
      announced = readAhead.announce(batch.steps(), isFull);
    }
    return announced;
  }
}
