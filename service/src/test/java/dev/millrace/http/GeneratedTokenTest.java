package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.millrace.api.ApiRequest;
import dev.millrace.cli.Ran;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Failure;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GeneratedTokenTest {
  private final List<AutoCloseable> opened = new ArrayList<>();
  @TempDir Path folder;

  private record Started(
      int port, GeneratedToken generated, FakeReload reload, FakePipeline pipeline) {
    Path file() {
      return generated.file().orElseThrow();
    }

    String token() {
      return generated.token().reveal();
    }
  }

  private Started start(Path... folders) {
    Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
    GeneratedToken token = new GeneratedToken(List.of(folders), listener.address());
    FakeReload reload = new FakeReload();
    FakePipeline pipeline = new FakePipeline("p", "orders");
    opened.add(
        ControlServer.start(
            listener,
            new Instance(
                "me",
                "1",
                Instant.EPOCH,
                listener.address(),
                Optional::empty,
                new FakeConfiguration(() -> folder.resolve("m.yaml"))),
            List.of(pipeline),
            Map.of(),
            new ControlOptions(Optional.empty(), reload, Patience.LIMIT).with(token)));
    opened.add(listener);
    return new Started(URI.create(listener.url()).getPort(), token, reload, pipeline);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private Ran run(String command, int port) throws IOException {
    String yaml =
        "{http: {port: %d}, pipelines: [{name: p, source: {uri: 'mongodb://127.0.0.1/shop'}, sink: {type: stdout}}]}"
            .formatted(port);
    return Ran.of(
        List.of(command, "-f", Files.writeString(folder.resolve("m.yaml"), yaml).toString()));
  }

  private static HttpResponse<String> send(Started to, String method, String path, String token)
      throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port() + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .header("Authorization", "Bearer " + token)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void commandsFindTheTokenOfEachInstanceEvenAfterItsFileWasDeleted() throws IOException {
    for (Started instance : List.of(start(folder), start(folder))) {
      assertThat(run("snapshot", instance.port()).code()).isZero();
      Files.delete(instance.file());
      assertThat(run("reload", instance.port()).code()).isZero();
      assertThat(instance.reload().reloads).hasSize(1);
    }
  }

  @Test
  void onlyTheContentOfThePrivateFileOpensTheApi() throws Exception {
    Started instance = start(folder);
    assertThat(Files.getPosixFilePermissions(instance.file()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    for (String wrong : List.of("", start(folder).token())) {
      HttpResponse<String> refusal = send(instance, "POST", "/api/reload", wrong);
      assertThat(refusal.statusCode()).isEqualTo(403);
      assertThat(refusal.body())
          .contains("MR-HTTP-READ-ONLY", instance.file().toString())
          .doesNotContain(instance.token());
    }
    assertThat(send(instance, "GET", "/api/access?challenge=", "").body())
        .contains("proof")
        .doesNotContain(instance.token());
    assertThat(instance.reload().reloads).isEmpty();
    assertThat(
            send(instance, "POST", "/api/reload", Files.readString(instance.file()).strip())
                .statusCode())
        .isEqualTo(200);
  }

  @Test
  void statusShowsTheWholeErrorOnlyWhereItMaySendTheToken() throws IOException {
    Started instance = start(folder);
    instance.pipeline().state =
        new PipelineState.Stopped(new Failure.Fatal("MR-TEST", "document bo-smith is rejected"));
    assertThat(run("status", instance.port()).out()).contains("bo-smith");
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", instance.port())) {
      assertThat(run("status", proxy.port()).out()).contains("MR-TEST").doesNotContain("bo-smith");
    }
  }

  @Test
  void aCommandSendsNoTokenThroughAnotherPort() throws IOException {
    Started instance = start(folder);
    try (TcpProxy proxy = TcpProxy.to("127.0.0.1", instance.port())) {
      assertThat(run("reload", proxy.port()).err()).startsWith("MR-HTTP-READ-ONLY");
    }
    assertThat(instance.reload().reloads).isEmpty();
  }

  @Test
  void aCommandSendsNoTokenToAServerThatOnlyNamesItsFile() throws IOException {
    byte[] answer =
        "{\"millrace\": \"1\", \"file\": \"%s\", \"proof\": \"00\"}"
            .formatted(start(folder).file())
            .getBytes(StandardCharsets.UTF_8);
    List<String> requests = new CopyOnWriteArrayList<>();
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    opened.add(() -> other.stop(0));
    other.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(
                exchange.getRequestMethod()
                    + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
          }
        });
    other.start();

    RunningInstance.of(new HttpConfig(HttpConfig.LOOPBACK, other.getAddress().getPort()))
        .ask("/api/reload", new ApiRequest.Empty(), Optional.empty());
    assertThat(requests).containsOnly("GET null", "POST null");
  }

  @Test
  void theRelayToTheLeaderNeitherTakesTheTokenNorAsksForIt() throws Exception {
    Started instance = start(folder);
    assertThat(send(instance, "POST", "/leader/api/reload", instance.token()).statusCode())
        .isEqualTo(403);
    assertThat(send(instance, "GET", "/leader/api/access", "").body()).contains("none");
  }

  @Test
  void usesTheNextFolderOrStaysReadOnly() throws Exception {
    Path unwritable = Files.createFile(folder.resolve("root")).resolve("state");
    assertThat(run("reload", start(unwritable, folder).port()).code()).isZero();

    Started nowhere = start(unwritable);
    assertThat(run("reload", nowhere.port()).err()).contains("read-only", "set HTTP_TOKEN");
    assertThat(send(nowhere, "GET", "/api/access", "").body()).isEqualTo("{\"token\":\"none\"}");
  }

  @Test
  void replacesAStaleFileAndDeletesOnlyItsOwn() {
    GeneratedToken earlier = new GeneratedToken(List.of(folder), "h:1");
    Path file = earlier.file().orElseThrow();
    try (GeneratedToken next = new GeneratedToken(List.of(folder), "h:1")) {
      assertThat(next.file()).contains(file);
      earlier.close();
      assertThat(file).hasContent(next.token().reveal());
    }
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void writesNeitherThroughALinkNorFailsOnATakenName() throws IOException {
    Path other = Files.createFile(folder.resolve("other"));
    Files.createSymbolicLink(folder.resolve("millrace-h-1.token"), other);
    Files.createDirectory(folder.resolve("millrace-h-2.token"));
    for (String address : List.of("h:1", "h:2")) {
      try (GeneratedToken token = new GeneratedToken(List.of(folder), address)) {
        assertThat(token.file().orElseThrow()).hasContent(token.token().reveal());
        assertThat(other).isEmptyFile();
      }
    }
  }
}
