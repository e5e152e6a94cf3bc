package dev.millrace.source.mongo.internal.snapshot;

import com.mongodb.MongoInterruptedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs short requests for many collections on several threads, to overlap their round trips. */
final class ParallelRequests {
  private static final int THREADS = 4;

  /** Fewer collections are not worth another connection. */
  private static final int PER_TASK = 100;

  private ParallelRequests() {}

  /**
   * Returns when all are done. If one throws, so does this, and it interrupts the others.
   *
   * @param requests gets at most {@value #PER_TASK} of the collections at a time
   */
  static <T> void run(List<T> collections, Consumer<List<T>> requests) {
    if (collections.size() <= PER_TASK) {
      requests.accept(collections);
      return;
    }
    ExecutorService threads =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("millrace-list-", 1).factory());
    try {
      List<Future<?>> tasks = new ArrayList<>();
      for (int from = 0; from < collections.size(); from += PER_TASK) {
        List<T> some = collections.subList(from, Math.min(from + PER_TASK, collections.size()));
        tasks.add(threads.submit(() -> requests.accept(some)));
      }
      for (Future<?> task : tasks) {
        task.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new CompletionException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MongoInterruptedException("interrupted while waiting for MongoDB", e);
    } finally {
      threads.shutdownNow();
    }
  }
}
