package dev.millrace.targets.opensearch.client;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Turns;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests, and repeats them as the pipeline's {@link Escalation} decides. Thread-safe. */
public final class SearchClient implements AutoCloseable {
  private final SearchHttp http;
  private final Turns turns = new Turns();
  private final AtomicBoolean hasNewAnswer = new AtomicBoolean();
  private final Escalation escalation;
  private final Duration limit;
  private volatile boolean refusesPrimaries;

  /**
   * @param watched the retry rules of a running pipeline, whose watchdog then limits each wait
   */
  public SearchClient(SearchHttp http, Optional<Escalation> watched) {
    this.http = http;
    this.escalation = watched.orElseGet(Escalation::new);
    this.limit = watched.isPresent() ? Duration.ofDays(1) : Duration.ofMinutes(1);
  }

  /** Whether the server has answered since the last call. */
  public boolean isMakingProgress() {
    return hasNewAnswer.getAndSet(false);
  }

  public Turns turns() {
    return turns;
  }

  /** Known after the first answer. */
  public boolean isElasticsearch() {
    return http.isElasticsearch();
  }

  /**
   * Begins a request with its repeats.
   *
   * @param activity for messages, such as "writing to"
   * @param index the one that a lasting error is blamed on
   */
  public Call call(String activity, String index) {
    return new Call(activity + " index " + index, index);
  }

  /** One request with its repeats. Not thread-safe. */
  public final class Call {
    private final String activity;
    private final String index;
    private final Escalation.Attempts attempts = escalation.attempts();
    private Quoting quoting = Quoting.SENT_DOCUMENTS;

    private Call(String activity, String index) {
      this.activity = activity;
      this.index = index;
    }

    public JsonNode json(Request request) {
      return send(request, error -> false).json();
    }

    /**
     * As {@link #json}, for a search or refresh, whose status is 200 even if shards have failed.
     */
    public JsonNode ofAllShards(Request request) {
      while (true) {
        JsonNode answer = json(request);
        if (hasNoFailedShard(answer)) {
          return answer;
        }
        pauseAfterFailedShard(answer);
      }
    }

    /**
     * Returns the present answer of every shard. With OpenSearch's segment replication, a refresh
     * does not wait for the replicas (its issue 6045), so this asks the primaries. Servers without
     * that kind of replication can lack the parameter, and do not need it.
     *
     * @param parameters the query string, without a question mark; may be empty
     */
    public JsonNode search(String path, String parameters, ObjectNode body) {
      return searchUnless(error -> false, path, parameters, body).orElseThrow();
    }

    /** As {@link #search}, but empty after an expected error of the request or of a shard. */
    public Optional<JsonNode> searchUnless(
        Predicate<ServerError> isExpected, String path, String parameters, ObjectNode body) {
      while (true) {
        boolean ofPrimaries = !refusesPrimaries && !isElasticsearch();
        String query =
            Stream.of(parameters, ofPrimaries ? "preference=_primary" : "")
                .filter(it -> !it.isEmpty())
                .collect(Collectors.joining("&"));
        Reply reply =
            send(
                Request.of("POST", query.isEmpty() ? path : path + "?" + query, body),
                isExpected.or(error -> ofPrimaries && error.isAboutPreference()));
        JsonNode answer = reply.json();
        if (reply.error().or(() -> errorOfShard(answer)).filter(isExpected).isPresent()) {
          return Optional.empty();
        }
        if (reply.error().isPresent()) {
          refusesPrimaries = true;
          continue;
        }
        // A shard without an available copy need not count as failed.
        boolean hasAllShards =
            answer.at("/_shards/successful").asInt(0) >= answer.at("/_shards/total").asInt(0);
        if (hasAllShards && hasNoFailedShard(answer)) {
          return Optional.of(answer);
        }
        pauseAfterFailedShard(answer);
      }
    }

    private static boolean hasNoFailedShard(JsonNode answer) {
      return answer.at("/_shards/failed").asInt(0) == 0
          && !answer.path("timed_out").asBoolean(false);
    }

    private static Optional<ServerError> errorOfShard(JsonNode answer) {
      return answer
          .at("/_shards/failures/0/reason")
          .asOptional()
          .map(it -> new ServerError(503, it));
    }

    private void pauseAfterFailedShard(JsonNode answer) {
      String reason =
          answer.path("timed_out").asBoolean(false)
              ? ErrorText.SLOW_SEARCH
              : ErrorText.MISSING_SHARD;
      pauseOrThrow(errorOfShard(answer).orElseGet(() -> ServerError.ofText(503, reason)));
    }

    /** Returns the reply if it has no error, or an expected one. */
    public Reply send(Request request, Predicate<ServerError> isExpected) {
      quoting = request.quoting();
      while (true) {
        Reply reply = turns.waitFor(() -> http.send(request, limit));
        Optional<ServerError> error = reply.error().filter(isExpected.negate());
        if (error.isEmpty()) {
          hasNewAnswer.set(true);
          return reply;
        }
        pauseOrThrow(error.get());
      }
    }

    /** Returns, after a pause, if the request should be sent again. */
    public void pauseOrThrow(ServerError error) {
      MillraceException failure = SearchFailures.of(error, activity, quoting, http.cluster());
      Diagnosis diagnosis = diagnose(error, failure.failure().code());
      switch (turns.waitFor(() -> attempts.after(diagnosis))) {
        case REPEAT -> {}
        case RECONNECT -> throw failure;
        case BLAME ->
            throw failure.failure().code().equals(SearchFailures.PREFIX)
                ? Blame.unexplained(failure)
                : Blame.table(failure);
      }
    }

    private Diagnosis diagnose(ServerError error, String code) {
      if (error.isBusy()) {
        return Diagnosis.PASSING;
      }
      // After a gateway's error, the request may still arrive. A new connection fences it.
      if (error.type().isEmpty()) {
        return Diagnosis.DISCONNECTED;
      }
      return switch (code) {
        case SearchFailures.BLOCKED, SearchFailures.PRIVILEGE -> Diagnosis.REJECTED;
        case SearchFailures.PREFIX, SearchFailures.AWAY ->
            new Diagnosis.Unexplained(new Namespace("", index));
        default -> Diagnosis.DISCONNECTED;
      };
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
