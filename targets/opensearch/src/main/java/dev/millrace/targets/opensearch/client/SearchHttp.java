package dev.millrace.targets.opensearch.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Probe;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Secret;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.TlsFileException;
import dev.millrace.tls.Trust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends single requests to the nodes of a cluster. Thread-safe. */
public final class SearchHttp implements Probe {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** The node in use for each list of nodes. A new connection must not return to a frozen one. */
  private static final Map<List<URI>, AtomicInteger> CHOICES = new ConcurrentHashMap<>();

  private final Cluster cluster;
  private final Request ping;
  private final AtomicInteger choice;
  private @Nullable HttpClient connections;
  private volatile boolean isClosed;
  private volatile boolean isElasticsearch;

  /**
   * @param index one that the user may see, for the probe. It need not exist
   */
  public SearchHttp(Cluster cluster, String index) {
    this.cluster = cluster;
    this.ping = Request.of("GET", Request.step(index) + "/_settings?ignore_unavailable=true");
    this.choice = CHOICES.computeIfAbsent(cluster.nodes(), any -> new AtomicInteger());
  }

  Cluster cluster() {
    return cluster;
  }

  /** Elasticsearch names itself in each answer, so no request for the cluster is needed. */
  boolean isElasticsearch() {
    return isElasticsearch;
  }

  /** Tries further nodes only if the request cannot have arrived. */
  Reply send(Request request, Duration limit) {
    for (int left = cluster.nodes().size() - 1; ; left--) {
      int chosen = choice.get();
      URI node = cluster.nodes().get(chosen);
      boolean isHealthy = false;
      try {
        Reply reply = exchange(node, request, limit);
        isHealthy = reply.status() < 502;
        return reply;
      } catch (IOException e) {
        if (isClosed) {
          throw SearchFailures.closed(e);
        }
        if (left == 0
            || !(e instanceof ConnectException || e instanceof HttpConnectTimeoutException)) {
          throw SearchFailures.ofConnection(node, e);
        }
      } finally {
        if (!isHealthy) {
          choice.compareAndSet(chosen, (chosen + 1) % cluster.nodes().size());
        }
      }
    }
  }

  private Reply exchange(URI node, Request request, Duration limit) throws IOException {
    URI uri = URI.create(node + request.path());
    HttpRequest.Builder http =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
    switch (cluster.login()) {
      case Login.None() -> {}
      case Login.Basic(DatabaseLogin it) ->
          http.header("Authorization", "Basic " + base64(it.user() + ":" + it.password().reveal()));
      case Login.ApiKey(Secret(String key)) ->
          http.header("Authorization", "ApiKey " + (key.contains(":") ? base64(key) : key));
      case Login.Aws(String region) -> AwsSignature.addTo(http, uri, request, region);
    }
    Future<HttpResponse<byte[]>> sent = start(http.build());
    try {
      // HttpRequest's own timeout covers only the headers of the answer.
      HttpResponse<byte[]> response = sent.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (response.headers().firstValue("X-Elastic-Product").isPresent()) {
        isElasticsearch = true;
      }
      return new Reply(response.statusCode(), response.body());
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("no answer within " + limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SearchFailures.closed(e);
    } finally {
      sent.cancel(true);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private synchronized Future<HttpResponse<byte[]>> start(HttpRequest request) {
    if (isClosed) {
      throw SearchFailures.closed(null);
    }
    if (connections == null) {
      try {
        SSLContext tls = TlsContexts.client(Trust.of(cluster.authority()), Optional.empty());
        connections =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(
                    cluster.serverName().map(it -> TlsContexts.expectingName(tls, it)).orElse(tls))
                .build();
      } catch (TlsFileException e) {
        throw e.failure(cluster.name());
      }
    }
    return connections.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  @Override
  public boolean answers() {
    try {
      return send(ping, Duration.ofMillis(TIMEOUT_MILLIS)).error().isEmpty();
    } catch (MillraceException e) {
      return false;
    }
  }

  /** Fails the requests that are under way, and all later ones. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (connections != null) {
      connections.shutdownNow();
    }
  }
}
