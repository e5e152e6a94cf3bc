package dev.millrace.embedded;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_SNAPSHOT_MARKERS;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.sink.parts.SinkParts;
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

/**
 * Passes changes to a {@link BatchHandler}, which belongs to a program that uses the library, or to
 * a simple target. This sink cannot fence an old leader, because the handler alone decides what it
 * stores.
 */
public final class HandlerSink implements Sink {
  /**
   * One lock per pipeline, held while a target's handler runs. The handler of a closed sink may
   * still be running, and the handler of the next sink must wait for it.
   */
  private static final Map<String, Lock> LOCKS_BY_PIPELINE = new ConcurrentHashMap<>();

  private static final int FULL_CHANGES = 1_000;
  private static final long FULL_BYTES = 4L << 20;

  private final HandlerThread handler;
  private final Predicate<Namespace> follows;
  private final AutoCloseable resources;
  private final SinkParts parts;
  private volatile Future<?> inFlight = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  /**
   * @param follows whether a collection of that name is followed
   */
  HandlerSink(HandlerThread handler, Predicate<Namespace> follows) {
    this(handler, follows, () -> {}, SinkParts.NONE);
  }

  private HandlerSink(
      HandlerThread handler,
      Predicate<Namespace> follows,
      AutoCloseable resources,
      SinkParts parts) {
    this.handler = handler;
    this.follows = follows;
    this.resources = resources;
    this.parts = parts;
  }

  /**
   * Creates a sink that can list the collections in the target. Millrace then also removes
   * collections that were dropped while it could not follow the change stream.
   */
  public static Sink of(
      String pipeline, BatchHandler handler, Supplier<Set<Namespace>> collections) {
    return of(
        pipeline, handler, () -> {}, SinkParts.NONE.withListing(CollectionListing.of(collections)));
  }

  /** As {@link #of(String, BatchHandler, AutoCloseable)}, if there is nothing to close. */
  public static Sink of(String pipeline, BatchHandler handler) {
    return of(pipeline, handler, () -> {});
  }

  /**
   * Creates the sink of a target that handles changes as {@link BatchHandler} and {@link
   * ChangeEvent} describe. Every change arrives at least once: after a crash or an error, the last
   * ones arrive again. Millrace stores the position.
   *
   * @param pipeline the pipeline's name; the handler never gets two batches of a pipeline at the
   *     same time
   * @param connection closed when the sink is closed
   */
  public static Sink of(String pipeline, BatchHandler handler, AutoCloseable connection) {
    return of(pipeline, handler, connection, SinkParts.NONE);
  }

  private static Sink of(
      String pipeline, BatchHandler handler, AutoCloseable connection, SinkParts parts) {
    Lock lock = LOCKS_BY_PIPELINE.computeIfAbsent(pipeline, any -> new ReentrantLock());
    HandlerThread thread =
        new HandlerThread(
            pipeline,
            batch -> {
              lock.lockInterruptibly();
              try {
                handler.handle(batch);
              } finally {
                lock.unlock();
              }
            },
            null);
    return new HandlerSink(
        thread,
        any -> true,
        () -> {
          thread.close();
          connection.close();
        },
        parts);
  }

  /**
   * Only chooses the checkpoint to resume from. If the program stores positions, that is the later
   * of the program's checkpoint and {@code stored}. Otherwise it is {@code stored}, unless this
   * sink's handler thread has completed a later batch in the same term. Resuming after that batch
   * avoids delivering it twice.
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
  public SinkTraits traits() {
    return SinkTraits.NONE
        .with(NEEDS_SNAPSHOT_MARKERS)
        .withIf(handler.storesPositions(), KEEPS_CHECKPOINT, MOVES_RENAMED);
  }

  @Override
  public SinkParts parts() {
    return parts;
  }

  @Override
  public Parcel newParcel() {
    return new HandlerBatch();
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  /**
   * Does not interrupt the handler of a library user, whose {@link HandlerThread} outlives this
   * sink.
   */
  @Override
  public void close() {
    closed = true;
    inFlight.cancel(false);
    try {
      resources.close();
    } catch (Exception e) {
      Warning.of("MR-HANDLER-FAILED", "the target could not be closed: {}", e.toString())
          .log(HandlerSink.class);
    }
  }

  private final class HandlerBatch extends CountingParcel {
    private final List<ChangeEvent> events = new ArrayList<>();

    HandlerBatch() {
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
      inFlight = result;
      if (closed) {
        result.cancel(false);
      }
      return () -> HandlerThread.await(result);
    }
  }
}
