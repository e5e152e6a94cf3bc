package dev.millrace.cli.common;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Ends a process whose orderly stop hangs, so that SIGTERM always ends it. */
public final class StopDeadline {
  /** How long to wait for the last message. Printing blocks if no process reads stderr. */
  private static final Duration FOR_MESSAGE = Duration.ofSeconds(1);

  private volatile boolean hasStopped;

  private final long halfTimeNanos;

  private StopDeadline(Duration limit) {
    this.halfTimeNanos = System.nanoTime() + limit.toNanos() / 2;
  }

  /** Halts the JVM after this time. Call it at the beginning of a shutdown hook. */
  public static StopDeadline start(Duration limit) {
    StopDeadline deadline = new StopDeadline(limit);
    after(limit, () -> deadline.report(limit));
    after(limit.plus(FOR_MESSAGE), () -> Runtime.getRuntime().halt(ExitCode.FAILED));
    return deadline;
  }

  /**
   * Records that the orderly stop is complete. The deadline still holds, because the shutdown hook
   * of a library can hang too.
   */
  public void confirmStopped() {
    hasStopped = true;
    // After a signal, main no longer asks for the archive. The cache must not make the process miss
    // its deadline.
    if (halfTimeNanos - System.nanoTime() > 0) {
      CachedClasses.update();
    }
  }

  private void report(Duration limit) {
    if (hasStopped) {
      System.err.printf(
          "Millrace has stopped cleanly. Java has not ended after %d s, probably because it writes the class archive that speeds up later starts%n",
          limit.toSeconds());
    } else {
      System.err.printf(
          "MR-STOP-TIMEOUT: Millrace ends without an orderly stop, because that took more than %d s. The next start resumes from the stored position%n",
          limit.toSeconds());
    }
  }

  private static void after(Duration delay, Runnable action) {
    long due = System.nanoTime() + delay.toNanos();
    Thread.ofPlatform()
        .daemon()
        .name("millrace-stop-deadline")
        .start(() -> {
          while (due - System.nanoTime() > 0) {
            LockSupport.parkNanos(due - System.nanoTime());
          }
          action.run();
        });
  }
}
