package dev.millrace.targets.crate.client;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Turns;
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
public final class CrateClient implements AutoCloseable {
  /** The default timeout. A bulk request takes under a second, but a node may pause for GC. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  /** The timeout for statements that process a whole table. */
  private static final Duration LONG_TIMEOUT = Duration.ofMinutes(15);

  private final Session session;

  /** Identifies the statements' table; empty if errors must not be attributed to a table. */
  private final Optional<Namespace> collection;

  /** The connections and state that the clients of all collections share. */
  private static final class Session {
    private final CrateHttp http;
    private final String name;
    private final Turns turns = new Turns();
    private final Escalation escalation;
    private final boolean hasWatchdog;
    private volatile Optional<String> knownTable = Optional.empty();

    Session(CrateSettings config, Optional<Escalation> watched) {
      this.escalation = watched.orElseGet(Escalation::new);
      this.hasWatchdog = watched.isPresent();
      this.http = new CrateHttp(config);
      this.name = "schema %s at %s".formatted(config.schema(), config.nodes().getFirst());
    }
  }

  /**
   * @param watched the retry rules of a running pipeline. They turn off this client's timeouts,
   *     because the pipeline's watchdog limits each wait
   */
  public CrateClient(CrateSettings config, Optional<Escalation> watched) {
    this(new Session(config, watched), Optional.empty());
  }

  private CrateClient(Session session, Optional<Namespace> collection) {
    this.session = session;
    this.collection = collection;
  }

  /** Returns a client on the same connections that can attribute errors to this table. */
  public CrateClient forTable(String name) {
    return new CrateClient(session, Optional.of(new Namespace("table", name)));
  }

  public boolean isMakingProgress() {
    return session.http.isMakingProgress();
  }

  /** The schema and a node, for messages; no secret is in it. */
  public String name() {
    return session.name;
  }

  public Turns turns() {
    return session.turns;
  }

  /**
   * Remembers a table that is known to exist. If {@code information_schema} later omits this table,
   * the node is still starting, and its list of tables cannot be trusted.
   */
  public void rememberExistingTable(String name) {
    session.knownTable = Optional.of(name);
  }

  public Optional<String> knownTable() {
    return session.knownTable;
  }

  /** A request that was sent. */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are not used
  public record Pending(
      byte[] body, Duration limit, CompletableFuture<CrateHttp.Outcome> outcome) {}

  /**
   * Runs a statement.
   *
   * @param activity the activity for error messages, such as "writing to"
   * @param target the table or schema, for error messages
   * @throws MillraceException if the statement fails
   */
  public Reply run(String activity, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters)), activity, target, any -> false);
  }

  /** Like {@link #run}, with a longer timeout. */
  public Reply runLong(String activity, String target, String sql, @Nullable Object... parameters) {
    return finish(begin(Request.of(sql, parameters), LONG_TIMEOUT), activity, target, any -> false);
  }

  /**
   * Like {@link #run}, but returns a conflict or a rejected value in the reply instead of throwing.
   */
  public Reply tryWrite(String target, String sql, @Nullable Object... parameters) {
    return finish(
        begin(Request.of(sql, parameters)),
        "writing to",
        target,
        it -> it.isConflict() || CrateDiagnoses.namesValue(it));
  }

  /** Sends a request; {@link #finish} waits for its reply. */
  public Pending begin(byte[] body) {
    return begin(body, DEFAULT_TIMEOUT);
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
   * @param isExpected selects the errors, of the request or of single rows, that are returned in
   *     the reply. Any other error is thrown, unless a repeat succeeds.
   */
  public Reply finish(
      Pending first, String activity, String target, Predicate<CrateError> isExpected) {
    Escalation.Attempts attempts = session.escalation.attempts();
    for (Pending pending = first; ; pending = begin(first.body(), first.limit())) {
      switch (await(pending)) {
        case CrateHttp.Failed failed -> repeatOrThrow(attempts, failed.diagnosis(), failed.error());
        case CrateHttp.Answered(URI node, Reply reply) -> {
          // If any row has a temporary error, handle that one: the errors of other rows may be its
          // consequence.
          Optional<CrateError> mildest =
              reply
                  .errors()
                  .filter(isExpected.negate())
                  .min(Comparator.comparing(it -> !diagnose(it).equals(Diagnosis.PASSING)));
          if (mildest.isEmpty()) {
            return reply;
          }
          session.http.avoid(node);
          repeatOrThrow(
              attempts, diagnose(mildest.get()), CrateFailures.of(mildest.get(), activity, target));
        }
      }
    }
  }

  private Diagnosis diagnose(CrateError error) {
    return collection.map(it -> CrateDiagnoses.of(error, it)).orElse(Diagnosis.PASSING);
  }

  /**
   * Repeats an attempt until it returns a result, and throws when the retries are used up. An
   * attempt returns empty if another writer changed the row between its read and its write.
   */
  public <T> T retryingConflicts(String table, Supplier<Optional<T>> attempt) {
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
  public CrateHttp.Outcome await(Pending pending) {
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
