package dev.millrace.testing.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A loopback proxy in front of an HTTP server, which fails requests as a trigger decides. */
public final class HttpFaults implements AutoCloseable {
  private static final Set<String> HOP_HEADERS =
      Set.of(
          "connection",
          "content-length",
          "expect",
          "host",
          "http2-settings",
          "transfer-encoding",
          "upgrade");
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static {
    // Otherwise each answer waits 40 ms for the acknowledgement of its headers.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final URI server;
  private final FaultTrigger trigger;
  private final Protocol protocol;
  private final HttpServer listener;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** A request, with its body as text. */
  public record Request(String method, String path, String body) {}

  /** An error as the server sends it. */
  public record Answer(int status, Map<String, List<String>> headers, String body) {}

  /** What is particular to one kind of server. */
  public interface Protocol {
    /** The words for {@link FaultTrigger#next}. */
    String describe(Request request);

    Answer refuse(Request request, String error);
  }

  public HttpFaults(URI server, FaultTrigger trigger, Protocol protocol) throws IOException {
    this.server = server;
    this.trigger = trigger;
    this.protocol = protocol;
    listener = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    listener.createContext("/", this::handle);
    listener.setExecutor(threads);
    listener.start();
  }

  public String url() {
    return "http://127.0.0.1:" + listener.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    Request request =
        new Request(
            exchange.getRequestMethod(),
            exchange.getRequestURI().getPath(),
            new String(body, UTF_8));
    switch (trigger.next(protocol.describe(request)).orElse(null)) {
      case null -> {
        HttpResponse<byte[]> answer = forward(exchange, body);
        send(exchange, answer.statusCode(), answer.headers().map(), answer.body());
      }
      case Fault.Refused(String error) -> send(exchange, protocol.refuse(request, error));
      case Fault.AnswerReplaced(String error) -> {
        forward(exchange, body);
        send(exchange, protocol.refuse(request, error));
      }
      case Fault.AnswerLost() -> {
        forward(exchange, body);
        exchange.close();
      }
      case Fault.Hangs() -> {}
    }
  }

  private HttpResponse<byte[]> forward(HttpExchange exchange, byte[] body) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(server.resolve(exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange
        .getRequestHeaders()
        .forEach((name, values) -> {
          if (isForwarded(name)) {
            values.forEach(value -> request.header(name, value));
          }
        });
    // The signature of a request to S3 covers the host that the client has used.
    request.header("X-Forwarded-Host", exchange.getRequestHeaders().getFirst("Host"));
    try {
      return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private static boolean isForwarded(String header) {
    return !HOP_HEADERS.contains(header.toLowerCase(Locale.ROOT));
  }

  private static void send(HttpExchange exchange, Answer answer) throws IOException {
    send(exchange, answer.status(), answer.headers(), answer.body().getBytes(UTF_8));
  }

  private static void send(
      HttpExchange exchange, int status, Map<String, List<String>> headers, byte[] body)
      throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().putAll(headers);
      boolean isHead = exchange.getRequestMethod().equals("HEAD");
      exchange
          .getResponseHeaders()
          .keySet()
          .removeIf(
              name -> !isForwarded(name) && !(isHead && name.equalsIgnoreCase("content-length")));
      boolean hasBody = body.length > 0 && !isHead;
      exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
      if (hasBody) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    listener.stop(0);
    threads.shutdownNow();
  }
}
