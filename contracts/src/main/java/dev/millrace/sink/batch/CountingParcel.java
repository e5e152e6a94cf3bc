package dev.millrace.sink.batch;

import dev.millrace.model.Change;

/**
 * A batch that counts its changes and bytes, and is full when either reaches a limit. It accepts
 * more than that, so that a transaction of the source stays whole.
 */
public abstract class CountingParcel implements Parcel {
  private final int fullChanges;
  private final long fullBytes;
  private int changes;
  private long bytes;

  protected CountingParcel(int fullChanges, long fullBytes) {
    this.fullChanges = fullChanges;
    this.fullBytes = fullBytes;
  }

  /**
   * Converts a change and keeps the result, by the rules of {@link #add}.
   *
   * @return the number of bytes that this change has added to the batch
   */
  protected abstract long take(Change change);

  @Override
  public final void add(Change change) {
    bytes += take(change);
    changes++;
  }

  @Override
  public final int changes() {
    return changes;
  }

  @Override
  public final long bytes() {
    return bytes;
  }

  @Override
  public boolean isFull() {
    return changes >= fullChanges || bytes >= fullBytes;
  }

  @Override
  public int room() {
    return Integer.MAX_VALUE;
  }
}
