package dev.millrace.targets.crate;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.RecoveringSink;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements, and asks {@link Escalation} what to do about each error. CrateDB can report an
 * error after it has done a part of the work, so every statement must be harmless if it runs twice.
 *
 * <p>Only one thread at a time may send (see {@link Turns}). Any thread may call {@link #close},
 * which fails the running requests.
 */
final class CrateClient implements RecoveringSink, AutoCloseable {
  /** The default timeout. A bulk request takes under a second, but a node may pause for GC. */
  private static final Duration USUAL = Duration.ofMinutes(1);

  /** The timeout for statements that process a whole table. */
  private static final Duration LONG = Duration.ofMinutes(15);

  private final Session session;

  /** The collection whose table the statements use. If empty, no error gets a {@code Blame}. */
  private final Optional<Namespace> collection;

  /** The connections and state that the clients of all collections share. */
  private static final class Session {
    private final CrateHttp http;
    private final String name;
    private final Turns turns = new Turns();
    private volatile Escalation escalation = new Escalation();
    private volatile boolean hasWatchdog;
    private volatile Optional<String> knownTable = Optional.empty();

    Session(CrateSettings config) {
      this.http = new CrateHttp(config);
      this.name = "schema %s at %s".formatted(config.schema(), config.nodes().getFirst());
    }
  }

  CrateClient(CrateSettings config) {
    this(new Session(config), Optional.empty());
  }

  private CrateClient(Session session, Optional<Namespace> collection) {
    this.session = session;
    this.collection = collection;
  }

  /** A client on the same connections, whose errors can get a {@link Blame}. */
  CrateClient forTableOf(Namespace name) {
    return new CrateClient(session, Optional.of(name));
  }

  /**
   * Also turns off the timeouts. The pipeline's watchdog has its own, which grow for a slow server.
   */
  @Override
  public void escalateWith(Escalation escalation) {
    session.escalation = escalation;
    session.hasWatchdog = true;
  }

  @Override
  public boolean isMakingProgress() {
    return session.http.isMakingProgress();
  }

  /** The schema and a node, for messages; no secret is in it. */
  String name() {
    return session.name;
  }

  Turns turns() {
    return session.turns;
  }

  /** Records that a table exists, so that a listing without it is known to be incomplete. */
  void knowsTable(String name) {
    session.knownTable = Optional.of(name);
  }

  Optional<String> knownTable() {
    return session.knownTable;
  }

  /** A request that was sent. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Pending(byte[] body, Duration limit, CompletableFuture<CrateHttp.Outcome> outcome) {}

  /**
   * Runs a statement.
   *
   * @param doing the activity for error messages, such as "writing to"
   * @param target the table or schema, for error messages
   * @throws MillraceException if the statement fails
   */
  Reply run(String doing, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters)), doing, target, any -> false);
  }

  /** Like {@link #run}, with a longer timeout. */
  Reply runLong(String doing, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters), LONG), doing, target, any -> false);
  }

  /**
   * Like {@link #run}, but returns a conflict or a rejected value in the reply instead of throwing.
   */
  Reply offer(String target, String sql, @Nullable Object... parameters) {
    return finish(
        begin(Request.of(sql, parameters)),
        "writing to",
        target,
        it -> it.isConflict() || CrateDiagnoses.namesValue(it));
  }

  /** Sends a request; {@link #finish} waits for its reply. */
  Pending begin(byte[] body) {
    return begin(body, USUAL);
  }

  private Pending begin(byte[] body, Duration limit) {
    return new Pending(
        body,
        limit,
        session.http.post(body, session.hasWatchdog ? Optional.empty() : Optional.of(limit)));
  }

  /**
   * Waits for the reply, and repeats the request if its error allows that.
   *
   * @param isExpected selects the errors that the caller handles, of the request or of single rows
   */
  Reply finish(Pending first, String doing, String target, Predicate<Refusal> isExpected) {
    Escalation.Attempts attempts = session.escalation.attempts();
    for (Pending pending = first; ; pending = begin(first.body(), first.limit())) {
      switch (await(pending)) {
        case CrateHttp.Failed failed -> repeatOrThrow(attempts, failed.diagnosis(), failed.error());
        case CrateHttp.Answered(URI node, Reply reply) -> {
          // Prefer a temporary error, because it makes the other errors of a bulk request doubtful.
          Optional<Refusal> mildest =
              reply
                  .refusals()
                  .filter(isExpected.negate())
                  .min(Comparator.comparing(it -> !diagnose(it).equals(Diagnosis.PASSING)));
          if (mildest.isEmpty()) {
            return reply;
          }
          session.http.avoid(node);
          repeatOrThrow(
              attempts, diagnose(mildest.get()), CrateFailures.of(mildest.get(), doing, target));
        }
      }
    }
  }

  private Diagnosis diagnose(Refusal refusal) {
    return collection.map(it -> CrateDiagnoses.of(refusal, it)).orElse(Diagnosis.PASSING);
  }

  /** Repeats a read and a conditional write while they conflict, which an empty result signals. */
  <T> T despiteConflicts(String table, Supplier<Optional<T>> attempt) {
    Escalation.Attempts attempts = session.escalation.attempts();
    Optional<T> result = attempt.get();
    while (result.isEmpty()) {
      repeatOrThrow(attempts, Diagnosis.PASSING, CrateFailures.contended(table));
      result = attempt.get();
    }
    return result.get();
  }

  private void repeatOrThrow(
      Escalation.Attempts attempts, Diagnosis diagnosis, MillraceException error) {
    switch (turns().waitFor(() -> attempts.after(diagnosis))) {
      case REPEAT -> {}
      case RECONNECT -> throw error;
      case BLAME ->
          throw diagnosis instanceof Diagnosis.Unexplained
              ? Blame.unexplained(error)
              : Blame.table(error);
    }
  }

  /** Waits until the request has ended, without any repeat. */
  CrateHttp.Outcome await(Pending pending) {
    return turns()
        .waitFor(() -> {
          try {
            return pending.outcome().get();
          } catch (ExecutionException e) {
            throw new IllegalStateException("the HTTP client failed", e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw session.http.isClosed()
                ? CrateFailures.closed(e)
                : Failure.transientFailure(
                    "MR-INTERRUPTED", "stopped while waiting for " + name(), e);
          }
        });
  }

  @Override
  public void close() {
    session.http.close();
  }
}
