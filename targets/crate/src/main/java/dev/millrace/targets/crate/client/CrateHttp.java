package dev.millrace.targets.crate.client;

import dev.millrace.model.MillraceException;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.sink.internal.Diagnosis;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Posts requests to the {@code _sql} endpoints of a cluster, without retries. Thread-safe. */
public final class CrateHttp implements AutoCloseable {
  static final byte[] PING = Request.of("SELECT 1");

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(30);

  /** How long a reply counts as evidence that the server is making progress. */
  private static final Duration RECENT = Duration.ofSeconds(30);

  private final HttpClient http = connections(CONNECT_TIMEOUT);
  private final Optional<String> authorization;
  private final Nodes nodes;
  private final Set<CompletableFuture<?>> inFlight = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasNewAnswer = new AtomicBoolean();
  private volatile long answeredNanos;
  private volatile boolean hasCrateReplied;
  private volatile boolean closed;

  /** The result of one request. */
  public sealed interface Outcome {}

  /** CrateDB has replied, perhaps with an error. */
  record Answered(URI node, Reply reply) implements Outcome {}

  /** The request got no reply from CrateDB itself. */
  record Failed(MillraceException error, Diagnosis diagnosis) implements Outcome {}

  CrateHttp(CrateSettings config) {
    this.authorization = config.login().map(CrateHttp::basic);
    this.nodes = new Nodes(config.nodes(), this::ping, System::nanoTime);
  }

  public static HttpClient connections(Duration connectTimeout) {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(connectTimeout)
        .build();
  }

  private static String basic(DatabaseLogin login) {
    String both = login.user() + ":" + login.password().reveal();
    return "Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8));
  }

  private CompletableFuture<Boolean> ping(URI node) {
    return exchange(node, PING, Optional.of(PING_TIMEOUT))
        .handle((response, error) -> error == null && response.statusCode() == 200);
  }

  /**
   * @param limit the timeout for the whole answer; without one, only {@link #close} ends the wait
   */
  CompletableFuture<Outcome> post(byte[] body, Optional<Duration> limit) {
    return nodes
        .next()
        .thenCompose(node ->
            exchange(node, body, limit)
                .handle((response, error) ->
                    error == null ? answered(node, response) : unanswered(node, error)));
  }

  private CompletableFuture<HttpResponse<byte[]>> exchange(
      URI node, byte[] body, Optional<Duration> limit) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(node.resolve("/_sql"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    authorization.ifPresent(value -> request.header("Authorization", value));
    CompletableFuture<HttpResponse<byte[]>> sent;
    try {
      sent = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
    inFlight.add(sent);
    if (closed) {
      sent.cancel(true);
    }
    // HttpRequest's own timeout covers only the headers of the answer, not its body.
    CompletableFuture<HttpResponse<byte[]>> answer = sent.copy();
    limit.ifPresent(it -> answer.orTimeout(it.toMillis(), TimeUnit.MILLISECONDS));
    return answer.whenComplete((response, error) -> {
      inFlight.removeIf(CompletableFuture::isDone);
      if (error != null) {
        sent.cancel(true);
      }
    });
  }

  private Outcome answered(URI node, HttpResponse<byte[]> response) {
    Optional<Reply> reply = Reply.parse(response.body());
    if (reply.isEmpty()) {
      avoid(node);
      int status = response.statusCode();
      return new Failed(
          CrateFailures.ofStatus(status, node, hasCrateReplied), CrateDiagnoses.ofStatus(status));
    }
    hasCrateReplied = true;
    answeredNanos = System.nanoTime();
    hasNewAnswer.set(true);
    return new Answered(node, reply.get());
  }

  private Outcome unanswered(URI node, Throwable error) {
    Throwable cause =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    if (closed) {
      return new Failed(CrateFailures.closed(cause), Diagnosis.DISCONNECTED);
    }
    avoid(node);
    return new Failed(CrateFailures.ofConnection(node, cause), CrateDiagnoses.ofConnection(cause));
  }

  /** Sends the next requests to other nodes, if there are any. */
  void avoid(URI node) {
    nodes.failed(node);
  }

  /** Whether CrateDB has replied recently, and since the last call. */
  boolean isMakingProgress() {
    return hasNewAnswer.getAndSet(false) && System.nanoTime() - answeredNanos < RECENT.toNanos();
  }

  boolean isClosed() {
    return closed;
  }

  /** Fails the requests that are under way, and all later ones. */
  @Override
  public void close() {
    closed = true;
    inFlight.forEach(it -> it.cancel(true));
    http.shutdownNow();
  }
}
