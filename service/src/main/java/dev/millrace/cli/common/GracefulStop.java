package dev.millrace.cli.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * While this is open, SIGINT and SIGTERM end a command normally: it stops, and writes its final
 * output. The exit code is then 0 if the command has called {@link #confirmSuccess}, and otherwise
 * that of the signal, 130 or 143. It is 1 if the command does not close this within ten seconds of
 * being stopped.
 */
public final class GracefulStop implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  private final CountDownLatch done = new CountDownLatch(1);
  private final Thread hook;
  private volatile boolean requested;
  private volatile boolean hasSucceeded;

  private GracefulStop(Runnable stop) {
    hook = new Thread(() -> end(stop), "millrace-stop");
  }

  public static GracefulStop with(Runnable stop) {
    GracefulStop end = new GracefulStop(stop);
    Runtime.getRuntime().addShutdownHook(end.hook);
    return end;
  }

  private void end(Runnable stop) {
    requested = true;
    StopDeadline deadline = StopDeadline.start(Duration.ofSeconds(2 * TIMEOUT_SECONDS));
    stop.run();
    boolean hasEnded = false;
    try {
      hasEnded = done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // Only halt can set the exit code after a signal.
    if (!hasEnded) {
      Runtime.getRuntime().halt(ExitCode.FAILED);
    }
    deadline.confirmStopped();
    if (hasSucceeded) {
      Runtime.getRuntime().halt(ExitCode.OK);
    }
  }

  /** Reports that the command has done its job, even if a signal has ended it. */
  public void confirmSuccess() {
    hasSucceeded = true;
  }

  /** Whether a signal has arrived. */
  public boolean isRequested() {
    return requested;
  }

  /** Lets the process exit if a signal has arrived, so call it after the command's last output. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException ending) {
      done.countDown();
    }
  }
}
