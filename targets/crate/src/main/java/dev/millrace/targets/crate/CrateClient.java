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
 * <p>Threads: one at a time to send (see {@link Turns}); any for {@link #close}, which ends what is
 * under way.
 */
final class CrateClient implements RecoveringSink, AutoCloseable {
  /** A bulk takes tenths of a second; a node that is collecting garbage may take a while. */
  private static final Duration USUAL = Duration.ofMinutes(1);

  /** What goes through a whole table. */
  private static final Duration LONG = Duration.ofMinutes(15);

  private final Session session;

  /** Whose table the statements are for. Without one, no error is blamed on anything. */
  private final Optional<Namespace> collection;

  /** What the clients of all collections share. */
  private static final class Session {
    private final CrateHttp http;
    private final String name;
    private final Turns turns = new Turns();
    private volatile Escalation escalation = new Escalation();
    private volatile boolean hasWatchdog;
    private volatile Optional<String> knownTable = Optional.empty();

    Session(CrateTarget config) {
      this.http = new CrateHttp(config);
      this.name = "schema %s at %s".formatted(config.schema(), config.nodes().getFirst());
    }
  }

  CrateClient(CrateTarget config) {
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

  /** Also lifts the time limits: those of the pipeline's watchdog grow for a slow server. */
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
   * Does a statement.
   *
   * @param doing for messages, as in "writing to"
   * @param target what it is done to, for messages
   * @throws MillraceException when it is refused
   */
  Reply run(String doing, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters)), doing, target, any -> false);
  }

  /** As {@link #run}, and it may take long. */
  Reply runLong(String doing, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters), LONG), doing, target, any -> false);
  }

  /** As {@link #run}; a refusal that is about the row's key or values is returned. */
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
   * Returns the reply, after any repeats.
   *
   * @param isExpected the refusals that the caller handles, of the request or of single rows
   */
  Reply finish(Pending first, String doing, String target, Predicate<Refusal> isExpected) {
    Escalation.Attempts attempts = session.escalation.attempts();
    for (Pending pending = first; ; pending = begin(first.body(), first.limit())) {
      switch (await(pending)) {
        case CrateHttp.Failed failed -> repeatOrThrow(attempts, failed.diagnosis(), failed.error());
        case CrateHttp.Answered(URI node, Reply reply) -> {
          // One passing error makes the other errors of a bulk doubtful.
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

  /** Repeats a read and a conditional write for as long as they return nothing after a conflict. */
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
