package dev.millrace.writer.storage;

import dev.millrace.internal.log.LogContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets tasks take turns, so that the write requests for several tables can be in flight together.
 * Only one task executes code at a time. It lets the others run only when it ends, or while it
 * waits for the server in {@code waitFor}. State that the tasks share therefore needs no locks, but
 * another task may change that state during a call of {@code waitFor}.
 */
public final class Turns {
  /**
   * The maximum number of tasks with an open request. A server such as CrateDB or OpenSearch queues
   * a job for each shard that a request touches, and its queues are limited.
   */
  private static final int MAX_TASKS_IN_FLIGHT = 32;

  /** Held by the thread whose task is executing code. */
  private final ReentrantLock turn = new ReentrantLock();

  /** Runs the tasks, and returns when all of them have ended. */
  public void run(List<Runnable> tasks) {
    Queue<Runnable> unstarted = new ArrayDeque<>(tasks);
    Runnable worker =
        () -> {
          turn.lock();
          try {
            for (Runnable task = unstarted.poll(); task != null; task = unstarted.poll()) {
              task.run();
            }
          } finally {
            turn.unlock();
          }
        };
    if (tasks.size() < 2) {
      worker.run();
      return;
    }
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(LogContext.inheriting(Thread.ofVirtual()))) {
      Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
          .limit(Math.min(tasks.size(), MAX_TASKS_IN_FLIGHT))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Makes a blocking call, such as a request or a sleep, and lets other tasks run meanwhile. */
  public <T> T waitFor(Supplier<T> blockingCall) {
    // A caller that is not a task of run() has no lock to release.
    if (!turn.isHeldByCurrentThread()) {
      return blockingCall.get();
    }
    turn.unlock();
    try {
      return blockingCall.get();
    } finally {
      turn.lock();
    }
  }
}
