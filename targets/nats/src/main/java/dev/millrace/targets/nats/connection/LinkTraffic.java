package dev.millrace.targets.nats.connection;

import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.TimeLimit;
import io.nats.client.impl.NoOpStatistics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Counts the bytes of one connection, to tell a slow link from a server that hangs. With a fixed
 * timeout, a batch that needs longer to arrive would fail again at each attempt.
 *
 * <p>The client's reader calls {@link #registerRead}, and any thread {@link #bytesReceived}; all
 * other methods are for the session's thread.
 */
final class LinkTraffic extends NoOpStatistics {
  /** The default timeout for a reply, excluding transfer time. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  /** 4 Mbit/s, the slowest supported link. A lower rate would detect a hanging server later. */
  private static final long NANOS_PER_BYTE = 2_000;

  private record Request(long number, long bytesSentEarlier) {}

  private final LongSupplier nanoClock;
  private final Queue<Request> unanswered = new ArrayDeque<>();
  private final AtomicLong bytesReceived = new AtomicLong();
  private final TimeLimit timeLimit;
  private final Duration replyTimeout;
  private long bytesSent;
  private long bytesConfirmed;

  LinkTraffic(LongSupplier nanoClock, Escalation escalation) {
    this.nanoClock = nanoClock;
    this.timeLimit = escalation.timeLimit(REPLY_TIMEOUT);
    this.replyTimeout = timeLimit.next();
  }

  /**
   * Records that a reply has timed out. The pipeline's next connection then gets a longer timeout,
   * because the server may only be slow.
   */
  void timedOut() {
    timeLimit.exceeded(replyTimeout);
  }

  @Override
  public void registerRead(long bytes) {
    bytesReceived.addAndGet(bytes);
  }

  /** Includes the parts of a message that is still arriving. */
  long bytesReceived() {
    return bytesReceived.get();
  }

  void requestBegins(long number) {
    unanswered.add(new Request(number, bytesSent));
  }

  void sent(long bytes) {
    bytesSent += bytes;
  }

  /**
   * Records a reply, which proves that the server has received all earlier requests. The request
   * itself may still be in transit, because fast ingest replies before a batch is complete.
   */
  void answered(long number) {
    while (!unanswered.isEmpty() && unanswered.element().number() <= number) {
      bytesConfirmed = unanswered.remove().bytesSentEarlier();
    }
  }

  Wait beginWait() {
    return new Wait();
  }

  /**
   * The wait for one reply. Its timeout includes the transfer time of the bytes that may still be
   * on their way to the server, and of those received while waiting.
   */
  final class Wait {
    private final long beganNanos = nanoClock.getAsLong();
    private final long bytesUnconfirmed = bytesSent - bytesConfirmed;
    private final long bytesReceivedEarlier = bytesReceived();

    Duration limit() {
      long bytes = bytesUnconfirmed + bytesReceived() - bytesReceivedEarlier;
      return replyTimeout.plusNanos(bytes * NANOS_PER_BYTE);
    }

    boolean isOver() {
      return nanoClock.getAsLong() - beganNanos >= limit().toNanos();
    }
  }
}
