package dev.millrace.bench.anything;

import dev.millrace.lab.Ports;
import dev.millrace.lab.QuickJvm;
import dev.millrace.lab.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/** One process of {@code millrace run}, known only by its file, its log and its HTTP API. */
final class Instance implements AutoCloseable {
  private static final String TOKEN = "anything";
  private static final Duration ANSWER_WITHIN = Duration.ofMinutes(1);

  private final String classPath;
  private final Path file;
  private final Path log;
  private final int port = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private @Nullable ServerProcess process;
  private boolean isPaused;

  /**
   * @param file where to keep its configuration
   * @param log receives the output of all its starts
   */
  Instance(String classPath, Path file, Path log) {
    this.classPath = classPath;
    this.file = file;
    this.log = log;
  }

  /** Writes the file for the next start or reload. */
  void configure(Document settings) {
    String text =
        new Document(settings)
            .append("http", new Document("port", port).append("token", TOKEN))
            .toJson();
    try {
      // A process that is just starting must not read half of it.
      Files.move(
          Files.writeString(file.resolveSibling("next.yaml"), text),
          file,
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts it, or ends a pause. */
  void run() {
    isPaused = false;
    if (process != null) {
      requireAlive();
      process.resume();
      return;
    }
    Path folder = Objects.requireNonNull(file.getParent());
    List<String> command =
        QuickJvm.command(
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            classPath,
            "dev.millrace.cli.Main",
            "run",
            file.toString());
    try {
      process = ServerProcess.start(command, Map.of(), log, folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void pause() {
    if (process != null) {
      requireAlive();
      process.pause();
      isPaused = true;
    }
  }

  void kill() {
    if (process != null) {
      process.kill();
      process = null;
    }
  }

  void terminate() {
    if (process != null) {
      run();
      process.stop(ANSWER_WITHIN);
      process = null;
    }
  }

  private void requireAlive() {
    if (process != null && !process.isAlive()) {
      throw new Violation("Millrace has ended");
    }
  }

  /** The status of its pipeline; empty if it does not answer. */
  Document status() {
    return get("")
        .map(
            list -> Document.parse("{all: " + list + "}").getList("all", Document.class).getFirst())
        .orElseGet(Document::new);
  }

  /** Asks for a path below {@code /api/pipelines}; empty unless that succeeds. */
  Optional<String> get(String path) {
    return send(to(path).GET());
  }

  boolean post(String path, String body) {
    return send(to(path).POST(HttpRequest.BodyPublishers.ofString(body))).isPresent();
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
    if (process == null || isPaused) {
      return Optional.empty();
    }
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

  @Override
  public void close() {
    kill();
    http.close();
  }
}
