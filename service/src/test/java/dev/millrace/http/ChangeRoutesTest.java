package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.HttpConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class ChangeRoutesTest {
  private static final String TOKEN = "hunter2-hunter2";

  private final FakePipeline pipeline = new FakePipeline("p", "orders", "users");
  private final FakeReload reload = new FakeReload();
  private final HttpClient client = HttpClient.newHttpClient();
  private Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private ControlServer server;

  @BeforeEach
  void start() {
    server = serve(Optional.of(new Secret(TOKEN)), Patience.LIMIT);
  }

  private ControlServer serve(Optional<Secret> token, Duration patience) {
    return ControlServer.start(
        listener,
        new Instance("me", "1.2.3", Instant.EPOCH, listener.address()),
        List.of(pipeline),
        Map.of(),
        new ControlOptions(token, reload, patience));
  }

  private void restartServer(Optional<Secret> token, Duration patience) {
    server.close();
    listener.close();
    listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
    server = serve(token, patience);
  }

  @AfterEach
  void stop() {
    server.close();
    listener.close();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "api/pipelines/p/collections",
        "api/pipelines/p/snapshot",
        "api/pipelines/p/pause",
        "api/pipelines/p/resume",
        "api/pipelines/p/reload",
        "api/pipelines/p/renew",
        "api/pipelines/p/deadletters/replay",
        "api/pipelines/p/deadletters/discard",
        "api/pipelines/none/pause",
        "api/reload",
        "metrics"
      })
  void rejectsChangesWithoutTheToken(String path) throws Exception {
    assertThat(post(path, "{}", "").statusCode()).isEqualTo(401);
    HttpResponse<String> wrong = post(path, "{}", "Bearer hunter2-hunter3");
    assertThat(wrong.statusCode()).isEqualTo(401);
    assertThat(wrong.body()).startsWith("{\"code\":\"MR-HTTP-TOKEN\"").doesNotContain(TOKEN);
    assertThat(post(path, "{}", TOKEN).statusCode()).isEqualTo(401);

    restartServer(Optional.empty(), Patience.LIMIT);
    HttpResponse<String> never = post(path, "{}", "Bearer " + TOKEN);
    assertThat(never.statusCode()).isEqualTo(403);
    assertThat(never.body())
        .isEqualTo(
            "{\"code\":\"MR-HTTP-READ-ONLY\",\"message\":\"the HTTP API is read-only, because no token is configured: set HTTP_TOKEN and restart Millrace\"}");
    assertThat(pipeline.asked).isEmpty();
    assertThat(reload.reloads).isEmpty();
  }

  @Test
  void aSnapshotDeletesKeptRowsOnlyWithOverwrite() throws Exception {
    told("snapshot", "{}");
    told("snapshot", "{\"keep_rows\": false}");
    told("snapshot", "{\"overwrite\": true}");
    assertThat(ask("snapshot", "{\"overwrite\": true, \"keep_rows\": true}").statusCode())
        .isEqualTo(400);

    assertThat(pipeline.asked)
        .containsExactly(
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of(), false));
  }

  @Test
  void everyRequestReachesThePipeline() throws Exception {
    told("collections", "{\"add\": [\"a\", \"b_*\"]}");
    told("collections", "{\"remove\": [\"a.b\"]}");
    told("snapshot", "{\"collections\": []}");
    told("snapshot", "{\"collections\": [\"users\"]}");
    told("pause", "{\"collections\": [\"users\"]}");
    told("resume", "");
    told(
        "renew",
        """
        {"collection": "shop.a.b", "ids": ["{\\"_id\\": {\\"$numberLong\\": \\"7\\"}}", "{\\"_id\\": \\"x\\"}"]}
        """);

    assertThat(pipeline.asked)
        .containsExactly(
            new CopyRequest.Add(List.of("a", "b_*")),
            new CopyRequest.Remove(List.of("a.b")),
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of("users"), true),
            new CopyRequest.Pause(List.of("users")),
            new CopyRequest.Resume(List.of()),
            new CopyRequest.Renew(
                new Namespace("shop", "a.b"), List.of(new BsonInt64(7), new BsonString("x"))));
  }

  private String told(String what, String body) throws Exception {
    HttpResponse<String> done = ask(what, body);
    assertThat(done.statusCode()).as(done.body()).isEqualTo(200);
    return done.body();
  }

  @Test
  void eachAnswerNamesItsEffect() throws Exception {
    assertThat(told("pause", ""))
        .contains("none is running", "Changes are still written", "`millrace stop`");
    assertThat(told("collections", "{\"add\": [\"shop.a\"]}"))
        .contains("added shop.a:", "Edit the file too");

    pipeline.copy = FakePipeline.someCopied();
    assertThat(told("pause", "")).doesNotContain("none is running");
    assertThat(told("snapshot", "{\"collections\": [\"orders\"]}"))
        .contains("new snapshot of orders", "`millrace resume`");
    assertThat(told("snapshot", "{\"collections\": [\"users\"]}"))
        .doesNotContain("`millrace resume`");
  }

  @Test
  void aPauseOfThePipelinesNameAdvisesTheStop() throws Exception {
    pipeline.answer =
        CompletableFuture.failedFuture(Failure.fatal("MR-COLLECTION-UNKNOWN", "unknown"));

    assertThat(ask("pause", "{\"collections\": [\"%s\"]}".formatted(pipeline.name())).body())
        .contains("is a pipeline", "`millrace stop`");
    assertThat(ask("pause", "{\"collections\": [\"other\"]}").body())
        .doesNotContain("`millrace stop`");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "collections | {}",
        "collections | {\"add\":[\"a\"],\"remove\":[\"b\"]}",
        "collections | {\"add\":[]}",
        "collections | {\"add\":\"a\"}",
        "collections | {\"add\":[7]}",
        "collections | {\"add\":[\"$a\"]}",
        "collections | {\"add\":[\" \"]}",
        "collections | {\"remove\":[\"a*\"]}",
        "snapshot | {\"collection\":[\"a\"]}",
        "pause | []",
        "resume | {\"collections\":",
        "renew | {\"collection\":\"shop.a\"}",
        "renew | {\"collection\":\"shop.a\",\"ids\":[]}",
        "renew | {\"collection\":\"shop.a\",\"ids\":[7]}",
        "renew | {\"collection\":\"shop.a\",\"ids\":[\"7\"]}",
        "renew | {\"collection\":\"shop.a\",\"ids\":[\"{}\"]}",
        "renew | {\"collection\":\"shop.a\",\"ids\":[\"{\\\"_id\\\": 1, \\\"a\\\": 1}\"]}",
        "renew | {\"collection\":\"a\",\"ids\":[\"{\\\"_id\\\": 1}\"]}",
        "renew | {\"ids\":[\"{\\\"_id\\\": 1}\"]}",
      })
  void rejectsInvalidBodiesWithoutCallingThePipeline(String what, String body) throws Exception {
    HttpResponse<String> answer = ask(what, body);

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).startsWith("{\"code\":\"MR-REQUEST\",\"message\":\"");
    assertThat(pipeline.asked).isEmpty();
  }

  @Test
  void unknownPipelineIsNotFound() throws Exception {
    assertThat(post("api/pipelines/q/pause", "{}", "Bearer " + TOKEN).statusCode()).isEqualTo(404);
  }

  @Test
  void returnsTheErrorCodeOfThePipeline() throws Exception {
    pipeline.answer =
        CompletableFuture.failedFuture(Failure.fatal("MR-NOT-RUNNING", "it does not run"));
    assertThat(ask("pause", "{}").statusCode()).isEqualTo(409);
    assertThat(ask("pause", "{}").body())
        .isEqualTo("{\"code\":\"MR-NOT-RUNNING\",\"message\":\"it does not run\"}");

    pipeline.answer =
        CompletableFuture.failedFuture(Failure.transientFailure("MR-TEST", "it passes", null));
    assertThat(ask("pause", "{}").statusCode()).isEqualTo(503);
  }

  @Test
  void returnsAcceptedIfARequestTakesLong() throws Exception {
    restartServer(Optional.of(new Secret(TOKEN)), Duration.ofMillis(50));
    CompletableFuture<Void> later = new CompletableFuture<>();
    pipeline.answer = later;

    HttpResponse<String> answer = ask("snapshot", "{}");

    assertThat(answer.statusCode()).isEqualTo(202);
    assertThat(answer.body()).startsWith("{\"message\":\"accepted");
    assertThat(later).isNotDone();
  }

  @Test
  void returnsTheResultOfASlowRequestWithoutRepeatingIt() throws Exception {
    restartServer(Optional.of(new Secret(TOKEN)), Duration.ofMillis(1));
    pipeline.answer = new CompletableFuture<>();
    String wait = waitPath(ask("snapshot", "{}"));
    assertThat(waitPath(post(wait, "", "Bearer " + TOKEN))).isEqualTo(wait);

    pipeline.answer.completeExceptionally(Failure.fatal("MR-NOT-RUNNING", "it does not run"));

    assertThat(post(wait, "", "").statusCode()).isEqualTo(401);
    HttpResponse<String> result = post(wait, "", "Bearer " + TOKEN);
    assertThat(result.statusCode()).isEqualTo(409);
    assertThat(result.body()).contains("MR-NOT-RUNNING");
    assertThat(pipeline.asked).hasSize(1);
  }

  @Test
  void forgetsTheSlowRequestThatWasUnusedForLongest() throws Exception {
    restartServer(Optional.of(new Secret(TOKEN)), Duration.ofMillis(1));
    pipeline.answer = new CompletableFuture<>();
    String awaited = waitPath(ask("snapshot", "{}"));
    String abandoned = waitPath(ask("snapshot", "{}"));
    post(awaited, "", "Bearer " + TOKEN);
    for (int i = 1; i < SlowRequests.MAX_KEPT; i++) {
      ask("snapshot", "{}");
    }
    pipeline.answer.complete(null);

    assertThat(post(awaited, "", "Bearer " + TOKEN).statusCode()).isEqualTo(200);
    assertThat(post(abandoned, "", "Bearer " + TOKEN).statusCode()).isEqualTo(404);
  }

  private static String waitPath(HttpResponse<String> accepted) {
    assertThat(accepted.statusCode()).isEqualTo(202);
    return "api/requests/%s/wait"
        .formatted(JsonMapper.shared().readTree(accepted.body()).path("request").asString());
  }

  @Test
  void reloadsOneOrAllPipelines() throws Exception {
    assertThat(ask("reload", "").body())
        .isEqualTo("{\"message\":\"the configuration holds: Optional[p]\"}");
    post("api/reload", "", "Bearer " + TOKEN);

    assertThat(reload.reloads).containsExactly(Optional.of("p"), Optional.empty());
  }

  @Test
  void restartsTheNamedPipeline() throws Exception {
    assertThat(post("api/pipelines/p/restart", "", "").statusCode()).isEqualTo(401);
    assertThat(ask("restart", "").body()).isEqualTo("{\"message\":\"restarted p\"}");

    assertThat(reload.restarts).containsExactly("p");
  }

  @Test
  void showsTheProgressOfSnapshots() throws Exception {
    pipeline.copy = FakePipeline.someCopied();

    assertThat(get("api/pipelines"))
        .contains("\"copy\":{\"active\":true,\"listed\":true,\"collections\":[")
        .contains(
            "{\"name\":\"shop.orders\",\"status\":\"pending\",\"reason\":\"\",\"copied\":1200000,"
                + "\"estimated\":3000000,\"ranges\":8,\"ranges_complete\":3,\"reading\":0,"
                + "\"paused\":false,\"suspended\":false,"
                + "\"complete_up_to\":null,\"age_seconds\":null}")
        .contains(
            "\"status\":\"not_copyable\",\"reason\":\"a view\",\"copied\":0,\"estimated\":null")
        .contains(
            "\"commit\":{\"time\":\"2026-01-01T00:00:00Z\",\"cluster_time\":\"1767225600.7\","
                + "\"consistent\":false,\"reason\":\"orders is copied again\",\"excluded\":[\"old\"]}")
        .contains("\"waiting_for\":\"shop.orders\"")
        .contains(
            "\"edits\":{\"added\":[\"extra\"],\"removed\":[\"users\"],\"paused\":[\"orders\"]}")
        .contains("\"history_left_seconds\":null");
  }

  @Test
  void exportsSnapshotMetricsOnlyForCurrentCollections() throws Exception {
    assertThat(get("metrics"))
        .contains("millrace_copy_pending{pipeline=\"p\"} 0.0")
        .contains("millrace_commit_time_seconds{pipeline=\"p\"} NaN")
        .contains("millrace_history_left_seconds{pipeline=\"p\"} NaN")
        .doesNotContain("millrace_copy_rows{");

    pipeline.copy = FakePipeline.someCopied();
    assertThat(get("metrics"))
        .contains("millrace_copy_rows{collection=\"shop.orders\",pipeline=\"p\"} 1200000.0")
        .contains(
            "millrace_copy_estimated_rows{collection=\"shop.orders\",pipeline=\"p\"} 3000000.0")
        .contains("millrace_copy_estimated_rows{collection=\"shop.totals\",pipeline=\"p\"} NaN")
        .contains("millrace_copy_pending{pipeline=\"p\"} 2.0")
        .contains("millrace_commit_time_seconds{pipeline=\"p\"} 1.7672256E9")
        .contains("millrace_consistent{pipeline=\"p\"} 0.0");

    pipeline.copy = dev.millrace.engine.CopyView.NONE;
    assertThat(get("metrics")).doesNotContain("millrace_copy_rows{");
  }

  private HttpResponse<String> ask(String what, String body) throws Exception {
    return post("api/pipelines/p/" + what, body, "Bearer " + TOKEN);
  }

  /** Sends no more than the server reads, so that it cannot reset the connection. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesALargeBodyInWordsWithOrWithoutItsLength(boolean chunked) throws Exception {
    int bytes = BodyLimit.MAX_BYTES + 1;
    String rest =
        chunked
            ? "Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                .formatted(bytes, " ".repeat(bytes))
            : "Content-Length: " + bytes + "\r\nExpect: 100-continue\r\n\r\n";
    String head =
        "POST /api/pipelines/p/pause HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
            + TOKEN
            + "\r\n";
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), URI.create(listener.url()).getPort())) {
      socket.getOutputStream().write((head + rest).getBytes(StandardCharsets.UTF_8));
      Scanner answer =
          new Scanner(socket.getInputStream(), StandardCharsets.UTF_8).useDelimiter("}");

      assertThat(answer.next()).contains("HTTP/1.1 413", "MR-REQUEST", "larger than 1 MiB");
    }
  }

  @Test
  void refusesDeepAndLongValuesInAShortMessage() throws Exception {
    String ids = "{\"collection\": \"d.orders\", \"ids\": [\"{_id: %s1%s}\"]}";
    for (String body :
        List.of(
            "[".repeat(100_000),
            ids.formatted("{a:".repeat(300), "}".repeat(300)),
            ids.formatted("{a:".repeat(100_000), "}".repeat(100_000)))) {
      HttpResponse<String> answer = post("api/pipelines/p/renew", body, "Bearer " + TOKEN);

      assertThat(answer.statusCode()).isEqualTo(400);
      assertThat(answer.body()).contains("MR-REQUEST").hasSizeLessThan(600);
    }
  }

  private HttpResponse<String> post(String path, String body, String authorization)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(listener.url() + path))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private String get(String path) throws IOException, InterruptedException {
    return client
        .send(
            HttpRequest.newBuilder(URI.create(listener.url() + path))
                .header("Authorization", "Bearer " + TOKEN)
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }
}
