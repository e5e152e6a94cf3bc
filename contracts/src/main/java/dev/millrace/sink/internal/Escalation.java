package dev.millrace.sink.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Chooses the mildest remedy for each error of a target: repeat the request, then reconnect, and
 * only then blame a document or a table. To <em>blame</em> means to treat the document or table as
 * the cause, and to continue without it. That happens only if the error names the document or
 * table, or if the error persists.
 *
 * <p>An error is <em>unexplained</em> if it names no such cause, and is not known to be temporary
 * or a connection failure.
 *
 * <p>A pipeline keeps one instance across its connections. Thread-safe.
 */
public final class Escalation {
  /** The pauses before the first, second and third repeat of a request. */
  private static final List<Duration> PAUSES =
      List.of(Duration.ofMillis(50), Duration.ofMillis(200), Duration.ofMillis(500));

  /**
   * An unexplained error counts as persistent after this time. Until then, the pipeline keeps
   * reconnecting and retrying, which delays all its collections.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(15);

  /**
   * An error is forgotten if it does not recur for this long. This time exceeds the pipeline's
   * pause before it reconnects, so the error is still known at the next attempt.
   */
  private static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  /**
   * The time after which an error is forgotten if a document or table was blamed for it. This time
   * exceeds the pause before Millrace retries a blamed table or document, so a retry that fails
   * again need not wait for {@code PATIENCE} again.
   */
  private static final Duration FORGET_BLAMED_AFTER = Duration.ofMinutes(10);

  private final LongSupplier nanoClock;
  private final Consumer<Duration> pause;
  private final Map<Namespace, ErrorSeries> errorSeries = new HashMap<>();
  private final Map<Duration, TimeLimit> timeLimits = new HashMap<>();
  private final BatchLimit batchLimit;

  /** The number of the current connection, which increases with each newly opened sink. */
  private long connection;

  /** What the sink does about a failed request. */
  public enum Cure {
    /** Send the request again at once. The pause has already been taken. */
    REPEAT,
    /** Throw the error as {@code Transient}: the pipeline resumes with new connections. */
    RECONNECT,
    /**
     * Store a dead letter if the table accepts other documents, and otherwise suspend the
     * collection, which means to skip its changes. If the error is unexplained, the sink must leave
     * existing rows as they are, because the cause is only a guess.
     */
    BLAME
  }

  /**
   * The unexplained errors of one collection that repeating the request did not cure.
   *
   * @param firstConnection the number of the connection on which the first error occurred
   * @param sinceNanos the time of the first error
   * @param expiresNanos when the series is forgotten, unless another error occurs
   */
  private record ErrorSeries(long firstConnection, long sinceNanos, long expiresNanos) {}

  /** Creates an instance that uses the system clock, and pauses with {@code Thread.sleep}. */
  public Escalation() {
    this(System::nanoTime, Escalation::sleep);
  }

  public Escalation(LongSupplier nanoClock, Consumer<Duration> pause) {
    this.nanoClock = nanoClock;
    this.pause = pause;
    this.batchLimit = new BatchLimit(nanoClock);
  }

  /** Notes that a new sink was opened, so that an error can show that it outlasts a connection. */
  public synchronized void connected() {
    connection++;
  }

  /**
   * Returns a time limit for requests that starts at {@code usual} and doubles when a request
   * exceeds it. Calls with the same duration get the same object, so a raised limit survives a
   * reconnect.
   */
  public synchronized TimeLimit timeLimit(Duration usual) {
    return timeLimits.computeIfAbsent(usual, it -> new TimeLimit(it, nanoClock));
  }

  /** Returns the pipeline's limit on the size of batches, which survives a reconnect. */
  public BatchLimit batchLimit() {
    return batchLimit;
  }

  /** Begins to count the failures of one request. */
  public Attempts attempts() {
    return new Attempts();
  }

  /**
   * Returns the reaction to an error that the target's client has already retried. It is never
   * {@code REPEAT}.
   */
  public Cure afterRepeats(Diagnosis diagnosis) {
    Attempts exhausted = new Attempts();
    exhausted.repeats = PAUSES.size();
    return exhausted.after(diagnosis);
  }

  /** The failures of one request. Not thread-safe. */
  public final class Attempts {
    private final long beganNanos = nanoClock.getAsLong();
    private int repeats;

    private Attempts() {}

    /** Returns the reaction to the request's latest error. It pauses before a repeat. */
    public Cure after(Diagnosis diagnosis) {
      return switch (diagnosis) {
        case Diagnosis.Rejected() -> Cure.BLAME;
        case Diagnosis.Disconnected() -> Cure.RECONNECT;
        case Diagnosis.Temporary() -> pauseIfRepeatsLeft() ? Cure.REPEAT : Cure.RECONNECT;
        case Diagnosis.Unexplained(Namespace collection) ->
            pauseIfRepeatsLeft() ? Cure.REPEAT : reconnectOrBlame(collection, beganNanos);
      };
    }

    /** Whether {@link #after} will pause and repeat, so that a sink can free its locks first. */
    public boolean willRepeat(Diagnosis diagnosis) {
      return repeats < PAUSES.size()
          && (diagnosis instanceof Diagnosis.Temporary
              || diagnosis instanceof Diagnosis.Unexplained);
    }

    private boolean pauseIfRepeatsLeft() {
      if (repeats == PAUSES.size()) {
        return false;
      }
      pause.accept(PAUSES.get(repeats++));
      return true;
    }
  }

  private synchronized Cure reconnectOrBlame(Namespace collection, long requestBeganNanos) {
    long now = nanoClock.getAsLong();
    // Forget the series that had expired when this request began. Do not compare with the present:
    // a request that takes minutes to fail would then always start a new series.
    errorSeries.values().removeIf(it -> requestBeganNanos - it.expiresNanos() > 0);
    ErrorSeries series =
        errorSeries.getOrDefault(collection, new ErrorSeries(connection, now, now));
    // The error persists if it has outlasted a reconnect, and any collection has failed for
    // PATIENCE. If each collection had its own waiting period, a hundred broken tables would stall
    // the pipeline a hundred times.
    boolean persists =
        series.firstConnection() != connection
            && errorSeries.values().stream()
                .anyMatch(it -> now - it.sinceNanos() >= PATIENCE.toNanos());
    long expires = now + (persists ? FORGET_BLAMED_AFTER : FORGET_AFTER).toNanos();
    errorSeries.put(
        collection, new ErrorSeries(series.firstConnection(), series.sinceNanos(), expires));
    return persists ? Cure.BLAME : Cure.RECONNECT;
  }

  private static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.transientFailure("MR-INTERRUPTED", "interrupted before repeating a request", e);
    }
  }
}
