package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.HttpConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.settings.Secret;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnType;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the JSON of each route with a file in {@code answers/}, character by character. Scripts
 * and other versions of Millrace read this JSON, so only add fields. {@code -Dwrite.answers} writes
 * the files again.
 */
class ApiAnswersTest {
  private static final List<TypeNotice> TYPE_NOTICES =
      List.of(
          new TypeNotice.Changed(
              new Namespace("shop", "users"),
              "zip",
              Instant.parse("2026-01-01T00:00:00.123Z"),
              Warning.of("MR-TEST", "column {column} is now text", "zip").finding()),
          new TypeNotice.Needed(
              new Namespace("shop", "users"),
              "rank",
              ColumnType.TEXT,
              Warning.of("MR-TEST", "column {column} sorts as text", "rank").finding()));

  private static final String TOKEN = "hunter2-hunter2";
  private static final String SHOP = "api/pipelines/shop/";
  private static final Path ANSWERS =
      Repository.root().resolve("service/src/test/resources/dev/millrace/http/answers");

  private final ShownPipeline shop = new ShownPipeline("shop");
  private final FakePipeline bare = new FakePipeline("bare", "users");
  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final HttpClient client = HttpClient.newHttpClient();
  private final StringBuilder transcript = new StringBuilder();
  private volatile Optional<ClusterView> cluster = Optional.empty();
  private ControlServer server;
  @TempDir Path folder;

  private void start(Duration timeout) {
    start(
        new ControlOptions(
            Optional.of(new Secret(TOKEN)),
            new FakeReload(),
            timeout,
            Verifications.NONE,
            Optional.of(folder)));
  }

  private void start(ControlOptions options) {
    Instance instance = new Instance("me", "1.2.3", Instant.EPOCH, "host:3000", () -> cluster);
    server =
        ControlServer.start(
            listener, instance, List.of(shop, bare), Map.of("mongo", () -> true), options);
  }

  @AfterEach
  void stop() {
    server.close();
    listener.close();
    client.close();
  }

  @Test
  void pipelines() throws Exception {
    fillWithDistinctValues(shop.recorder());
    shop.views = List.of(PageFixture.viewWithoutIndex());
    shop.copy = FakePipeline.someCopied();
    shop.audit = PageFixture.auditWithADifference();
    shop.letters.add(PageFixture.letter("1", "{}"));
    shop.missingValues =
        Map.of(new Namespace("shop", "users"), Map.of(MissingField.of("age"), 1_234L));
    shop.postponedChanges = List.of(Finding.warning("MR-TEST", "a view is in the way"));
    shop.typeNotices = TYPE_NOTICES;
    bare.state = new PipelineState.Starting(2, "the target is away");
    start(Patience.LIMIT);

    get("api/pipelines", "api/pipelines?collections=none", SHOP + "collections?from=1&limit=2");
    get(SHOP + "audit", SHOP + "audit?search=ord", "api/pipelines/bare/audit", SHOP + "verify");
    send(request(SHOP + "audit?search=users"), "GET without a token");
    assertAnswers("pipelines");
  }

  /** Only a running engine records metrics, and then their values vary. */
  private static void fillWithDistinctValues(MetricsRecorder recorder) throws Exception {
    recorder.events.add(11);
    recorder.bytesIn.add(12_000_000_000L);
    recorder.bytesOut.add(13);
    recorder.batches.add(14);
    recorder.transactionSplits.add(15);
    recorder.restarts.add(16);
    recorder.retries.add(17);
    recorder.saves.add(18);
    field(recorder, "delivered").set(recorder, Hand.AT);
    field(recorder, "saved").set(recorder, Position.of("826B018200000000022B0229296E04"));
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Test
  void history() throws Exception {
    shop.recorder().interruptions.restartedOnRequest();
    shop.recorder().became(shop.state);
    shop.recorder().became(new PipelineState.Stopped(new Failure.Fatal("MR-TEST", "a reason")));
    start(Patience.LIMIT);
    get(SHOP + "history", "api/pipelines/bare/history");
    assertAnswers("history");
  }

  @Test
  void notices() throws Exception {
    shop.postponedChanges =
        Stream.of("a", "b", "c")
            .map(it -> Warning.of("MR-TEST", "table {table} waits", it).finding())
            .toList();
    shop.typeNotices = TYPE_NOTICES;
    start(Patience.LIMIT);
    get(SHOP + "notices");
    assertAnswers("notices");
  }

  @Test
  void reviewsTypesOnlyOnRequest() throws Exception {
    start(Patience.LIMIT);
    get("api/pipelines", "api/pipelines?records=read");
    assertThat(shop.typeReviews).hasValue(0);

    get("api/pipelines?types=review");
    assertThat(shop.typeReviews).hasValue(1);
  }

  @Test
  void healthAndCluster() throws Exception {
    start(Patience.LIMIT);
    get("health", "health/live", "health/ready", "health/joined", "api/instance", "api/cluster");

    shop.silence = Optional.of(Failure.fatal("MR-TEST", "no answer").failure());
    shop.copy = FakePipeline.oneSuspended();
    for (Optional<String> leader : List.of(Optional.of("other"), Optional.<String>empty())) {
      Member other = new Member("other", "other:4000", "other:3000", Role.LEADER);
      cluster = Optional.of(new ClusterView("c", 3, "me", leader, 4, 5, "votes", List.of(other)));
      get("health/ready", "health/joined", "api/cluster");
    }
    get("api/pipelines");
    assertAnswers("health");
  }

  @Test
  void deadLetters() throws Exception {
    DeadLetter row = PageFixture.letter("1", "{\"total\": -1}");
    shop.letters.add(row);
    shop.letters.add(
        new DeadLetter(row.namespace(), "2", Optional.empty(), 0, "v", "insert", "MR-X", "", null));
    shop.accepts = any -> false;
    start(Patience.LIMIT);

    String all = SHOP + "deadletters";
    get(all, all + "?limit=2", all + "?order=newest");
    for (String id : List.of("1", "2", "3")) {
      get(all + "/document?collection=orders&id=" + id);
    }
    post(all + "/replay", "{\"all\": true}");
    post(all + "/discard", "{\"id\": \"1\", \"limit\": 1}");
    post(all + "/discard", "{\"all\": true}");
    assertAnswers("deadletters");
  }

  @Test
  void changes() throws Exception {
    start(Patience.LIMIT);
    get("api/access");
    post("api/access", "");
    post("api/reload", "");
    post(SHOP + "restart", "");
    post(SHOP + "pause", "{\"collections\": [\"orders\"]}");
    post(SHOP + "snapshot", "{\"rows\": true}");
    post("api/requests/unknown/wait", "");
    for (String route : List.of("collections", "figures", "verify", "audit", "deadletters")) {
      get("api/pipelines/none/" + route);
    }
    post("api/pipelines/none/resume", "");
    send(request(SHOP + "resume").POST(BodyPublishers.noBody()), "POST without a token");
    assertAnswers("changes");
  }

  @Test
  void slowChange() throws Exception {
    bare.answer = new CompletableFuture<>();
    start(Duration.ofMillis(1));
    post("api/pipelines/bare/resume", "");
    assertAnswers("slow");
  }

  @Test
  void generatedToken() throws Exception {
    ControlOptions options = new ControlOptions(Optional.empty(), new FakeReload(), Patience.LIMIT);
    start(options.with(new GeneratedToken(List.of(folder), listener.address())));
    get("api/access", "api/access?challenge=x");
    send(request("api/access").header(ClusterRoutes.RELAYED, "true"), "GET from a follower");
    assertAnswers("access");
  }

  /** The state file has the format of the answer, so this also opens a stored file. */
  @Test
  void figures() throws Exception {
    String nulls = "null,".repeat(359);
    long until = Instant.now().getEpochSecond() / 10 * 10 - 600;
    Files.writeString(
        ChartHistory.file(folder, shop),
        """
        {"hour": {"step_seconds": 10, "until": %d, "rate": [%s2.0], "lag": [%2$s3],
                  "dead_letters": [%2$s4], "memory": [%2$s5000000000]}}
        """
            .formatted(until, nulls));
    start(Patience.LIMIT);
    get(SHOP + "figures", SHOP + "figures?span=week");
    assertAnswers("figures");
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(listener.url() + path));
  }

  private void get(String... paths) throws Exception {
    for (String path : paths) {
      send(request(path).header("Authorization", "Bearer " + TOKEN), "GET");
    }
  }

  private void post(String path, String body) throws Exception {
    send(
        request(path)
            .header("Authorization", "Bearer " + TOKEN)
            .POST(BodyPublishers.ofString(body)),
        ("POST " + body).strip());
  }

  private void send(HttpRequest.Builder request, String how) throws Exception {
    HttpResponse<String> answer =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    String path = answer.uri().toString().replace(listener.url(), "/");
    transcript.append(path + " " + how + "\n" + answer.statusCode() + " " + answer.body() + "\n");
  }

  private void assertAnswers(String name) throws IOException {
    String stable =
        transcript
            .toString()
            .replaceAll("\"since\":\"[-0-9]+T[0-9:.]+Z\"", "\"since\":\"INSTANT\"")
            .replaceAll(
                "\"(checked|found|first|last|resumed)\":\"[-0-9]+T[0-9:]+Z\"", "\"$1\":\"SECOND\"")
            .replaceAll("\"(request|file|proof)\":\"[^\"]+\"", "\"$1\":\"TEXT\"")
            .replaceAll("\"until\":\\d+", "\"until\":NUMBER")
            .replaceAll("\\[(?:null,)++([^,]+),null,[^]]*]", "[null,...,$1,null,...]");
    Path file = ANSWERS.resolve(name + ".txt");
    if (System.getProperty("write.answers") != null) {
      Files.writeString(file, stable);
    }
    assertThat(stable).isEqualTo(Files.readString(file));
  }
}
