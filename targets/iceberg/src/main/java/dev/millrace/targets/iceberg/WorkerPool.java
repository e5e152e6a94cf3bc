package dev.millrace.targets.iceberg;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.util.ThreadPools;

/**
 * The threads on which the library reads and writes manifests. Its default pools reject all work as
 * soon as the JVM gets a signal, which is just when a pipeline makes its last commit.
 */
final class WorkerPool {
  private static final int SIZE = ThreadPools.WORKER_THREAD_POOL_SIZE;

  /**
   * Daemon threads, so they need no shutdown. If all are busy, the caller does the work: they may
   * be waiting for the frozen storage of another pipeline.
   */
  static final ExecutorService THREADS =
      new ThreadPoolExecutor(
          0,
          SIZE,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("millrace-iceberg-", 0).factory(),
          new ThreadPoolExecutor.CallerRunsPolicy());

  private WorkerPool() {}

  static <T extends SnapshotUpdate<T>> T runs(T update) {
    return update.scanManifestsWith(THREADS).writeManifestsWith(THREADS, SIZE);
  }
}
