package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.Checkpoint;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.WrittenBeside;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Runs the sink's calls so that closing ends them at once. The driver leaves a connection open
 * while it is in use, but an interrupt closes the socket that a virtual thread waits for.
 */
public final class SinkCalls implements AutoCloseable {
  private final TargetClient target;
  private final ExecutorService writer;
  private final ExecutorService others;
  private final Set<Future<?>> open = new HashSet<>();

  public SinkCalls(TargetClient target, String threadName) {
    ThreadFactory threads = Thread.ofVirtual().name(threadName).factory();
    this.target = target;
    this.writer = Executors.newSingleThreadExecutor(threads);
    this.others = Executors.newThreadPerTaskExecutor(threads);
  }

  /** Starts a write after the earlier ones. */
  public Delivery write(Supplier<Checkpoint> write) {
    Future<Checkpoint> done = start(writer, write);
    return () -> await(done);
  }

  /**
   * Runs a call concurrently with any write in progress, and waits for its result.
   *
   * @param activity the activity for error messages, such as "writing to"
   */
  public <T> T call(String activity, Supplier<T> call) {
    return await(start(others, () -> target.translatingErrors(activity, call)));
  }

  private synchronized <T> Future<T> start(ExecutorService threads, Supplier<T> call) {
    open.removeIf(Future::isDone);
    if (open.isEmpty()) {
      // Reset the progress flag, which an earlier call may have set.
      target.takeProgress();
    }
    try {
      Future<T> done = threads.submit(call::get);
      open.add(done);
      return done;
    } catch (RejectedExecutionException e) {
      throw target.closed(e);
    }
  }

  private <T> T await(Future<T> done) {
    return WrittenBeside.await(done, target.name(), target::closed);
  }

  @Override
  public synchronized void close() {
    open.forEach(it -> it.cancel(true));
    writer.shutdownNow();
    others.shutdownNow();
  }
}
