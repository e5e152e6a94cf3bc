package dev.millrace.cli.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * While this is open, SIGINT and SIGTERM end a command normally: it stops, writes its final output,
 * and exits with code 0. The code is 1 if the command does not close this within ten seconds of
 * being stopped.
 */
public final class GracefulStop implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  private final CountDownLatch done = new CountDownLatch(1);
  private final Thread hook;
  private volatile boolean requested;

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
    StopDeadline.start(Duration.ofSeconds(2 * TIMEOUT_SECONDS));
    stop.run();
    int code = ExitCode.FAILED;
    try {
      code = done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS) ? ExitCode.OK : ExitCode.FAILED;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // Only halt can set the exit code after a signal.
    Runtime.getRuntime().halt(code);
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
