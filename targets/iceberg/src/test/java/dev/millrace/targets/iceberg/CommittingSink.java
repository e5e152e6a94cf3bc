package dev.millrace.targets.iceberg;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.Commits;
import dev.millrace.sink.parts.SinkParts;
import java.util.Optional;

/** Commits each batch and waits for the maintenance, as the contract suites expect of a sink. */
record CommittingSink(IcebergSink sink) implements Sink {
  @Override
  public Parcel newParcel() {
    Parcel batch = sink.newParcel();
    return new Parcel() {
      @Override
      public void add(Change change) {
        batch.add(change);
      }

      @Override
      public int changes() {
        return batch.changes();
      }

      @Override
      public long bytes() {
        return batch.bytes();
      }

      @Override
      public boolean isFull() {
        return batch.isFull();
      }

      @Override
      public Delivery send(Checkpoint through) {
        Delivery written = batch.send(through);
        return () -> {
          written.await();
          Checkpoint committed = sink.commit();
          // Its turn comes after the maintenance.
          sink.parts().collections();
          return committed;
        };
      }
    };
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return sink.fence(term, stored);
  }

  @Override
  public SinkTraits traits() {
    return sink.traits();
  }

  @Override
  public SinkParts parts() {
    return sink.parts().without(Commits.class);
  }

  @Override
  public boolean needsParcel() {
    return sink.needsParcel();
  }

  @Override
  public void close() {
    sink.close();
  }
}
