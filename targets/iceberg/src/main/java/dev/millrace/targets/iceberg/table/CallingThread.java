package dev.millrace.targets.iceberg.table;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.SnapshotUpdate;

/**
 * Makes the library read and write manifests on the calling thread. It waits for other threads in
 * sleeps of 10 ms, which would be most of a small commit. Its default pools also reject all work as
 * soon as the JVM gets a signal, which is just when a pipeline makes its last commit.
 */
public final class CallingThread extends AbstractExecutorService {
  static final ExecutorService EXECUTOR = new CallingThread();

  private CallingThread() {}

  public static <T extends SnapshotUpdate<T>> T runs(T update) {
    return update.scanManifestsWith(EXECUTOR).writeManifestsWith(EXECUTOR, 1);
  }

  @Override
  public void execute(Runnable work) {
    work.run();
  }

  @Override
  public void shutdown() {}

  @Override
  public List<Runnable> shutdownNow() {
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return false;
  }
}
