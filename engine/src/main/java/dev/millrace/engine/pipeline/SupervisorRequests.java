package dev.millrace.engine.pipeline;

import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What other threads ask of a supervising thread: to stop, to start again, to reconnect, or to
 * close. A stop or a start counts only while the leadership lasts in which it was requested.
 * Thread-safe.
 *
 * <p>A stop and a close interrupt the supervising thread, because it may wait for a server. That
 * interrupt means only that the thread must look at these requests.
 */
public final class SupervisorRequests {
  /**
   * @param answer completes when the pipeline is at rest, and the stop is stored if possible
   */
  public record Stop(Lead lead, Instant time, CompletableFuture<RequestedStop> answer) {}

  private final Runnable interrupt;
  private boolean acceptsStops;
  private boolean isClosed;
  private boolean isReconnectAsked;
  private @Nullable Lead lastLead;
  private @Nullable Stop lastStop;

  /** The leadership in which a start was requested; null once it has lifted the stored stop. */
  private @Nullable Lead startAskedIn;

  /**
   * @param interrupt interrupts the supervising thread
   */
  public SupervisorRequests(Runnable interrupt) {
    this.interrupt = interrupt;
  }

  /** Takes over the leadership, and a start that has yet to lift the stored stop. */
  public void continueAfter(SupervisorRequests predecessor) {
    synchronized (predecessor) {
      lastLead = predecessor.lastLead;
      startAskedIn = predecessor.startAskedIn;
    }
  }

  public synchronized void acceptStops() {
    acceptsStops = true;
  }

  /** If not, nothing could start the pipeline again, so a stored stop is an error. */
  public synchronized boolean acceptsStops() {
    return acceptsStops;
  }

  public synchronized void ledBy(Lead lead) {
    lastLead = lead;
  }

  /**
   * Requests a stop, or joins the one that is under way.
   *
   * @throws MillraceException if this instance is not the leader, or cannot start it again
   */
  public CompletableFuture<RequestedStop> stop() {
    Stop stop = askToStop();
    stop.lead().onLoss(() -> stop.answer().completeExceptionally(RequestedStop.notLeaderError()));
    return stop.answer().copy();
  }

  private synchronized Stop askToStop() {
    Lead lead = lastLead;
    if (lead == null || !lead.held()) {
      throw RequestedStop.notLeaderError();
    }
    if (!acceptsStops) {
      throw Failure.fatal(
          "MR-STOP-REFUSED",
          "a command runs this pipeline, and nothing could start it again: end that command with Ctrl-C");
    }
    if (isClosed) {
      throw Failure.transientFailure("MR-NOT-RUNNING", "Millrace is stopping", null);
    }
    interruptOnce();
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Stop stop = unansweredStop().orElseGet(() -> new Stop(lead, now, new CompletableFuture<>()));
    lastStop = stop;
    startAskedIn = null;
    return stop;
  }

  /** Asks a pipeline that is stopped on request to run again. Does nothing on a follower. */
  public synchronized void start() {
    startAskedIn = lastLead;
    notifyAll();
  }

  public synchronized void close() {
    interruptOnce();
    isClosed = true;
  }

  /** A second interrupt would abort the last delivery and save. */
  private void interruptOnce() {
    if (!mustEndRun()) {
      interrupt.run();
    }
    notifyAll();
  }

  public synchronized void reconnect() {
    isReconnectAsked = true;
    notifyAll();
  }

  /** Clears a request to reconnect. Call it before an attempt reads the plan with the logins. */
  public synchronized void connecting() {
    isReconnectAsked = false;
  }

  public synchronized boolean isReconnectAsked() {
    return isReconnectAsked;
  }

  public synchronized boolean isClosed() {
    return isClosed;
  }

  public synchronized Optional<Stop> unansweredStop() {
    return Optional.ofNullable(lastStop).filter(it -> !it.answer().isDone() && it.lead().held());
  }

  /** Whether a stop or a close was requested. */
  public synchronized boolean mustEndRun() {
    return isClosed || unansweredStop().isPresent();
  }

  public synchronized boolean isStartAsked() {
    return startAskedIn != null && startAskedIn.held();
  }

  /** Notes that a start has taken its term, so no stored stop is left to lift. */
  synchronized void startIsDone() {
    startAskedIn = null;
  }

  /** Lets the supervising thread notice that it has lost its leadership. */
  public synchronized void wake() {
    notifyAll();
  }

  /** A wait that an interrupt ends. */
  public interface Wait<T> {
    T get() throws InterruptedException;
  }

  /** Returns the result of the wait; empty if a stop or a close comes first. */
  public <T> Optional<T> unlessRunMustEnd(Wait<T> wait) {
    while (!mustEndRun()) {
      try {
        return Optional.of(wait.get());
      } catch (InterruptedException request) {
        // The loop looks at the requests.
      }
    }
    // The interrupt would otherwise abort the last delivery and save.
    Thread.interrupted();
    return Optional.empty();
  }

  /** Waits before the next attempt, unless a request or the loss of leadership comes first. */
  public synchronized void pause(Duration pause, Lead lead) {
    long until = System.nanoTime() + pause.toNanos();
    long left = pause.toNanos();
    while (left > 0 && !mustEndRun() && !isReconnectAsked && lead.held()) {
      waitForNotice(left);
      left = until - System.nanoTime();
    }
  }

  /**
   * Waits for a stop, and clears the interrupt that came with it.
   *
   * @return empty if the supervisor is closed, the leadership is lost, or {@code isOver} is true
   */
  public synchronized Optional<Stop> awaitStop(Lead lead, BooleanSupplier isOver) {
    while (!mustEndRun() && lead.held() && !isOver.getAsBoolean()) {
      waitForNotice(Long.MAX_VALUE);
    }
    Thread.interrupted();
    return unansweredStop();
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void waitForNotice(long nanos) {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    } catch (InterruptedException request) {
      // The caller looks at the requests.
    }
  }
}
