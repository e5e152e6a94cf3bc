package dev.millrace.sql.batch;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;

/** A batch that adds one rule to another batch, and leaves all else to it. */
abstract class ForwardingBatch implements Parcel {
  abstract Parcel batch();

  @Override
  public void add(Change change) {
    batch().add(change);
  }

  @Override
  public boolean isFull() {
    return batch().isFull();
  }

  @Override
  public boolean isOverfull() {
    return batch().isOverfull();
  }

  @Override
  public int changes() {
    return batch().changes();
  }

  @Override
  public long bytes() {
    return batch().bytes();
  }

  @Override
  public int room() {
    return batch().room();
  }

  @Override
  public void sendAhead() {
    batch().sendAhead();
  }

  @Override
  public Delivery send(Checkpoint through) {
    return batch().send(through);
  }
}
