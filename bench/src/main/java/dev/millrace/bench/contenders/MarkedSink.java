package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Lags;
import dev.millrace.bench.setup.Writer;
import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;

/** Wraps a sink, and records for each marked write how long it took until it was stored. */
final class MarkedSink {
  private static final byte[] MARK = Writer.MARK.getBytes(StandardCharsets.US_ASCII);

  private MarkedSink() {}

  /** The result has the sink's interfaces, so that the engine treats it as it treats the sink. */
  static Sink around(Sink sink, Lags lags) {
    Class<?>[] interfaces =
        Stream.<Class<?>>iterate(sink.getClass(), it -> it != Object.class, Class::getSuperclass)
            .flatMap(it -> Stream.of(it.getInterfaces()))
            .filter(it -> Modifier.isPublic(it.getModifiers()))
            .distinct()
            .toArray(Class<?>[]::new);
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            Object result = method.invoke(sink, arguments);
            return result instanceof Parcel batch ? new Marked(batch, lags) : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return (Sink) Proxy.newProxyInstance(sink.getClass().getClassLoader(), interfaces, handler);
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
