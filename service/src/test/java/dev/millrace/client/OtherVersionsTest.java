package dev.millrace.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.api.ApiJson;
import dev.millrace.api.ConfigurationInfo;
import dev.millrace.cli.Ran;
import dev.millrace.http.FakeConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands and an instance of another version, whose answers lack fields or have more. */
class OtherVersionsTest {
  private final Map<String, String> answers = new ConcurrentHashMap<>();
  private final List<String> posted = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private Path file;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    answers.put("/api/instance", "{\"millrace\": \"9\", \"instance\": \"it\", \"new\": [1]}");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: %d}
            pipelines:
              - {name: p, source: {uri: "mongodb://h/shop"}, sink: {type: stdout}}
            """
                .formatted(server.getAddress().getPort()));
    answers.put(
        ConfigurationInfo.PATH,
        ApiJson.MAPPER.writeValueAsString(new FakeConfiguration(() -> file).describe(true)));
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("POST")) {
        posted.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      }
      byte[] body = answers.getOrDefault(exchange.getRequestURI().getPath(), "{}").getBytes(UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private Ran run(String line) {
    return Ran.of(List.of(line.split(" ")), file.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",'events':null,'detail':null,'missing_values':null,'copy':null,'audit':null",
        ",'copy':{'active':true},'audit':{}",
        ",'copy':{'active':true,'collections':[{}],'commit':{},'edits':{},'summary':{}}",
        ",'audit':{'collections':[{}]},'missing_values':[{}],'postponed_changes':[{}]",
        ",'column_types':[{}]",
        ",'new':{'a':[1.5,null]},'copy':{'new':1,'commit':{'new':true}}"
      })
  void statusReadsWhatItKnowsAndPassesEverythingOnAsJson(String more) {
    String pipeline = ("{'name':'p','state':'running'" + more + "}").replace('\'', '"');
    answers.put("/api/pipelines", "[" + pipeline + "]");

    Ran tables = run("status");

    assertThat(tables.code()).as(tables.err()).isZero();
    assertThat(tables.out()).containsPattern("p +running +0 +- +-").doesNotContain("null");
    assertThat(run("status --json").out())
        .isEqualToIgnoringNewLines(
            "{\"instance\":\"127.0.0.1:%d\",\"pipelines\":[%s]}"
                .formatted(server.getAddress().getPort(), pipeline));
  }

  /** An instance that seemed absent would let a command take over its pipelines. */
  @Test
  void aFieldOfAnotherTypeIsAnErrorAndNotAnAbsentInstance() {
    answers.put("/api/pipelines", "[{\"name\": \"p\", \"state\": {\"is\": \"running\"}}]");

    Ran status = run("status");

    assertThat(status.code()).isNotZero();
    assertThat(status.err()).contains("MR-REQUEST", "use the instance's version");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "[]", "null", "7", "", "<html>", "{\"millrace\": {}}"})
  void anotherProgramIsNoInstance(String answer) {
    answers.put("/api/instance", answer + " ");
    answers.put("/api/cluster", answer + " ");

    assertThat(run("reload").err()).contains("MR-NO-INSTANCE");
    assertThat(posted).isEmpty();
  }

  /** An older instance rejects a key that it does not know, even with the value false or null. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          reload                   | {}
          restart                  | {}
          pause a b                | {"collections":["a","b"]}
          resume                   | {"collections":[]}
          snapshot a               | {"collections":["a"],"keep_rows":true}
          snapshot --overwrite     | {"collections":[],"overwrite":true}
          snapshot --keep-rows     | {"collections":[],"keep_rows":true}
          collections add a        | {"add":["a"]}
          collections remove a     | {"remove":["a"]}
          deadletters replay --all | {"all":true,"limit":1000}
          deadletters replay --collection a --id 1 | {"collection":"a","id":"1","limit":1000}
          """)
  void aRequestHasOnlyTheKeysThatItUses(String line, String body) {
    run(line);

    assertThat(posted).containsExactly(body);
  }
}
