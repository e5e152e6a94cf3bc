package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.api.PipelineInfo;
import dev.millrace.cli.Ran;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.lab.TcpProxy;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator stops one pipeline of an instance, and starts it again. */
@NeedsServers
@GuardsData
class StopAndStartTest {
  private final String database = Lab.freshName("stop");
  private final int port = Ports.free();
  private final TcpProxy link = TcpProxy.to("127.0.0.1", Lab.postgres().port());
  private int inserted;
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    Lab.postgres().createDatabase(database);
    insert();
  }

  @AfterEach
  void closeLink() {
    link.close();
  }

  private void insert() {
    Lab.mongo()
        .client()
        .getDatabase(database)
        .getCollection("orders")
        .insertOne(new Document("_id", ++inserted));
  }

  /** Each pipeline is a name, and optionally a colon and a schema. */
  private void configure(String... pipelines) throws IOException {
    configureWith("", pipelines);
  }

  private void configureWith(String settings, String... pipelines) throws IOException {
    String url =
        Lab.postgres().uri(database).replace(":" + Lab.postgres().port(), ":" + link.port());
    String all =
        Stream.of(pipelines)
            .map(it -> it.split(":"))
            .map(it ->
                "{name: %s, source: {uri: '%s'}, %s sink: {type: postgres, url: '%s', schema: %s}}"
                    .formatted(it[0], Lab.mongo().uri(database), settings, url, it[it.length - 1]))
            .collect(Collectors.joining(", "));
    Files.writeString(file(), "{http: {port: %d, token: t}, pipelines: [%s]}".formatted(port, all));
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private RunningProgram run() {
    return RunningProgram.start(((ConfigResult.Valid) read()).config(), this::read);
  }

  private String succeeded(String... words) {
    Ran ran = Ran.of(List.of(words), file().toString());
    assertThat(ran.code()).as(ran.err()).isZero();
    return ran.out();
  }

  private List<String> query(String sql) throws SQLException {
    try (Connection target = DriverManager.getConnection(Lab.postgres().url(database))) {
      return Queries.texts(target, sql);
    }
  }

  private void awaitAllRows(String schema) {
    await()
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(query("SELECT id FROM %s.orders".formatted(schema))).hasSize(inserted));
  }

  private PipelineInfo info(String name) {
    return RunningInstance.patient("127.0.0.1:" + port, new HttpConfig("127.0.0.1", port))
        .pipelines(Optional.empty())
        .map(RunningInstance::infos)
        .orElseThrow()
        .stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void awaitStop(String name) {
    await()
        .ignoreExceptions()
        .until(() -> info(name).stop().filter(PipelineInfo.Stop::stored).isPresent());
    assertThat(info(name).state()).isEqualTo("ended");
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private void awaitNoConnection() {
    await()
        .untilAsserted(() ->
            assertThat(
                    query(
                        "SELECT application_name FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()"))
                .isEmpty());
  }

  @Test
  @SuppressWarnings("try") // the programs are only closed
  void aStopOutlastsAReloadACommandAndARestartAndHoldsNoConnection() throws Exception {
    configureWith("audit: {},", "shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      assertThat(get("/health").body()).contains("postgres");

      assertThat(succeeded("stop")).contains("The stop is stored", "oplog");
      insert();

      awaitNoConnection();
      assertThat(get("/health").body()).doesNotContain("postgres");
      assertThat(get("/health/ready").statusCode()).isEqualTo(200);
      assertThat(get("/metrics").body())
          .contains(
              "millrace_stream_lag_seconds{pipeline=\"shop\"} NaN",
              "millrace_stopped_on_request{pipeline=\"shop\"} 1");
      assertThat(Ran.of(List.of("snapshot"), file().toString()).err())
          .contains("MR-STOP-STORED", "millrace start");
      configure("shop");
      assertThat(succeeded("reload")).contains("shop uses the changed settings and stays stopped");
      succeeded("position", "set", "--token", info("shop").position().orElseThrow());
    }
    assertThat(Ran.of(List.of("status"), file().toString()).out()).contains("stopped on request");
    try (RunningProgram running = run()) {
      awaitStop("shop");
      awaitNoConnection();
      await().until(() -> info("shop").copy().orElseThrow().historyLeftSeconds().isPresent());
      assertThat(query("SELECT id FROM shop.orders")).hasSize(1);

      assertThat(succeeded("start")).contains("pipeline shop was started");
      awaitAllRows("shop");
      assertThat(succeeded("start")).contains("running already");
      succeeded("pause", "orders");
      assertThat(succeeded("snapshot", "orders")).contains("A paused snapshot waits");
      succeeded("resume");
      assertThat(get("/health").body()).contains("postgres");
    }
    try (RunningProgram running = run()) {
      insert();
      awaitAllRows("shop");
    }
  }

  @Test
  @SuppressWarnings("try") // the program is only closed
  void aStopWorksWhileTheTargetIsDownAndSaysThatItIsNotStored() throws Exception {
    configure("shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      link.cut();
      insert();
      await().until(() -> !info("shop").state().equals("running"));

      assertThat(succeeded("stop")).contains("could not be stored");
      assertThat(info("shop").health().orElseThrow().reason()).contains("not stored");

      link.heal();
      assertThat(succeeded("stop")).contains("The stop is stored");
      assertThat(query("SELECT id FROM shop.orders")).hasSize(1);
      succeeded("start");
      awaitAllRows("shop");
    }
  }

  @Test
  @SuppressWarnings("try") // the program is only closed
  void aBatchThatTheTargetIsStillWritingDoesNotArriveAfterTheStop() throws Exception {
    configureWith("limits: {stop_within: 1s},", "shop");
    try (RunningProgram running = run();
        Connection target = DriverManager.getConnection(Lab.postgres().url(database))) {
      awaitAllRows("shop");
      Queries.execute(
          target,
          "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(600); RETURN NULL; END$$");
      Queries.execute(
          target, "CREATE TRIGGER slow AFTER INSERT ON shop.orders EXECUTE FUNCTION slow()");
      insert();
      String sleeping =
          "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";
      await().until(() -> !query(sleeping).isEmpty());

      assertThat(succeeded("stop"))
          .contains("The stop is stored")
          .doesNotContain("can still apply");

      assertThat(query(sleeping)).isEmpty();
      assertThat(query("SELECT id FROM shop.orders")).hasSize(1);
    }
  }

  @Test
  @SuppressWarnings("try") // the programs are only closed
  void aStopMovesWithAReloadToAnotherTarget() throws Exception {
    configure("shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      succeeded("stop");
      configure("shop:moved");
      succeeded("reload");
    }
    try (RunningProgram running = run()) {
      awaitStop("shop");
      succeeded("start");
      awaitAllRows("moved");
    }
  }

  @Test
  @SuppressWarnings("try") // the programs are only closed
  void aStopThatIsStoredInTheSourceHoldsWhileTheTargetIsDown() throws Exception {
    configureWith("checkpoint: source,", "shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      succeeded("stop");
    }
    link.cut();
    try (RunningProgram running = run()) {
      awaitStop("shop");
    }
  }

  @Test
  @SuppressWarnings("try") // the programs are only closed
  void aStoppedPipelineKeepsItsTablesUntilItIsRemovedFromTheFile() throws Exception {
    configure("blue:shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      succeeded("stop", "blue");
    }
    insert();
    configure("blue:shop", "green:shop");
    try (RunningProgram running = run()) {
      await()
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(info("green").health().orElseThrow().advice())
                  .contains("stopped on request, and keeps its tables"));
      assertThat(query("SELECT pipeline FROM shop.millrace_owners")).containsExactly("blue");
      awaitStop("blue");
      assertThat(succeeded("remove", "blue", "--yes")).contains("DROP TABLE");
      assertThat(query("SELECT run FROM shop.millrace_pipelines WHERE pipeline = 'blue'"))
          .containsExactly("stopped-on-request");

      configure("green:shop");
      succeeded("reload");

      awaitAllRows("shop");
    }
  }

  @Test
  @SuppressWarnings("try") // the program is only closed
  void anOverwriteAppliesToOneStart() throws Exception {
    configure("shop");
    try (RunningProgram running = run()) {
      awaitAllRows("shop");
      succeeded("stop");
      query("DELETE FROM shop.orders RETURNING id");
      insert();

      succeeded("start", "--overwrite");
      awaitAllRows("shop");
      await().until(() -> info("shop").health().orElseThrow().verdict().equals("well"));

      assertThat(succeeded("reload")).contains("shop has no changes");
      query("DELETE FROM shop.orders WHERE id = '1' RETURNING id");
      succeeded("restart");
      insert();
      await()
          .until(() ->
              query("SELECT id FROM shop.orders").contains("3")
                  && info("shop").health().orElseThrow().verdict().equals("well"));
      assertThat(query("SELECT id FROM shop.orders")).containsExactlyInAnyOrder("2", "3");
    }
  }

  @Test
  @SuppressWarnings("try") // the program is only closed
  void theSlowestOfSeveralTablesIsNamed() throws Exception {
    MongoDatabase source = Lab.mongo().client().getDatabase(database);
    source.getCollection("users").insertOne(new Document());
    configure("shop");
    try (RunningProgram running = run();
        Connection target = DriverManager.getConnection(Lab.postgres().url(database))) {
      await()
          .ignoreExceptions()
          .until(() -> info("shop").health().orElseThrow().verdict().equals("well"));
      Queries.execute(
          target,
          "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(0.5); RETURN NULL; END$$");
      Queries.execute(
          target, "CREATE TRIGGER slow AFTER INSERT ON shop.users EXECUTE FUNCTION slow()");

      await()
          .untilAsserted(() -> {
            insert();
            source.getCollection("users").insertOne(new Document());
            assertThat(info("shop").time().orElseThrow().slowestTable())
                .contains(database + ".users");
          });
    }
  }
}
