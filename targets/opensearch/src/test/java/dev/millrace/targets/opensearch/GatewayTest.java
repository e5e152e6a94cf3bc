package dev.millrace.targets.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.lab.SearchServer;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.table.RowKey;
import dev.millrace.targets.Trial;
import dev.millrace.targets.opensearch.client.Cluster;
import dev.millrace.targets.opensearch.client.Login;
import dev.millrace.testing.Authority;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.tls.Identity;
import dev.millrace.tls.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the lab's servers lack, in a gateway before one: TLS, API keys, signatures and a limit on
 * size.
 */
@NeedsServers
@SystemTest
class GatewayTest extends SearchFixture {
  private static final int MAX_REQUEST_BYTES = 100_000;

  private final Authority authority = new Authority("search");
  private HttpsServer gateway;
  private volatile BiPredicate<HttpExchange, byte[]> isAllowed = (request, body) -> true;
  private volatile UnaryOperator<String> rewriteAddress = UnaryOperator.identity();
  private volatile BiFunction<String, byte[], byte[]> rewriteBody = (address, body) -> body;
  @TempDir Path folder;

  GatewayTest() {
    super(SearchServer.Product.OPENSEARCH);
  }

  @BeforeEach
  void startGateway() throws IOException {
    Path pem =
        Authority.write(
            folder.resolve("server.pem"), authority.issue("CN=gateway", "127.0.0.1").both());
    gateway = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    gateway.setHttpsConfigurator(new HttpsConfigurator(TlsContexts.server(new Identity(pem, pem))));
    gateway.createContext("/search/", this::forward);
    gateway.start();
  }

  @AfterEach
  void stopGateway() {
    gateway.stop(0);
    Stream.of("aws.accessKeyId", "aws.secretAccessKey", "aws.sessionToken")
        .forEach(System::clearProperty);
  }

  private void forward(HttpExchange request) throws IOException {
    try (request;
        HttpClient http = HttpClient.newHttpClient()) {
      byte[] body = request.getRequestBody().readAllBytes();
      if (body.length > MAX_REQUEST_BYTES || !isAllowed.test(request, body)) {
        request.sendResponseHeaders(body.length > MAX_REQUEST_BYTES ? 413 : 401, -1);
        return;
      }
      String address = request.getRequestURI().toString().substring("/search".length());
      body = rewriteBody.apply(address, body);
      HttpResponse<byte[]> answer =
          http.sendAsync(
                  HttpRequest.newBuilder(URI.create(live.url + rewriteAddress.apply(address)))
                      .header("Content-Type", "application/json")
                      .method(
                          request.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body))
                      .build(),
                  HttpResponse.BodyHandlers.ofByteArray())
              .join();
      request.sendResponseHeaders(answer.statusCode(), answer.body().length);
      request.getResponseBody().write(answer.body());
    }
  }

  /** The first node is down. Returns the result of {@code check}. */
  private Finding connect(Login login, Authority trusted) {
    return connect(login, trusted, Optional.empty());
  }

  private Finding connect(Login login, Authority trusted, Optional<String> serverName) {
    List<URI> nodes =
        Stream.of(Ports.free(), gateway.getAddress().getPort())
            .map(it -> URI.create("https://127.0.0.1:" + it + "/search"))
            .toList();
    Path file = Authority.write(folder.resolve(Lab.freshName("ca")), trusted.certificate());
    target =
        new SearchTarget(
            new Cluster(nodes, login, Optional.of(file), serverName),
            target.names(),
            target.ids(),
            target.tables());
    return target.check(new Trial("test", Optional.empty(), List.of())).getFirst();
  }

  @Test
  void keepsTheDocumentsThatALaggingReplicaShowsAsOutdated() {
    // To a replica without the snapshot's writes, every document is older than the snapshot.
    rewriteBody =
        (address, body) ->
            address.contains("scroll=") && !address.contains("preference=_primary")
                ? "{\"sort\": \"_doc\"}".getBytes(StandardCharsets.UTF_8)
                : body;

    assertSnapshotDeletesOnlyWhatItLacks();
  }

  @Test
  void keepsTheDocumentsThatAnySearchWronglyShowsAsOutdated() {
    rewriteBody =
        (address, body) ->
            address.contains("scroll=")
                ? new String(body, UTF_8).replace("\"gte\"", "\"lt\"").getBytes(UTF_8)
                : body;
    connect(new Login.None(), authority);
    insert("{_id: 'kept'}");

    snapshot("{_id: 'kept'}");

    assertThat(live.ids("orders")).containsExactly("kept");
  }

  @Test
  void searchesAServerThatCannotBeAskedForItsPrimaries() {
    rewriteAddress = address -> address.replace("preference=_primary", "preference=_unknown");

    assertSnapshotDeletesOnlyWhatItLacks();
  }

  @ParameterizedTest
  @CsvSource({"index.knn.derived_source, knn_vector", "index.knn, double"})
  void storesEmbeddingsOnAServerThatLacksASetting(String unknown, String type) {
    rewriteBody =
        (address, body) ->
            new String(body, UTF_8).replace(unknown, "index.unknown").getBytes(UTF_8);
    connect(new Login.None(), authority);
    setNative(true);
    String document = "{_id: 1, embedding: %s}".formatted(Collections.nCopies(64, 0.5));

    insert(document);
    rebuild(false, document);

    assertThat(live.fields("orders").at("/embedding/type").asString()).isEqualTo(type);
    assertThat(differing(document)).isEmpty();
  }

  private void assertSnapshotDeletesOnlyWhatItLacks() {
    connect(new Login.None(), authority);
    insert("{_id: 'kept'}", "{_id: 'deleted'}");

    snapshot("{_id: 'kept'}");

    assertThat(live.ids("orders")).containsExactly("kept");
  }

  @Test
  void trustsOnlyTheGivenAuthority() {
    assertThat(connect(new Login.None(), new Authority("other")).message()).contains("sink.tls.ca");
    assertThat(connect(new Login.None(), authority).level()).isEqualTo(Finding.Level.OK);
  }

  @Test
  void checksTheCertificateAgainstTheGivenName() {
    Authority.write(
        folder.resolve("server.pem"), authority.issue("CN=node", "node-0.example.com").both());
    Login none = new Login.None();
    Optional<String> name = Optional.of("node-0.example.com");

    assertThat(connect(none, authority).message()).contains("sink.tls.server_name");
    assertThat(connect(none, authority, Optional.of("other.example.com")).message())
        .contains("another host name");
    assertThat(connect(none, new Authority("other"), name).message()).contains("sink.tls.ca");
    assertThat(connect(none, authority, name).level()).isEqualTo(Finding.Level.OK);
  }

  @Test
  void refillsAnIndexOnAServerThatRefusesExcludes() {
    // The server then answers that it does not know the parameter [excludes].
    rewriteBody =
        (address, body) ->
            new String(body, UTF_8).contains("\"excludes\"")
                ? "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"keyword\", \"excludes\": 1}}}}"
                    .getBytes(UTF_8)
                : body;
    connect(new Login.None(), authority);
    Namespace out = new Namespace("shop", "tmp.agg_out.1");

    deliver(source.insert(out, BsonDocument.parse("{_id: 1}")), source.rename(out, ORDERS));

    assertThat(live.ids("orders")).containsExactly("1");
  }

  @Test
  void namesTheRootCauseOfAFailedSearch() {
    insert("{_id: 1}");
    live.call("PUT ~orders/_settings", "{max_result_window: 5}");

    assertThatThrownBy(this::snapshot).hasMessageContaining("[index.max_result_window]");
  }

  @Test
  void sendsAnApiKeyInEitherFormAndNeverPrintsIt() {
    isAllowed =
        (request, body) ->
            "ApiKey aWQ6a2V5".equals(request.getRequestHeaders().getFirst("Authorization"));

    assertThat(connect(new Login.ApiKey(new Secret("hunter2")), authority).toString())
        .contains("MR-SEARCH-LOGIN")
        .doesNotContain("hunter2");
    assertThat(
            Stream.of("id:key", "aWQ6a2V5")
                .map(it -> connect(new Login.ApiKey(new Secret(it)), authority).level()))
        .containsOnly(Finding.Level.OK);
  }

  @Test
  void signsEachRequestWithThePresentKeys() {
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.accessKeyId", "made-up");
    System.setProperty("aws.sessionToken", "made-up");
    for (String secret : List.of("first", "rotated")) {
      System.setProperty("aws.secretAccessKey", secret);
      isAllowed = (request, body) -> hasSignature(request, body, secret);
      connect(new Login.Aws("eu-west-1"), authority);
      deliver(
          source.insert(
              new Namespace("shop", "größe+1"), new BsonDocument("_id", new BsonString(secret))));
    }

    assertThat(live.ids("gr*")).containsExactly("first", "rotated");
  }

  /** Signature Version 4, from the request as it has arrived. */
  private static boolean hasSignature(HttpExchange request, byte[] body, String secret) {
    Headers headers = request.getRequestHeaders();
    String time = headers.getFirst("X-Amz-Date");
    String names = "host;x-amz-content-sha256;x-amz-date;x-amz-security-token";
    String query =
        Objects.requireNonNullElse(request.getRequestURI().getRawQuery(), "")
            .replace("*", "%2A")
            .replace(",", "%2C");
    String canonical =
        String.join(
            "\n",
            request.getRequestMethod(),
            request.getRequestURI().getRawPath().replace("%", "%25"),
            Stream.of(query.split("&")).sorted().collect(Collectors.joining("&")),
            Stream.of(names.split(";"))
                .map(it -> it + ":" + headers.getFirst(it) + "\n")
                .collect(Collectors.joining()),
            names,
            RowKey.sha256(new String(body, UTF_8)));
    String scope = time.substring(0, 8) + "/eu-west-1/es/aws4_request";
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/")) {
      key = hmac(key, part);
    }
    byte[] signature =
        hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, RowKey.sha256(canonical)));
    return headers
        .getFirst("Authorization")
        .endsWith("Signature=" + HexFormat.of().formatHex(signature));
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void splitsALargeRequestAndRejectsOnlyTheDocumentThatFitsNone() {
    connect(new Login.None(), authority);

    insert(
        IntStream.range(0, 20)
            .mapToObj(
                i -> "{_id: %d, text: '%s'}".formatted(i, "x ".repeat(i == 7 ? 60_000 : 10_000)))
            .toArray(String[]::new));

    assertThat(live.ids("orders")).hasSize(19).doesNotContain("7");
    assertThat(sink.parts().deadLetters()).isOne();
  }
}
