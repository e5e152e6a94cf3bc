package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.HttpConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.table.DocumentKey;
import dev.millrace.testing.Patience;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters over HTTP, of a pipeline that has nothing behind it. */
class DeadLetterRoutesTest {
  private static final String TOKEN = "hunter2-hunter2";
  private static final Comparator<DeadLetter> ORDER =
      Comparator.comparing(DeadLetter::namespace).thenComparing(DeadLetter::id);

  private final FakePipeline pipeline = new FakePipeline("p", "orders", "users");
  private final List<DeadLetter> letters = new CopyOnWriteArrayList<>();
  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final HttpClient client = HttpClient.newHttpClient();
  private ControlServer server;
  @TempDir Path folder;

  @BeforeEach
  void start() {
    pipeline.letters = Optional.of(new Kept());
    serve(listener, Optional.of(new Secret(TOKEN)), Patience.LIMIT);
    for (String id : List.of("1", "2", "{\"$sha256\":\"00\"}")) {
      letters.add(letter("orders", id));
    }
    letters.add(letter("users", "1"));
  }

  private void serve(Listener at, Optional<Secret> token, Duration patience) {
    server =
        ControlServer.start(
            at,
            new Instance(
                "me",
                "1.2.3",
                Instant.EPOCH,
                at.address(),
                Optional::empty,
                new FakeConfiguration(() -> folder.resolve("millrace.yaml"))),
            List.of(pipeline),
            Map.of(),
            new ControlOptions(token, new FakeReload(), patience));
  }

  @AfterEach
  void stop() {
    server.close();
    listener.close();
    client.close();
  }

  private static DeadLetter letter(String collection, String id) {
    return DeadLetter.ofRow(
        new DeadLetterId(new Namespace("shop", collection), id),
        DocumentKey.of(id, null),
        "6B018B6B0000000900000000",
        "MR-TEST",
        "too narrow",
        null);
  }

  /** Letters in memory. */
  private final class Kept implements DeadLetterStore {
    @Override
    public long count(DeadLetterFilter which) {
      return letters.stream().filter(letter -> which.has(letter.address())).count();
    }

    @Override
    public List<DeadLetter> page(DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
      return letters.stream()
          .sorted(ORDER)
          .filter(letter -> which.has(letter.address()))
          .dropWhile(letter -> after.isPresent() && isUpTo(letter.address(), after.get()))
          .limit(limit)
          .toList();
    }

    private static boolean isUpTo(DeadLetterId one, DeadLetterId other) {
      int order = one.namespace().compareTo(other.namespace());
      return order < 0 || (order == 0 && one.id().compareTo(other.id()) <= 0);
    }

    @Override
    public List<DeadLetter> newest(int limit) {
      return letters.reversed().stream().limit(limit).toList();
    }

    @Override
    public Optional<DeadLetter> find(DeadLetterId address) {
      return letters.stream().filter(letter -> letter.address().equals(address)).findFirst();
    }

    @Override
    public int discard(List<DeadLetter> some) {
      int before = letters.size();
      letters.removeAll(some);
      return before - letters.size();
    }

    @Override
    public void close() {}
  }

  @Test
  void theContentOfADocumentNeedsTheToken() throws Exception {
    letters.add(withDocument());
    assertThat(get("?collection=users&id=9")).contains("too narrow").doesNotContain("XX01");
    assertThat(document(listener, "Host: localhost")).contains(" 401 ").doesNotContain("XX01");
    assertThat(document(listener, "Host: millrace.example\r\nAuthorization: Bearer " + TOKEN))
        .contains("XX01");
  }

  @Test
  void anInstanceWithoutAnyTokenShowsNoDocument() throws Exception {
    letters.add(withDocument());
    server.close();
    try (Listener open = Listener.bind(new HttpConfig("127.0.0.1", 0))) {
      serve(open, Optional.empty(), Patience.LIMIT);
      assertThat(document(open, "Host: localhost:3000"))
          .contains(" 401 ", "set HTTP_TOKEN")
          .doesNotContain("XX01");
    }
  }

  private static DeadLetter withDocument() {
    return DeadLetter.ofRow(
        new DeadLetterId(new Namespace("shop", "users"), "9"),
        DocumentKey.of("9", null),
        "6B018B6B0000000900000000",
        "MR-TEST",
        "too narrow",
        "{\"account\": \"XX01\"}");
  }

  /** The whole response. Java's HTTP client does not let its caller set {@code Host}. */
  private static String document(Listener at, String headers) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), URI.create(at.url()).getPort())) {
      String request =
          "GET /api/pipelines/p/deadletters/document?collection=users&id=9 HTTP/1.1\r\nConnection: close\r\n"
              + headers
              + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void everyPageLeadsToTheNextOne() throws Exception {
    String first = get("?limit=3");
    assertThat(first)
        .startsWith(
            "{\"count\":4,\"letters\":[{\"collection\":\"shop.orders\",\"id\":\"1\",\"at\":\"2026-11-21T")
        .contains("\"code\":\"MR-TEST\",\"reason\":\"too narrow\"}")
        .endsWith(
            "\"next\":\"[\\\"shop.orders\\\", \\\"{\\\\\\\"$sha256\\\\\\\":\\\\\\\"00\\\\\\\"}\\\"]\"}");
    String next =
        new DeadLetterId(new Namespace("shop", "orders"), "{\"$sha256\":\"00\"}").toText();
    assertThat(get("?limit=3&after=" + URLEncoder.encode(next, StandardCharsets.UTF_8)))
        .contains("\"letters\":[{\"collection\":\"shop.users\"")
        .endsWith("\"next\":null}");
    assertThat(get("?collection=users")).startsWith("{\"count\":1,");
    assertThat(get("?collection=shop.users&id=2")).startsWith("{\"count\":0,\"letters\":[]");
    assertThat(get("?order=newest&limit=1"))
        .startsWith("{\"letters\":[{")
        .contains("shop.users")
        .endsWith("\"next\":null}");
    assertThat(get("?after=%5B%22a.b%22%2C%7B%22%24oid%22%3A%22zz%22%7D%5D"))
        .contains("MR-REQUEST", "after: expected the value of next from the previous page");
  }

  @Test
  void replayReportsResolvedAndRemainingDeadLetters() throws Exception {
    letters.remove(0);
    CompletableFuture<Void> told = new CompletableFuture<>();
    pipeline.answer = told;
    CompletableFuture<HttpResponse<String>> asked =
        client.sendAsync(posted("replay", "{\"all\": true}"), HttpResponse.BodyHandlers.ofString());
    await().until(() -> !pipeline.asked.isEmpty());
    letters.removeIf(letter -> letter.id().equals("2"));
    told.complete(null);
    HttpResponse<String> answer = asked.get();
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body())
        .startsWith("{\"replayed\":3,\"ended\":1,\"remaining\":2,\"unknown\":1,\"letters\":[{")
        .contains("\"reason\":\"too narrow\"")
        .endsWith("\"next\":null}");
    assertThat(pipeline.asked)
        .containsExactly(
            new CopyRequest.Renew(new Namespace("shop", "orders"), List.of(new BsonInt32(2))),
            new CopyRequest.Renew(new Namespace("shop", "users"), List.of(new BsonInt32(1))));
  }

  @Test
  void theCommandReplaysEveryPageOnceIfTheTargetIsSlow() throws Exception {
    letters.clear();
    IntStream.range(0, 1_200).forEach(id -> letters.add(letter("orders", Integer.toString(id))));
    pipeline.answer = new CompletableFuture<>();
    server.close();
    try (Listener slow = Listener.bind(new HttpConfig("127.0.0.1", 0))) {
      serve(slow, Optional.of(new Secret(TOKEN)), Duration.ofMillis(10));
      Path file =
          Files.writeString(
              folder.resolve("millrace.yaml"),
              """
              http: {port: %d, token: %s}
              pipelines: [{name: p, source: {uri: "mongodb://127.0.0.1:1/shop"}, sink: {type: stdout}}]
              """
                  .formatted(URI.create(slow.url()).getPort(), TOKEN));
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
      Console console = new Console(Map.of(), out, out);
      CompletableFuture<Integer> exit =
          CompletableFuture.supplyAsync(
              () -> Main.execute(console, "deadletters", "replay", "--all", "-f", file.toString()));
      await().until(() -> printed.size() > 0 && !pipeline.asked.isEmpty());
      letters.removeIf(letter -> letter.id().equals("0"));
      pipeline.answer.complete(null);

      assertThat(exit.get()).isEqualTo(ExitCode.FAILED);
      assertThat(printed.toString(StandardCharsets.UTF_8))
          .startsWith("waiting for the target; 0 replayed so far")
          .contains("1,200 replayed: 1 accepted, 1,199 still rejected");
      assertThat(pipeline.asked).hasSize(2);
    }
  }

  @Test
  void replayReturnsTheErrorOfThePipeline() throws Exception {
    pipeline.answer =
        CompletableFuture.failedFuture(Failure.fatal("MR-NOT-RUNNING", "it does not run"));
    HttpResponse<String> answer = post("replay", "{\"collection\": \"orders\", \"limit\": 1}");
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(answer.body())
        .isEqualTo("{\"code\":\"MR-NOT-RUNNING\",\"message\":\"it does not run\"}");
    assertThat(letters).hasSize(4);
  }

  @Test
  void discardRemovesTheNamedDeadLetters() throws Exception {
    letters.add(letter("users", "o'brien"));
    assertThat(DocumentKey.of("o'brien", null)).contains(new BsonString("o'brien"));
    assertThat(post("discard", "{\"id\": \"o'brien\"}").body())
        .isEqualTo("{\"discarded\":1,\"next\":null}");
    assertThat(post("discard", "{\"collection\": \"orders\", \"limit\": 2}").body())
        .isEqualTo("{\"discarded\":2,\"next\":\"[\\\"shop.orders\\\", \\\"2\\\"]\"}");
    assertThat(post("discard", "{\"all\": true}").body()).startsWith("{\"discarded\":2");
    assertThat(letters).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}",
        "{\"all\": false}",
        "{\"ids\": [1]}",
        "{\"id\": 7}",
        "{\"collection\": [\"a\"]}",
        "{\"all\": true, \"limit\": 0}",
        "{\"all\": true, \"limit\": 1001}",
        "{\"all\": true, \"after\": \"x\"}",
        "{\"all\": true",
      })
  void rejectsInvalidRequestsWithoutChangingAnything(String body) throws Exception {
    for (String what : List.of("replay", "discard")) {
      HttpResponse<String> answer = post(what, body);
      assertThat(answer.statusCode()).isEqualTo(400);
      assertThat(answer.body()).startsWith("{\"code\":\"MR-REQUEST\",\"message\":\"");
    }
    assertThat(letters).hasSize(4);
    assertThat(pipeline.asked).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"?limit=x", "?limit=0", "?after=%5B%5D", "?after=7"})
  void rejectsInvalidQueries(String query) throws Exception {
    assertThat(get(query)).startsWith("{\"code\":\"MR-REQUEST\",\"message\":\"");
  }

  @Test
  void reportsATargetWithoutDeadLetters() throws Exception {
    pipeline.letters = Optional.empty();
    assertThat(get("")).startsWith("{\"code\":\"MR-LETTERS-NONE\",\"message\":\"pipeline p has no");
    assertThat(post("replay", "{\"all\": true}").statusCode()).isEqualTo(409);
  }

  private String get(String query) throws Exception {
    return client
        .send(
            HttpRequest.newBuilder(uri(query)).header("Authorization", "Bearer " + TOKEN).build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private HttpResponse<String> post(String what, String body) throws Exception {
    return client.send(posted(what, body), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest posted(String what, String body) {
    return HttpRequest.newBuilder(uri("/" + what))
        .header("Authorization", "Bearer " + TOKEN)
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  private URI uri(String rest) {
    return URI.create(listener.url() + "api/pipelines/p/deadletters" + rest);
  }
}
