package dev.millrace.targets.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.millrace.lab.Ports;
import dev.millrace.targets.iceberg.storage.Unchecked;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.bson.Document;

/** A server on loopback whose answers a test writes. */
final class HttpStub implements AutoCloseable {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final HttpServer server;
  private final List<Request> seen = new CopyOnWriteArrayList<>();

  record Request(String method, String uri, Map<String, List<String>> headers, String body) {
    /** Whether method and address, with a space between them, match. */
    boolean is(String pattern) {
      return (method + " " + uri).matches(pattern);
    }

    String header(String name) {
      return String.join(",", headers.getOrDefault(name, List.of()));
    }

    Answer forwardTo(String other) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(other + uri))
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .header("Content-Type", "application/json; charset=utf-8")
              .build();
      HttpResponse<String> answer =
          CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
      return new Answer(answer.statusCode(), answer.body());
    }
  }

  record Answer(int status, String body, Map<String, String> headers) {
    Answer(int status, String body) {
      this(status, body, Map.of());
    }

    /** An error of a REST catalog. */
    static Answer refusal(int status, String message) {
      return new Answer(
          status,
          new Document("error", Map.of("code", status, "type", "Refusal", "message", message))
              .toJson());
    }
  }

  HttpStub(Function<Request, Answer> answers) {
    server =
        Unchecked.get(() ->
            HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()), 0));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Request request =
                new Request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            seen.add(request);
            Answer answer = answers.apply(request);
            byte[] body = request.is("HEAD.*") ? new byte[0] : answer.body().getBytes(UTF_8);
            answer.headers().forEach(exchange.getResponseHeaders()::add);
            // On an open connection, each answer would wait 40 ms for a delayed ACK.
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
              exchange.getResponseBody().write(body);
            }
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  List<Request> seen(String pattern) {
    return seen.stream().filter(it -> it.is(pattern)).toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
