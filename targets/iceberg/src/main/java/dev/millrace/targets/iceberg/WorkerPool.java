package dev.millrace.targets.iceberg;

import java.util.concurrent.ExecutorService;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.util.ThreadPools;

/**
 * The threads on which the library reads and writes manifests. Its default pools reject all work as
 * soon as the JVM gets a signal, which is just when a pipeline makes its last commit.
 */
final class WorkerPool {
  private static final int SIZE = ThreadPools.WORKER_THREAD_POOL_SIZE;

  /** Daemon threads, so they need no shutdown. */
  static final ExecutorService THREADS = ThreadPools.newFixedThreadPool("millrace-iceberg", SIZE);

  private WorkerPool() {}

  static <T extends SnapshotUpdate<T>> T runs(T update) {
    return update.scanManifestsWith(THREADS).writeManifestsWith(THREADS, SIZE);
  }
}
