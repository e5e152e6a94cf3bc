package dev.millrace.targets.crate.client;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs tasks cooperatively, so that the requests of several tables overlap. Only one task runs at a
 * time, and it yields while it waits for CrateDB. So shared state needs no locks, but can change
 * while a task waits.
 */
public final class Turns {
  /**
   * Limits the open requests. Each becomes a job for every shard, and a node's queue is limited.
   */
  private static final int AT_ONCE = 32;

  private final ReentrantLock turn = new ReentrantLock();

  /**
   * Runs the task for each item, and returns when no request is under way.
   *
   * @param endsAll whether an error is one after which no further task should begin
   * @return the errors, in the order in which they occurred
   */
  public <T> Map<T, RuntimeException> run(
      Collection<T> items, Consumer<T> task, Predicate<RuntimeException> endsAll) {
    Queue<T> left = new ArrayDeque<>(items);
    Map<T, RuntimeException> errors = new LinkedHashMap<>();
    Runnable worker =
        () -> {
          turn.lock();
          try {
            for (T item = left.poll(); item != null; item = left.poll()) {
              try {
                task.accept(item);
              } catch (RuntimeException e) {
                errors.put(item, e);
                if (endsAll.test(e)) {
                  left.clear();
                }
              }
            }
          } finally {
            turn.unlock();
          }
        };
    if (items.size() < 2) {
      worker.run();
      return errors;
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
          .limit(Math.min(items.size(), AT_ONCE))
          .toList()
          .forEach(CompletableFuture::join);
    }
    return errors;
  }

  /** Waits for an answer or a pause, and lets other tasks run meanwhile. */
  <T> T waitFor(Supplier<T> answer) {
    if (!turn.isHeldByCurrentThread()) {
      return answer.get();
    }
    turn.unlock();
    try {
      return answer.get();
    } finally {
      turn.lock();
    }
  }
}
