package dev.millrace.bench.anything;

import dev.millrace.lab.Poll;
import dev.millrace.lab.Ports;
import dev.millrace.lab.QuickJvm;
import dev.millrace.lab.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/** {@code millrace run} with one pipeline, known only by its file, its log and its HTTP API. */
final class MillraceProcess implements AutoCloseable {
  private static final String TOKEN = "anything";
  private static final Duration ANSWER_WITHIN = Duration.ofMinutes(1);

  private final String classPath;
  private final Path folder;
  private final String pipeline;
  private final int port = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private @Nullable ServerProcess process;

  MillraceProcess(String classPath, Path folder, String pipeline) {
    this.classPath = classPath;
    this.folder = folder;
    this.pipeline = pipeline;
  }

  /** Writes the file for the next start or reload. */
  void configure(Document settings) {
    Document file =
        new Document("http", new Document("port", port).append("token", TOKEN))
            .append("pipelines", List.of(settings.append("name", pipeline)));
    try {
      // A process that is just starting must not read half of it.
      Files.move(
          Files.writeString(folder.resolve("next.yaml"), file.toJson()),
          folder.resolve("millrace.yaml"),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts it, or ends a pause. */
  void run() {
    if (process != null) {
      requireAlive();
      process.resume();
      return;
    }
    List<String> command =
        QuickJvm.command(
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            classPath,
            "dev.millrace.cli.Main",
            "run",
            folder.resolve("millrace.yaml").toString());
    try {
      process = ServerProcess.start(command, Map.of(), folder.resolve("millrace.log"), folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void pause() {
    if (process != null) {
      requireAlive();
      process.pause();
    }
  }

  void kill() {
    if (process != null) {
      process.kill();
      process = null;
    }
  }

  private void requireAlive() {
    if (process != null && !process.isAlive()) {
      throw new Violation("Millrace has ended");
    }
  }

  /** Whether it reports that it runs, and that no snapshot is pending. */
  boolean claimsToBeComplete() {
    Document status = status();
    if ("stopped".equals(status.get("state"))) {
      throw new Violation("the pipeline has stopped: " + status.get("detail"));
    }
    if (status.get("dead_letters") instanceof Number count && count.longValue() > 0) {
      // As a person would, instead of waiting for the next retry.
      send(
          to("/" + pipeline + "/deadletters/replay")
              .POST(HttpRequest.BodyPublishers.ofString("{\"all\": true}")));
    }
    return "running".equals(status.get("state"))
        && status.getEmbedded(List.of("copy", "commit", "consistent"), false);
  }

  /** The state of its audit; empty if it has none. */
  Optional<Document> audit() {
    return Optional.ofNullable(status().get("audit", Document.class));
  }

  private Document status() {
    return get("")
        .map(
            list -> Document.parse("{all: " + list + "}").getList("all", Document.class).getFirst())
        .orElseGet(Document::new);
  }

  private Optional<String> get(String path) {
    return send(to(path).GET());
  }

  /** Its log, and what its API returns at present. */
  List<String> outputs() {
    List<String> outputs = new ArrayList<>(log());
    get("").ifPresent(outputs::add);
    Stream.of("collections", "deadletters", "verify", "audit")
        .forEach(what -> get("/" + pipeline + "/" + what).ifPresent(outputs::add));
    return outputs;
  }

  /** Whether it reports a code in time, after so many lines of its log. */
  boolean waitFor(String code, int lines, Duration within) {
    long end = System.nanoTime() + within.toNanos();
    BooleanSupplier isReported =
        () -> log().stream().skip(lines).anyMatch(line -> line.contains(code));
    Poll.until(
        within.plus(Oracle.PATIENCE),
        () -> System.nanoTime() - end > 0 || isReported.getAsBoolean(),
        IllegalStateException::new);
    return isReported.getAsBoolean();
  }

  /** The result of its own comparison. */
  Document verify() {
    request("verify");
    Supplier<Document> result =
        () -> Document.parse(get("/" + pipeline + "/verify").orElse("{state: 'running'}"));
    Poll.until(
        Oracle.PATIENCE,
        () -> !"running".equals(result.get().get("state")),
        () -> new Violation("verify does not end"));
    return result.get();
  }

  /** Lets it run, and sends a request until it is accepted. */
  void request(String what) {
    request(what, "{}");
  }

  void request(String what, String body) {
    run();
    HttpRequest.Builder request =
        to("/" + pipeline + "/" + what).POST(HttpRequest.BodyPublishers.ofString(body));
    Poll.until(
        Oracle.PATIENCE,
        () -> send(request).isPresent(),
        () -> new Violation("Millrace does not accept the request " + what));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:%d/api/pipelines%s".formatted(port, path)))
        .header("Authorization", "Bearer " + TOKEN)
        .header("Content-Type", "application/json")
        .timeout(ANSWER_WITHIN);
  }

  private Optional<String> send(HttpRequest.Builder request) {
    requireAlive();
    try {
      HttpResponse<String> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() / 100 == 2 ? Optional.of(response.body()) : Optional.empty();
    } catch (IOException stillStarting) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Of all its starts. */
  List<String> log() {
    try {
      return new String(Files.readAllBytes(folder.resolve("millrace.log")), StandardCharsets.UTF_8)
          .lines()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    http.close();
  }
}
