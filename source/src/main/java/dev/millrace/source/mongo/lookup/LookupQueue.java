package dev.millrace.source.mongo.lookup;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.time.Activity;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the documents of change events on a thread of its own, ahead of the delivery and up to a
 * limit in bytes. A window ({@link LookupWindow}) holds the documents for a series of consecutive
 * events. Windows are read one after the other, so that no event gets an older document than an
 * earlier event. The thread starts when the delivery first asks for a window, and is idle while no
 * events need a lookup. Thread-safe.
 */
final class LookupQueue implements AutoCloseable {
  private static final long MAX_BYTES = 16 << 20;

  /**
   * The limit of queued windows. With a slow target, later windows grow instead, and need fewer
   * queries.
   */
  private static final int MAX_WINDOWS = 8;

  private static final int IDLE_AFTER_EVENTS_WITHOUT_LOOKUP = 10_000;

  private final WindowReader reader;
  private final ReadAhead replies = new ReadAhead();
  private final Deque<LookupWindow> windows = new ArrayDeque<>();
  private volatile DoubleSupplier memoryFraction = () -> 1;
  private volatile Runnable awaitRoom = () -> {};

  /**
   * The {@linkplain ReadAhead place} of the next event to look up; {@link ReadAhead#NOWHERE} while
   * the thread is idle.
   */
  private long next = ReadAhead.NOWHERE;

  /** Changes when the window that is being read becomes obsolete. */
  private int generation;

  private long eventsWithoutLookup;
  private @Nullable Thread thread;

  /** The error that ended the thread. {@link #of} throws it instead of waiting for a window. */
  private @Nullable Throwable failure;

  private record Task(ReadAhead.Events events, long budget, long limit, int generation) {}

  LookupQueue(WindowReader reader) {
    this.reader = reader;
  }

  void limitMemory(DoubleSupplier fraction) {
    memoryFraction = fraction;
  }

  void beforeLargeDocument(Runnable next) {
    awaitRoom = next;
  }

  synchronized void add(RawReply reply) {
    replies.add(reply);
    if (next != ReadAhead.NOWHERE) {
      notifyAll();
    }
  }

  synchronized void release(RawReply reply) {
    releaseBefore(replies.release(reply));
    if (eventsWithoutLookup >= IDLE_AFTER_EVENTS_WITHOUT_LOOKUP && windows.isEmpty()) {
      eventsWithoutLookup = 0;
      discard();
    }
  }

  /** Whether the first events of this reply need not wait for a window that is being read. */
  synchronized boolean isReady(RawReply reply) {
    return next == ReadAhead.NOWHERE || failure != null || next > replies.placeOf(reply.bytes, 0);
  }

  /** Waits for the window of an event; null if it has none. Call it in stream order. */
  synchronized @Nullable LookupWindow of(EventFields event) {
    long place = replies.placeOf(event.bytes, event.raw.offset());
    if (place == ReadAhead.NOWHERE) {
      return null;
    }
    releaseBefore(place);
    while (windows.isEmpty() && next <= place) {
      switch (failure) {
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        case null, default -> awaitWindowFrom(place);
      }
      releaseBefore(place);
    }
    LookupWindow first = windows.peek();
    return first != null && first.from() <= place ? first : null;
  }

  private void awaitWindowFrom(long place) {
    if (thread == null) {
      thread =
          Thread.ofPlatform()
              .daemon()
              .name("millrace-lookup")
              .start(LogContext.inherited(this::run));
    }
    next = place;
    notifyAll();
    try {
      ActivityClock.during(Activity.LOOKING_UP, this::awaitChange);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConcurrentRequests.interrupted(e);
    }
  }

  @SuppressWarnings("WaitNotInLoop") // Both callers loop.
  private void awaitChange() throws InterruptedException {
    wait();
  }

  /** Releases the results for all events before this place in the stream. */
  private void releaseBefore(long place) {
    while (!windows.isEmpty() && windows.element().until() <= place) {
      windows.remove();
      notifyAll();
    }
    if (next != ReadAhead.NOWHERE) {
      next = Math.max(next, place);
    }
  }

  /**
   * Forgets all windows. Call it before a lookup outside them, which could return a newer document
   * than they hold.
   */
  synchronized void discard() {
    windows.clear();
    next = ReadAhead.NOWHERE;
    generation++;
  }

  private void run() {
    try {
      while (true) {
        readNext();
      }
    } catch (InterruptedException e) {
      fail(ConcurrentRequests.interrupted(e));
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void readNext() throws InterruptedException {
    Task task = awaitTask();
    publish(reader.read(task.events(), task.budget(), task.limit(), awaitRoom), task.generation());
  }

  private synchronized Task awaitTask() throws InterruptedException {
    while (true) {
      long limit = (long) (MAX_BYTES * memoryFraction.getAsDouble());
      long held = windows.stream().mapToLong(LookupWindow::bytes).sum();
      if (next != ReadAhead.NOWHERE
          && next < replies.end()
          && windows.size() < MAX_WINDOWS
          && held <= limit / 2) {
        return new Task(replies.from(next), limit - held, limit, generation);
      }
      awaitChange();
    }
  }

  private synchronized void publish(LookupWindow window, int ofGeneration) {
    if (ofGeneration != generation) {
      return;
    }
    boolean isNeeded = !window.collections().isEmpty();
    eventsWithoutLookup = isNeeded ? 0 : eventsWithoutLookup + window.events();
    if (isNeeded && window.until() > next) {
      windows.add(window);
    }
    next = Math.max(next, window.until());
    notifyAll();
  }

  private synchronized void fail(Throwable e) {
    if (failure == null) {
      failure = e;
    }
    notifyAll();
  }

  @Override
  public synchronized void close() {
    fail(MongoFailures.closed("fetching a document", null));
    if (thread != null) {
      thread.interrupt();
    }
  }
}
