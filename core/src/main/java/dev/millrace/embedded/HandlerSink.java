package dev.millrace.embedded;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.CountingParcel;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.Parcel;
import dev.millrace.sink.Sink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands changes to a {@link BatchHandler}: that of a program which uses the library, or that of a
 * target which needs no more than the library offers. It cannot fence: the handler decides by
 * itself what it stores.
 */
public final class HandlerSink implements Sink {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerSink.class);

  /** Those of targets, by pipeline: a handler may still be busy after its sink was closed. */
  private static final Map<String, Lock> TURNS = new ConcurrentHashMap<>();

  private static final int FULL_CHANGES = 1_000;
  private static final long FULL_BYTES = 4L << 20;

  private final HandlerThread handler;
  private final Predicate<Namespace> follows;
  private final AutoCloseable resources;
  private volatile Future<?> underWay = CompletableFuture.completedFuture(null);
  private volatile boolean closed;
  private Supplier<Set<Namespace>> collections = Set::of;

  /**
   * @param follows whether a collection of that name is followed
   */
  HandlerSink(HandlerThread handler, Predicate<Namespace> follows) {
    this(handler, follows, () -> {});
  }

  private HandlerSink(
      HandlerThread handler, Predicate<Namespace> follows, AutoCloseable resources) {
    this.handler = handler;
    this.follows = follows;
    this.resources = resources;
  }

  /**
   * The same sink, which knows what the target has already: collections that were dropped while
   * Millrace could not follow them are then removed there too.
   */
  public static Sink of(
      String pipeline, BatchHandler handler, Supplier<Set<Namespace>> collections) {
    HandlerSink sink = (HandlerSink) of(pipeline, handler);
    sink.collections = collections;
    return sink;
  }

  /** As {@link #of(String, BatchHandler, AutoCloseable)}, if there is nothing to close. */
  public static Sink of(String pipeline, BatchHandler handler) {
    return of(pipeline, handler, () -> {});
  }

  /**
   * The sink of a target whose own code handles the changes, as {@link BatchHandler} and {@link
   * ChangeEvent} describe it. Every change arrives at least once: after a crash or an error, the
   * last ones arrive again. Millrace stores the position.
   *
   * @param pipeline its name; the handler never gets two batches of a pipeline at the same time
   * @param connection closed when the sink is closed
   */
  public static Sink of(String pipeline, BatchHandler handler, AutoCloseable connection) {
    Lock turn = TURNS.computeIfAbsent(pipeline, any -> new ReentrantLock());
    HandlerThread thread =
        new HandlerThread(
            pipeline,
            batch -> {
              turn.lockInterruptibly();
              try {
                handler.handle(batch);
              } finally {
                turn.unlock();
              }
            },
            null);
    return new HandlerSink(
        thread,
        any -> true,
        () -> {
          thread.close();
          connection.close();
        });
  }

  /**
   * What this process handed over counts within its term, also if it could not be saved: then it
   * need not come twice.
   */
  @Override
  public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    Optional<Checkpoint> last = handler.last();
    if (handler.storesPositions()) {
      return last.filter(it -> stored.isEmpty() || !stored.get().supersedes(it)).or(() -> stored);
    }
    return stored.map(
        it -> last.filter(own -> own.term().equals(term) && own.supersedes(it)).orElse(it));
  }

  @Override
  public boolean keepsCheckpoint() {
    return handler.storesPositions();
  }

  @Override
  public Set<Namespace> collections() {
    return collections.get();
  }

  @Override
  public boolean needsSnapshotMarkers() {
    return true;
  }

  @Override
  public Parcel newParcel() {
    return new Filling();
  }

  /** What a program is handling stays so: its {@link HandlerThread} outlives this sink. */
  @Override
  public void close() {
    closed = true;
    underWay.cancel(false);
    try {
      resources.close();
    } catch (Exception e) {
      LOG.warn("the target could not be closed: {}", e.toString());
    }
  }

  private final class Filling extends CountingParcel {
    private final List<ChangeEvent> events = new ArrayList<>();

    Filling() {
      super(FULL_CHANGES, FULL_BYTES);
    }

    @Override
    protected long take(Change change) {
      RawChangeEvent event = RawChangeEvent.of(change, follows);
      if (event == null) {
        return 0;
      }
      events.add(event);
      return event.bytes();
    }

    @Override
    public Delivery send(Checkpoint through) {
      if (closed) {
        throw HandlerThread.closed(null);
      }
      Future<Checkpoint> result = handler.handle(Collections.unmodifiableList(events), through);
      underWay = result;
      if (closed) {
        result.cancel(false);
      }
      return () -> HandlerThread.await(result);
    }
  }
}
