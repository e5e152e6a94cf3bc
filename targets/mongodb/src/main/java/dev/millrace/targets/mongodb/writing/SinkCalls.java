package dev.millrace.targets.mongodb.writing;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Checkpoint;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.writer.batch.WritingThread;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Runs the sink's calls so that closing ends them at once. The driver leaves a connection open
 * while it is in use, but an interrupt closes the socket that a virtual thread waits for.
 */
public final class SinkCalls implements AutoCloseable {
  private final TargetClient target;
  private final WritingThread writer;
  private final WritingThread others;

  public SinkCalls(TargetClient target, String threadName) {
    ThreadFactory threads = LogContext.inheriting(Thread.ofVirtual().name(threadName));
    this.target = target;
    this.writer =
        new WritingThread(
            Executors.newSingleThreadExecutor(threads), target.name(), target::closed);
    this.others =
        new WritingThread(
            Executors.newThreadPerTaskExecutor(threads), target.name(), target::closed);
  }

  /** Starts a write after the earlier ones. */
  public Delivery write(Supplier<Checkpoint> write) {
    return start(writer, write)::get;
  }

  /**
   * Runs a call concurrently with any write in progress, and waits for its result.
   *
   * @param activity the activity for error messages, such as "writing to"
   */
  public <T> T call(String activity, Supplier<T> call) {
    return start(others, () -> target.translatingErrors(activity, call)).get();
  }

  private synchronized <T> Supplier<T> start(WritingThread thread, Supplier<T> call) {
    if (writer.isIdle() && others.isIdle()) {
      // Reset the progress flag, which an earlier call may have set.
      target.takeProgress();
    }
    return thread.start(call);
  }

  @Override
  public void close() {
    writer.close();
    others.close();
  }
}
