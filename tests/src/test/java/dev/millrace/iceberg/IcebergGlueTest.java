package dev.millrace.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MotoServer;
import dev.millrace.lab.Ports;
import dev.millrace.lab.PythonProgram;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole program with moto as Glue and S3, and the logins that only a process can have. */
@NeedsServers
@SystemTest
class IcebergGlueTest {
  private static final PythonProgram PYICEBERG =
      new PythonProgram("pyiceberg", "0.12.0", List.of("pyiceberg[pyarrow,glue]"), "python");

  @AutoClose private static MotoServer aws;
  private static Path python;

  private final String name = Lab.freshName("glue");
  private final MongoDatabase database = Lab.mongo().client().getDatabase(name);
  private final MongoCollection<Document> orders = database.getCollection("orders");
  private final Map<String, String> variables = new HashMap<>();
  private final AtomicInteger logins = new AtomicInteger();

  @TempDir Path folder;
  private HttpServer loginServer;

  @BeforeAll
  static void installReader() {
    python = Binaries.system().python(PYICEBERG);
  }

  @BeforeAll
  static void startAws() throws IOException {
    aws = MotoServer.start();
  }

  /**
   * Each AWS client gets an address on loopback, and none finds the files of this machine's user.
   */
  @BeforeEach
  void startLoginServer() throws IOException {
    loginServer =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()), 0);
    loginServer.createContext("/", this::grantKeys);
    loginServer.start();
    variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + loginServer.getAddress().getPort());
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("AWS_REGION", "us-east-1");
    variables.put("AWS_ACCESS_KEY_ID", "");
    variables.put("AWS_SECRET_ACCESS_KEY", "");
    variables.put("AWS_CONFIG_FILE", folder.resolve("config").toString());
    variables.put("AWS_SHARED_CREDENTIALS_FILE", folder.resolve("credentials").toString());
    variables.put("HOME", folder.toString());
  }

  @AfterEach
  void stopLoginServer() {
    loginServer.stop(0);
  }

  /** Single sign-on asks with GET, STS with POST. */
  private void grantKeys(HttpExchange exchange) throws IOException {
    logins.incrementAndGet();
    Instant end = Instant.now().plus(Duration.ofHours(1));
    String action =
        new String(exchange.getRequestBody().readAllBytes(), UTF_8)
            .replaceFirst("Action=(\\w+).*", "$1");
    String answer =
        exchange.getRequestMethod().equals("GET")
            ? """
            {"roleCredentials": {"accessKeyId": "a", "secretAccessKey": "b", "sessionToken": "c", "expiration": %d}}
            """
                .formatted(end.toEpochMilli())
            : """
            <%1$sResponse><%1$sResult><Credentials>
              <AccessKeyId>a</AccessKeyId><SecretAccessKey>b</SecretAccessKey><SessionToken>c</SessionToken><Expiration>%2$s</Expiration>
            </Credentials></%1$sResult></%1$sResponse>
            """
                .formatted(action, end);
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(answer.getBytes(UTF_8));
    }
  }

  private Relay millrace(String properties) throws IOException {
    String yaml =
        """
        http: {port: 0}
        pipelines:
          - name: shop
            source: {uri: "%1$s"}
            sink:
              type: iceberg
              warehouse: %2$s
              namespace: %3$s
              index_folder: "%4$s"
              commit_interval: 300ms
              catalog: {type: glue, glue.endpoint: "%5$s", s3.endpoint: "%5$s", s3.path-style-access: true, %6$s}
        """
            .formatted(
                Lab.mongo().uri(name),
                MotoServer.BUCKET,
                name,
                folder.resolve("index"),
                aws.endpoint(),
                properties);
    return new Relay(
        folder,
        "glue",
        variables,
        "run",
        Files.writeString(folder.resolve("millrace.yaml"), yaml).toString());
  }

  @Test
  void pyIcebergReadsExactlyTheDocumentsAfterKillsAndARefill() throws Exception {
    variables.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/pod");
    variables.put(
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        Files.writeString(folder.resolve("token"), "token").toString());
    orders.insertMany(
        IntStream.range(0, 200)
            .mapToObj(id -> new Document("_id", id).append("city", "Zürich 東京"))
            .toList());
    database.getCollection("report").insertOne(new Document("_id", "outdated"));
    try (Relay relay = millrace("")) {
      relay.run();
      relay.until(
          "consistent", true, () -> relay.pipeline(0).at("/copy/commit/consistent").asBoolean());
      killWhileWriting(relay, "orders", () -> change(1));
      killWhileWriting(
          relay,
          "report",
          () ->
              orders
                  .aggregate(List.of(Aggregates.limit(50), Aggregates.out("report")))
                  .toCollection());
      change(2);
      try (ClientSession session = Lab.mongo().client().startSession()) {
        orders.insertOne(session, new Document("_id", 200));
        relay.awaitSaved(session.getOperationTime());
      }
      relay.terminate();
      assertThat(relay.stderrs()).noneMatch(it -> it.contains("MR-ICEBERG"));
    }

    assertThat(logins).as("one call to STS for each start").hasValue(3);
    Document tables = readWithPyIceberg();
    assertThat(tables).containsOnlyKeys("orders", "report");
    for (String table : tables.keySet()) {
      assertThat(tables.getList(table, Document.class))
          .containsExactlyInAnyOrderElementsOf(
              database.getCollection(table).find().into(new ArrayList<>()));
    }
  }

  private void change(int round) {
    orders.deleteMany(Filters.mod("_id", 10, round));
    orders.updateMany(Filters.mod("_id", 3, round), Updates.inc("n", 1));
  }

  /** Kills it when it has uploaded a file of the table's next commit, and starts it again. */
  private void killWhileWriting(Relay relay, String table, Runnable change) throws IOException {
    int before = Files.readString(aws.logFile()).length();
    change.run();
    relay.until(
        "writing " + table,
        true,
        () ->
            Files.readString(aws.logFile())
                    .indexOf("PUT /lake/%s/%s-".formatted(name, table), before)
                >= 0);
    relay.kill();
    relay.run();
  }

  private Document readWithPyIceberg() throws Exception {
    Path log = folder.resolve("python.log");
    ProcessBuilder builder =
        new ProcessBuilder(
                python.toString(), "src/test/resources/read_glue.py", aws.endpoint(), name)
            .redirectError(log.toFile());
    builder.environment().putAll(variables);
    Process reader = builder.start();
    String tables = new String(reader.getInputStream().readAllBytes(), UTF_8);
    assertThat(reader.waitFor()).as("%s", Files.readString(log)).isZero();
    return Document.parse(tables);
  }

  @Test
  void aProfileWithSingleSignOnWorksAfterItsLogin() throws Exception {
    Files.writeString(
        folder.resolve("config"),
        """
        [profile work]
        sso_session = company
        sso_account_id = 123456789012
        sso_role_name = writer

        [sso-session company]
        sso_region = us-east-1
        sso_start_url = http://127.0.0.1/start
        """);
    variables.put("AWS_PROFILE", "work");
    String cacheKey =
        HexFormat.of()
            .formatHex(MessageDigest.getInstance("SHA-1").digest("company".getBytes(UTF_8)));
    Path token =
        Files.writeString(
            folder.resolve("token"),
            "{\"accessToken\": \"token\", \"expiresAt\": \"%s\"}"
                .formatted(Instant.now().plus(Duration.ofHours(8))));
    try (Relay relay = millrace("")) {
      relay.start();
      relay.awaitSaid("aws sso login");
      Files.move(
          token,
          Files.createDirectories(folder.resolve(".aws/sso/cache")).resolve(cacheKey + ".json"));
      relay.awaitState("running");
    }
    assertThat(logins).hasValue(1);
  }

  @Test
  void assumesARoleOnce() throws Exception {
    variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "user", "AWS_SECRET_ACCESS_KEY", "secret"));
    try (Relay relay =
        millrace(
            "client.assume-role.arn: 'arn:aws:iam::123456789012:role/writer', client.assume-role.region: us-east-1")) {
      relay.run();
    }
    assertThat(logins).hasValue(1);
  }
}
