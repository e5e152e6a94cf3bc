package dev.millrace.cli.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Main;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.HttpConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.ha.ClusterView;
import dev.millrace.http.ControlOptions;
import dev.millrace.http.ControlServer;
import dev.millrace.http.FakeConfiguration;
import dev.millrace.http.FakePipeline;
import dev.millrace.http.FakeReload;
import dev.millrace.http.Instance;
import dev.millrace.http.Listener;
import dev.millrace.model.Failure;
import dev.millrace.settings.Secret;
import dev.millrace.testing.Patience;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands that ask a running instance, which here has nothing behind it. */
class RequestCommandTest {
  private static final String TOKEN = "hunter2-hunter2";

  private final FakePipeline pipeline = new FakePipeline("p", "orders", "users");
  private final FakeReload reload = new FakeReload();
  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private ControlServer server;
  private volatile Path file;
  @TempDir Path folder;

  @BeforeEach
  void start() throws IOException {
    server =
        ControlServer.start(
            listener,
            new Instance(
                "me",
                "1.2.3",
                Instant.EPOCH,
                listener.address(),
                Optional::empty,
                new FakeConfiguration(() -> file)),
            List.of(pipeline),
            Map.of(),
            new ControlOptions(Optional.of(new Secret(TOKEN)), reload, Patience.LIMIT));
    file = configuration("orders, users", "token: " + TOKEN);
  }

  private Path configuration(String collections, String more) throws IOException {
    return configuration(listener, collections, more);
  }

  private Path configuration(Listener at, String collections, String more) throws IOException {
    return Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: %s, %s}
        pipelines:
          - {name: p, source: {uri: "mongodb://h/shop", collections: [%s]}, sink: {type: stdout}}
        """
            .formatted(at.address().split(":")[1], more, collections));
  }

  @AfterEach
  void stop() {
    server.close();
    listener.close();
  }

  @Test
  void snapshotDeletesKeptRowsOnlyWithOverwrite() {
    done("snapshot");
    done("snapshot", "--keep-rows");
    done("snapshot", "--overwrite");
    assertThat(execute(Map.of(), "snapshot", "--overwrite", "--keep-rows", "-f", file.toString()))
        .isEqualTo(ExitCode.USAGE);

    assertThat(pipeline.asked)
        .containsExactly(
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of(), false));
  }

  @Test
  void everyCommandSendsItsRequestToThePipeline() {
    done("collections", "add", "a", "b_*");
    done("collections", "remove", "a", "--pipeline", "p");
    done("snapshot");
    done("snapshot", "orders");
    done("pause", "orders", "users");
    done("resume");

    assertThat(pipeline.asked)
        .containsExactly(
            new CopyRequest.Add(List.of("a", "b_*")),
            new CopyRequest.Remove(List.of("a")),
            new CopyRequest.Again(List.of(), true),
            new CopyRequest.Again(List.of("orders"), true),
            new CopyRequest.Pause(List.of("orders", "users")),
            new CopyRequest.Resume(List.of()));
    assertThat(text(out).lines())
        .hasSize(6)
        .first()
        .asString()
        .startsWith("added a, b_*:")
        .contains("`millrace status -f " + file + "` shows the progress");
  }

  @Test
  void statusAndReadinessShowASilentTargetUntilItAnswers() throws Exception {
    HttpRequest ready =
        HttpRequest.newBuilder(URI.create(listener.url()).resolve("/health/ready")).build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      pipeline.silence = Optional.of(new Failure.Transient("MR-SINK-SILENT", "no answer for 21 s"));
      done("status");
      assertThat(text(out)).contains("MR-SINK-SILENT: no answer for 21 s", "p: what to do: ");
      HttpResponse<String> silent = client.send(ready, HttpResponse.BodyHandlers.ofString());
      assertThat(silent.statusCode()).isEqualTo(503);
      assertThat(silent.body()).contains("\"target_silent\":[\"p\"]");

      pipeline.silence = Optional.empty();
      assertThat(client.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void statusAsJsonHasThePipelinesOfTheInstance() {
    done("status", "--json", "-p", "p");

    JsonNode status = JsonMapper.shared().readTree(text(out));
    assertThat(status.path("instance").asString()).isEqualTo(listener.address());
    assertThat(status.at("/pipelines/0/state").asString()).isEqualTo("running");
  }

  @Test
  void statusOfAPipelineThatTheInstanceLacksIsTheStoredOne() throws IOException {
    Files.writeString(
        file,
        Files.readString(file)
            + "  - {name: q, source: {uri: 'mongodb://h/shop'}, sink: {type: sqlite, file: '%s'}}"
                .formatted(folder.resolve("q.db")));

    assertThat(execute(Map.of(), "status", file.toString(), "--json", "-p", "q"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(text(out))
        .isEqualToIgnoringWhitespace(
            """
            {"instance": null, "pipelines": [{"name": "q", "state": "never_started",
              "running_at": null, "saved_position": null, "saved_position_time": null}]}
            """);
  }

  private void done(String... args) {
    String[] line = java.util.Arrays.copyOf(args, args.length + 2);
    line[args.length] = "-f";
    line[args.length + 1] = file.toString();
    assertThat(execute(Map.of(), line)).as(text(err)).isZero();
  }

  @Test
  void reloadAppliesToAllPipelinesAndAcceptsTheFileWithoutAnOption() {
    assertThat(execute(Map.of(), "reload", file.toString())).isZero();
    assertThat(execute(Map.of(), "reload", "-f", file.toString(), "-p", "p")).isZero();

    assertThat(text(out))
        .isEqualTo(
            "the configuration holds: Optional.empty\nthe configuration holds: Optional[p]\n");
  }

  @Test
  void reloadReachesTheFollowersOfAClusterToo() throws IOException {
    stop();
    Listener second = Listener.bind(new HttpConfig("127.0.0.1", 0));
    Listener first = Listener.bind(new HttpConfig("127.0.0.1", 0));
    FakeReload followers = new FakeReload();
    List<ClusterView.Member> members =
        List.of(
            new ClusterView.Member("a", "a:1", first.address(), ClusterView.Role.LEADER),
            new ClusterView.Member("b", "b:1", second.address(), ClusterView.Role.FOLLOWER));
    ControlServer leader = serve(first, "a", members, reload);
    ControlServer follower = serve(second, "b", members, followers);
    try {
      // The file is that of the follower's machine.
      file = configuration(second, "orders", "token: " + TOKEN);

      done("reload");
      done("restart");

      assertThat(reload.reloads).containsExactly(Optional.empty());
      assertThat(followers.reloads).containsExactly(Optional.empty());
      assertThat(reload.restarts).containsExactly("p");
      assertThat(followers.restarts).isEmpty();
      assertThat(text(out)).contains("follower " + second.address() + ": the configuration holds");
    } finally {
      leader.close();
      follower.close();
      first.close();
      second.close();
    }
  }

  @Test
  void anotherProcessAtTheLeadersAddressGetsNoRequest() throws IOException {
    try (Listener own = Listener.bind(new HttpConfig("127.0.0.1", 0))) {
      List<ClusterView.Member> members =
          List.of(
              new ClusterView.Member("a", "a:1", listener.address(), ClusterView.Role.LEADER),
              new ClusterView.Member("b", "b:1", own.address(), ClusterView.Role.FOLLOWER));
      ControlServer follower = serve(own, "b", members, new FakeReload());
      try (follower) {
        file = configuration(own, "orders", "token: " + TOKEN);

        assertThat(execute(Map.of(), "snapshot", "-f", file.toString()))
            .isEqualTo(ExitCode.UNREACHABLE);
        assertThat(pipeline.asked).isEmpty();
      }
    }
  }

  private ControlServer serve(
      Listener at, String id, List<ClusterView.Member> members, FakeReload reloads) {
    ClusterView view = new ClusterView("c", 3, id, Optional.of("a"), 1, 1, "", members);
    return ControlServer.start(
        at,
        new Instance(
            id,
            "1.2.3",
            Instant.EPOCH,
            at.address(),
            () -> Optional.of(view),
            new FakeConfiguration(() -> file)),
        List.of(pipeline),
        Map.of(),
        new ControlOptions(Optional.of(new Secret(TOKEN)), reloads, Patience.LIMIT));
  }

  @Test
  void restartAcceptsTheFileWithoutAnOption() {
    assertThat(execute(Map.of(), "restart", file.toString())).as(text(err)).isZero();
    assertThat(execute(Map.of(), "restart", file.toString(), "p")).as(text(err)).isZero();

    assertThat(reload.restarts).containsExactly("p", "p");
  }

  @Test
  void verifyAcceptsTheFileWithoutAnOption() {
    assertThat(execute(Map.of(), "verify", file.toString())).isEqualTo(ExitCode.USAGE);

    assertThat(text(err)).contains("pipeline p cannot be verified");
  }

  @Test
  void restartNamesItsPipelineInEitherWay() {
    done("restart");
    done("restart", "p");
    done("restart", "-p", "p");

    assertThat(reload.restarts).containsExactly("p", "p", "p");
    assertThat(text(out)).isEqualTo("restarted p\n".repeat(3));
    assertThat(execute(Map.of(), "restart", "q", "-f", file.toString())).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("the configuration has no pipeline q; use one of p");
  }

  @Test
  void tokenCanComeFromTheEnvironmentWithAFile() throws IOException {
    file = configuration("orders", "host: 127.0.0.1");

    assertThat(execute(Map.of("HTTP_TOKEN", TOKEN), "pause", "-f", file.toString())).isZero();
    assertThat(execute(Map.of("HTTP_TOKEN", "other"), "pause", "-f", file.toString()))
        .isEqualTo(ExitCode.USAGE);
    assertThat(execute(Map.of(), "pause", "-f", file.toString())).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).startsWith("MR-HTTP-TOKEN: ").hasLineCount(2).doesNotContain(TOKEN);
    assertThat(pipeline.asked).hasSize(1);
  }

  @Test
  void refusalPrintsCodeAndMessage() {
    pipeline.answer =
        CompletableFuture.failedFuture(
            Failure.fatal("MR-COPY-OFF", "this pipeline copies nothing"));

    assertThat(execute(Map.of(), "snapshot", "-f", file.toString())).isEqualTo(ExitCode.FAILED);
    assertThat(text(err)).isEqualTo("MR-COPY-OFF: this pipeline copies nothing\n");
  }

  @Test
  void instanceRefusesAnInvalidCollectionName() {
    assertThat(execute(Map.of(), "collections", "add", "$x", "-f", file.toString()))
        .isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).startsWith("MR-REQUEST: add: found \"$x\"").hasLineCount(1);
  }

  @Test
  void withAnyFreePortTheErrorNamesThePort() throws IOException {
    Path free = folder.resolve("free-port.yaml");
    Files.writeString(free, Files.readString(file).replaceAll("port: [0-9]+", "port: 0"));

    assertThat(execute(Map.of(), "resume", "-f", free.toString())).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(text(err)).startsWith("MR-NO-INSTANCE: with http.port: 0, ").hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"collections add x", "snapshot", "pause x", "resume", "reload", "restart"})
  void withoutARunningInstanceTheErrorIsOneLine(String line) throws IOException {
    stop();

    assertThat(execute(Map.of(), (line + " -f " + file).split(" ")))
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(text(err))
        .startsWith("MR-NO-INSTANCE: no running instance answers at " + listener.address())
        .hasLineCount(1);
  }

  @Test
  void statusShowsSnapshotsAndDifferencesFromTheFile() throws IOException {
    pipeline.copy = FakePipeline.someCopied();

    assertThat(execute(Map.of(), "status", file.toString())).isZero();

    assertThat(text(out))
        .contains("pipeline p\nCOLLECTION ")
        .containsPattern(
            "shop.orders +pending +1,200,000 of about 3,000,000 \\(40 %\\) +3 of 8 ranges")
        .containsPattern("shop.secrets +unreadable +0 +0 of 1 range +may not be read")
        .containsPattern("shop.users +done +40")
        .containsPattern("shop.totals +not copyable +- +a view")
        .contains("commit point 2026-01-01T00:00:00Z, no longer consistent: orders is copied again")
        .contains("the next commit point waits for shop.orders")
        .contains("commit points do not include old")
        .contains(
            "added while running: extra (not in the file; `millrace collections remove NAME -f "
                + file
                + "` undoes that)")
        .contains(
            "removed while running: users (still in the file; `millrace collections add NAME -f "
                + file
                + "` undoes that)")
        .contains("paused: orders (`millrace resume -f " + file + "` continues)")
        .doesNotContain("the file has changed");
  }

  @Test
  void statusReportsAChangedFile() throws IOException {
    pipeline.copy = FakePipeline.someCopied();
    file = configuration("orders, \"e*\"", "host: 127.0.0.1");

    execute(Map.of(), "status", file.toString());

    assertThat(text(out))
        .doesNotContain("added while running")
        .doesNotContain("removed while running")
        .contains("the file has changed to shop: orders, e*; `millrace reload -f " + file + "`");
  }

  private int execute(Map<String, String> environment, String... args) {
    return Main.execute(
        new Console(
            environment,
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8)),
        args);
  }

  private static String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
  }

  @Test
  void statusFailsIfTheInstanceLacksAPipelineOfTheFile() throws IOException {
    Files.writeString(
        file,
        Files.readString(file)
            + "  - {name: q, source: {uri: 'mongodb://h/b'}, sink: {type: sqlite, file: '%s'}}\n"
                .formatted(folder.resolve("q.db")));

    Ran all = Ran.of(List.of("status"), file.toString());

    assertThat(all.code()).isEqualTo(ExitCode.FAILED);
    assertThat(all.err()).contains("does not run pipeline q");
    done("status", "--pipeline", "p");
  }
}
