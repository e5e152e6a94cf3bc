package dev.millrace.conformance;

import com.mongodb.event.ConnectionCheckOutFailedEvent;
import com.mongodb.event.ConnectionCheckOutStartedEvent;
import com.mongodb.event.ConnectionCheckedOutEvent;
import com.mongodb.event.ConnectionPoolClearedEvent;
import com.mongodb.event.ConnectionPoolListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Records the events of a pool whose only connection two threads need, and holds back the thread
 * that has it. Otherwise, on a busy machine, the pool is cleared and ready again before the other
 * thread notices.
 */
final class TwoThreadPool implements ConnectionPoolListener {
  private static final int TIMEOUT_SECONDS = 10;

  private final List<String> events = new CopyOnWriteArrayList<>();
  private final CountDownLatch bothAsked = new CountDownLatch(2);
  private final CountDownLatch otherFailed = new CountDownLatch(1);

  List<String> events() {
    return List.copyOf(events);
  }

  @Override
  public void connectionCheckOutStarted(ConnectionCheckOutStartedEvent event) {
    bothAsked.countDown();
  }

  @Override
  public void connectionCheckedOut(ConnectionCheckedOutEvent event) {
    events.add("checked out");
    await(bothAsked);
  }

  /** The driver has woken the other thread by now, and keeps the pool paused until this returns. */
  @Override
  public void connectionPoolCleared(ConnectionPoolClearedEvent event) {
    events.add("cleared");
    await(otherFailed);
  }

  @Override
  public void connectionCheckOutFailed(ConnectionCheckOutFailedEvent event) {
    events.add("check-out failed: " + event.getReason());
    otherFailed.countDown();
  }

  /** A timeout needs no handling: the test then fails on a missing event. */
  private static void await(CountDownLatch latch) {
    try {
      var _ = latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
