package dev.millrace.testing;

import dev.millrace.model.Failure;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Blocks each thread that reaches it, until the test releases or closes it. A blocked thread, and a
 * test that awaits one, wait at most for {@link Patience#LIMIT}.
 */
public final class Gate implements AutoCloseable {
  private final CountDownLatch reached = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  Gate() {}

  /**
   * Waits until somebody is held.
   *
   * @throws AssertionError when nobody comes
   */
  public void awaitReached() {
    try {
      if (!reached.await(Patience.SECONDS, TimeUnit.SECONDS)) {
        throw new AssertionError("nobody came to the pause point");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for somebody at the pause point", e);
    }
  }

  public boolean isReached() {
    return reached.getCount() == 0;
  }

  boolean isHolding() {
    return isReached() && released.getCount() > 0;
  }

  public void release() {
    released.countDown();
  }

  void pass() {
    reached.countDown();
    try {
      if (!released.await(Patience.SECONDS, TimeUnit.SECONDS)) {
        throw Failure.fatal("MR-TEST-HELD", "nobody released the pause point");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure("MR-INTERRUPTED", "stopped at a pause point", e);
    }
  }

  @Override
  public void close() {
    release();
  }
}
