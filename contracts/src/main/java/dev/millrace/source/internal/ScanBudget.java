package dev.millrace.source.internal;

import dev.millrace.source.ScanLimit;

/**
 * Decides when the next read may start, and how large it may be, so that all reads together stay
 * within a {@link ScanLimit}. Thread-safe, and never blocks. Times are as {@link System#nanoTime}.
 *
 * <p>Reads are charged to a balance that refills at the rate of the limit. A read may start while
 * the balance is not negative. It is charged in advance by an estimate, and {@link #settle}d when
 * its size is known. So even a document that is larger than the budget of a second is read, and the
 * following reads wait for it.
 */
public final class ScanBudget {
  /**
   * One read may use the budget of this many seconds. An idle reader accumulates no more than that.
   */
  private static final double PORTION_SECONDS = 0.25;

  private static final double NANOS_PER_SECOND = 1e9;

  private final Account documents = new Account();
  private final Account bytes = new Account();
  private ScanLimit limit = ScanLimit.NONE;
  private long creditedAt;

  /** The answer to {@link #ask}. */
  public sealed interface Answer {}

  /** The read may start. It was charged with these amounts. */
  public record Granted(int documents, long bytes) implements Answer {}

  /** Ask again after this time, or sooner: the limit may change. */
  public record Wait(long nanos) implements Answer {}

  public ScanBudget(ScanLimit limit, long nowNanos) {
    change(limit, nowNanos);
  }

  public synchronized ScanLimit limit() {
    return limit;
  }

  /** Applies another limit from now on. A negative balance refills at the new rate. */
  public synchronized void change(ScanLimit next, long nowNanos) {
    credit(nowNanos);
    creditedAt = nowNanos;
    limit = next;
    documents.change(next.documentsPerSecond());
    bytes.change(next.bytesPerSecond());
  }

  /**
   * Asks for a read. At least one document is granted at a time.
   *
   * @param documentBytes the expected size of a document
   */
  public synchronized Answer ask(int wanted, long documentBytes, long nowNanos) {
    credit(nowNanos);
    long waitNanos = Math.max(documents.nanosUntilPaid(), bytes.nanosUntilPaid());
    if (waitNanos > 0) {
      return new Wait(waitNanos);
    }
    long maxDocuments = Math.min(documents.portion(), bytes.portion() / Math.max(1, documentBytes));
    int granted = Math.clamp(maxDocuments, 1, Math.max(1, wanted));
    documents.add(-granted);
    bytes.add(-granted * (double) documentBytes);
    return new Granted(granted, granted * documentBytes);
  }

  /** Replaces the estimate of a read with what it has read. */
  public synchronized void settle(Granted read, long readDocuments, long readBytes) {
    documents.add((double) (read.documents() - readDocuments));
    bytes.add((double) (read.bytes() - readBytes));
  }

  private void credit(long nowNanos) {
    // Never move the time back: another thread may already have passed a later one.
    if (nowNanos - creditedAt > 0) {
      double seconds = (nowNanos - creditedAt) / NANOS_PER_SECOND;
      documents.add(seconds * documents.perSecond);
      bytes.add(seconds * bytes.perSecond);
      creditedAt = nowNanos;
    }
  }

  /** The balance of documents or of bytes; always 0 without a limit. */
  private static final class Account {
    long perSecond;
    double balance;

    void change(long next) {
      perSecond = next;
      add(0);
    }

    void add(double amount) {
      balance = perSecond == 0 ? 0 : Math.min(balance + amount, perSecond * PORTION_SECONDS);
    }

    long portion() {
      return perSecond == 0 ? Long.MAX_VALUE : (long) (perSecond * PORTION_SECONDS);
    }

    long nanosUntilPaid() {
      return balance >= 0 ? 0 : Math.round(-balance / perSecond * NANOS_PER_SECOND);
    }
  }
}
