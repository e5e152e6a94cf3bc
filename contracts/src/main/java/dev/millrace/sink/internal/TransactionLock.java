package dev.millrace.sink.internal;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets a connection or a session have one transaction at a time. A second one would join the open
 * one. Its commit would then store half a batch with the position of the whole batch. Thread-safe.
 */
public final class TransactionLock {
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * Waits until the transaction of any other thread has ended, and then runs this one. Closing the
   * connection ends that wait, because the other transaction fails.
   *
   * @param transaction must commit or roll back, or else end the connection
   * @throws IllegalStateException if the calling thread has an open transaction
   */
  public <T> T run(Supplier<T> transaction) {
    if (lock.isHeldByCurrentThread()) {
      throw new IllegalStateException("a transaction began inside another one");
    }
    lock.lock();
    try {
      return transaction.get();
    } finally {
      lock.unlock();
    }
  }
}
