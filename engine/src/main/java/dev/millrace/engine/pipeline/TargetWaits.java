package dev.millrace.engine.pipeline;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.SinkParts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Measures how long the calls of a sink and a checkpoint store have been waiting. Thread-safe. */
final class TargetWaits {
  private final LongSupplier nanoClock;
  private final Set<Wait> open = ConcurrentHashMap.newKeySet();

  private final class Wait {
    final long sinceNanos = nanoClock.getAsLong();
  }

  /** A call that may wait for the target. */
  @FunctionalInterface
  interface Call<T, E extends Exception> {
    T run() throws E;
  }

  TargetWaits(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** The age of the oldest call that has not returned; zero if there is none. */
  Duration longest() {
    long now = nanoClock.getAsLong();
    return Duration.ofNanos(open.stream().mapToLong(it -> now - it.sinceNanos).max().orElse(0));
  }

  <T, E extends Exception> T during(Call<T, E> call) throws E {
    Wait wait = new Wait();
    open.add(wait);
    try {
      return call.run();
    } finally {
      open.remove(wait);
    }
  }

  /** Measures the calls of the sink, of its batches, and of each of its parts. */
  Sink measuring(Sink sink) {
    return new MeasuredSink(sink);
  }

  /**
   * Measures every method of an interface. It uses a proxy, so that methods that are added later
   * are measured too.
   */
  <T> T measuring(Class<T> type, T inner) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return during(() -> method.invoke(inner, arguments));
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            }));
  }

  private final class MeasuredSink implements Sink {
    private final Sink inner;
    private final SinkParts parts;

    MeasuredSink(Sink inner) {
      this.inner = inner;
      this.parts = inner.parts().wrapEach(TargetWaits.this::measuring);
    }

    @Override
    public SinkTraits traits() {
      return inner.traits();
    }

    @Override
    public SinkParts parts() {
      return parts;
    }

    @Override
    public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
      return during(() -> inner.fence(term, stored));
    }

    @Override
    public Parcel newParcel() {
      return new MeasuredBatch(during(inner::newParcel));
    }

    @Override
    public boolean needsParcel() {
      return during(inner::needsParcel);
    }

    @Override
    public void close() {
      during(() -> {
        inner.close();
        return inner;
      });
    }
  }

  /** Measures the calls of a batch without a proxy, because those for each change must be cheap. */
  private final class MeasuredBatch implements Parcel {
    private final Parcel inner;

    MeasuredBatch(Parcel inner) {
      this.inner = inner;
    }

    @Override
    public void add(Change change) {
      inner.add(change);
    }

    @Override
    public int changes() {
      return inner.changes();
    }

    @Override
    public long bytes() {
      return inner.bytes();
    }

    @Override
    public boolean isFull() {
      return inner.isFull();
    }

    @Override
    public int room() {
      return inner.room();
    }

    @Override
    public boolean isOverfull() {
      return inner.isOverfull();
    }

    @Override
    public void sendAhead() {
      during(() -> {
        inner.sendAhead();
        return inner;
      });
    }

    @Override
    public Delivery send(Checkpoint through) {
      Delivery delivery = during(() -> inner.send(through));
      return () -> during(delivery::await);
    }
  }
}
