package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Lags;
import dev.millrace.bench.setup.Writer;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.SinkParts;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Wraps a sink, and records for each marked write how long it took until it was stored. */
record MarkedSink(Sink sink, Lags lags) implements Sink {
  private static final byte[] MARK = Writer.MARK.getBytes(StandardCharsets.US_ASCII);

  @Override
  public SinkTraits traits() {
    return sink.traits();
  }

  @Override
  public SinkParts parts() {
    return sink.parts();
  }

  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return sink.fence(term, stored);
  }

  @Override
  public Parcel newParcel() {
    return new Marked(sink.newParcel(), lags);
  }

  @Override
  public boolean needsParcel() {
    return sink.needsParcel();
  }

  @Override
  public void close() {
    sink.close();
  }

  private static final class Marked implements Parcel {
    private final Parcel batch;
    private final Lags lags;
    private long[] marks = new long[64];
    private int count;

    Marked(Parcel batch, Lags lags) {
      this.batch = batch;
      this.lags = lags;
    }

    @Override
    public void add(Change change) {
      batch.add(change);
      if (change instanceof Change.Upsert upsert) {
        note(upsert.document());
      }
    }

    private void note(RawValue document) {
      int field = BsonBytes.findField(document.bytes(), document.offset(), MARK);
      if (field < 0) {
        return;
      }
      if (count == marks.length) {
        marks = Arrays.copyOf(marks, 2 * count);
      }
      marks[count++] = BsonBytes.readInt64(document.bytes(), field + MARK.length + 2);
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
    public int room() {
      return batch.room();
    }

    @Override
    public boolean isOverfull() {
      return batch.isOverfull();
    }

    @Override
    public void sendAhead() {
      batch.sendAhead();
    }

    @Override
    public Delivery send(Checkpoint through) {
      Delivery delivery = batch.send(through);
      return () -> {
        Checkpoint durable = delivery.await();
        long now = Lags.now();
        for (int i = 0; i < count; i++) {
          lags.add(now - marks[i]);
        }
        return durable;
      };
    }
  }
}
