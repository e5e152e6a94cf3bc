package dev.millrace.targets.iceberg.catalog;

import dev.millrace.internal.log.LogContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs jobs for several Iceberg tables in parallel, because a job mostly waits for the catalog or
 * the storage.
 *
 * @param <T> the job of one table
 */
public final class TableJobs<T> {
  private final List<T> jobs;
  private final Consumer<T> work;
  private final Map<T, RuntimeException> errors =
      Collections.synchronizedMap(new IdentityHashMap<>());

  /**
   * An error that concerns all tables, such as a lost connection to the catalog. Once this field is
   * set, no further job begins.
   */
  private volatile @Nullable RuntimeException outage;

  private TableJobs(List<T> jobs, Consumer<T> work) {
    this.jobs = jobs;
    this.work = work;
  }

  /**
   * Runs the jobs in parallel. Even after an error, it waits until all started jobs have ended. An
   * error that concerns all tables makes this method throw, even if {@code onError} ignores it.
   *
   * @param lake the access to the Iceberg catalog, which limits the number of threads
   * @param lane returns a key for each job. Jobs with equal keys form a <em>lane</em>: they run one
   *     after the other
   * @param onError gets each failed job and its error afterwards, on the calling thread and in the
   *     order of the jobs
   */
  public static <T> void run(
      Lake lake,
      List<T> jobs,
      Function<T, ?> lane,
      Consumer<T> work,
      BiConsumer<T, RuntimeException> onError) {
    TableJobs<T> runner = new TableJobs<>(jobs, work);
    Collection<List<T>> lanes =
        jobs.stream()
            .collect(Collectors.groupingBy(lane, LinkedHashMap::new, Collectors.toList()))
            .values();
    if (lanes.size() <= 1) {
      runner.runInOrder(jobs);
      runner.report(onError);
      return;
    }
    runner.runInParallel(lanes, lake.parallelism().at(Instant.now()));
    try {
      runner.report(onError);
    } catch (RuntimeException e) {
      // Use half as many threads next time, in case the catalog limits the rate of requests.
      lake.parallelism().halve(Instant.now());
      throw e;
    }
  }

  private void runInParallel(Collection<List<T>> lanes, int threads) {
    List<Future<?>> results = new ArrayList<>();
    // Closing the pool waits for its threads. If the calling thread is interrupted meanwhile,
    // close() interrupts them too, and continues to wait.
    try (ExecutorService pool =
        Executors.newFixedThreadPool(
            threads,
            LogContext.inheriting(Thread.ofPlatform().daemon().name("millrace-iceberg-", 0)))) {
      lanes.forEach(lane -> results.add(pool.submit(() -> runInOrder(lane))));
    }
    for (Future<?> result : results) {
      if (result.state() == Future.State.FAILED) {
        if (result.exceptionNow() instanceof Error error) {
          throw error;
        }
        throw new IllegalStateException(result.exceptionNow());
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw IcebergFailures.closed();
    }
  }

  private void runInOrder(List<T> lane) {
    for (T job : lane) {
      if (outage != null) {
        return;
      }
      try {
        work.accept(job);
      } catch (RuntimeException e) {
        errors.put(job, e);
        if (TableErrors.concernsAllTables(e)) {
          outage = e;
        }
      }
    }
  }

  private void report(BiConsumer<T, RuntimeException> onError) {
    TableErrors.forEach(
        jobs, job -> Optional.ofNullable(errors.get(job)).ifPresent(e -> onError.accept(job, e)));
    RuntimeException unreported = outage;
    if (unreported != null) {
      throw unreported;
    }
  }
}
