package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.Ran;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.health.FailedProbes;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.Ports;
import dev.millrace.lab.S3Server;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
@SystemTest
class SecretRotationTest {
  private static final String FIRST = "hunter2 @:/?#%+";
  private static final String SECOND = "hunter3 ü&=$[]";

  private final String name = Lab.freshName("rotation");
  @TempDir Path folder;

  /** As Kubernetes updates a volume: it fills a new folder, and replaces one link. */
  private void mount(String version, String password) throws IOException {
    Path files = Files.createDirectory(folder.resolve(version));
    Files.writeString(files.resolve("password"), password + "\n");
    Files.writeString(files.resolve("token"), "token-" + version + "\n");
    Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), files);
    Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void aReloadAppliesRotatedFilesToSourceStoreTargetAndHttp() throws Exception {
    try (MongoServers mongo = MongoServers.builder().auth().start()) {
      mongo.runOnPrimary(
          new Document("createUser", "app").append("pwd", FIRST).append("roles", List.of("root")));
      mount("one", FIRST);
      String login =
          "uri: 'mongodb://127.0.0.1:%d/shop?replicaSet=lab&authSource=admin', user: app, password: {file: %s/..data/password}"
              .formatted(mongo.port(0), folder);
      Path file =
          Files.writeString(
              folder.resolve("millrace.yaml"),
              """
              http: {port: %d, token: {file: %s/..data/token}}
              pipelines:
                - name: p
                  source: {%s}
                  sink: {type: mongodb, %s, namespaces: {shop: copy}}
                  checkpoint: source
              """
                  .formatted(Ports.free(), folder, login, login));
      MongoCollection<Document> orders = mongo.client().getDatabase("shop").getCollection("orders");
      MongoCollection<Document> copy = mongo.client().getDatabase("copy").getCollection("orders");
      orders.insertOne(new Document("_id", 1));
      Supplier<ConfigResult> reader = () -> new ConfigReader(Map.of()).file(file);

      try (RunningProgram running =
          RunningProgram.start(((ConfigResult.Valid) reader.get()).config(), reader)) {
        await().until(() -> copy.countDocuments() == 1);
        mongo.runOnPrimary(new Document("updateUser", "app").append("pwd", SECOND));
        mount("two", SECOND);
        Ran reload = Ran.of(List.of("reload"), file.toString());
        assertThat(reload.code()).as(reload.err()).isZero();

        await().until(() -> running.supervisors().getFirst().metrics().restarts() > 0);
        orders.insertOne(new Document("_id", 2));
        await().until(() -> copy.countDocuments() == 2);
        assertThat(reload + " " + Ran.of(List.of("status"), file.toString()) + reader.get())
            .doesNotContain("hunter", "token-two");
      }
    }
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  /** In the pipeline's settings, {SECRET} stands for the mounted password. */
  private MillraceConfig configure(String settings) throws IOException {
    Files.writeString(
        file(),
        "http: {port: %d, token: t}\npipelines: [{name: %s, %s}]"
            .formatted(
                Ports.free(),
                name,
                settings.replace("{SECRET}", "{file: %s/..data/password}".formatted(folder))));
    return ((ConfigResult.Valid) read()).config();
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private RunningProgram startInto(String settings) throws IOException {
    insert(Lab.mongo());
    return RunningProgram.start(
        configure("source: {uri: '%s'}, %s".formatted(Lab.mongo().uri(name), settings)),
        this::read);
  }

  private void insert(MongoServers mongo) {
    mongo.client().getDatabase(name).getCollection("orders").insertOne(new Document());
  }

  private static PipelineState state(RunningProgram program) {
    return program.supervisors().getFirst().state();
  }

  private static void awaitRefusal(RunningProgram program, String code) {
    await()
        .untilAsserted(() ->
            assertThat(state(program))
                .isInstanceOf(PipelineState.Retrying.class)
                .asString()
                .contains(code));
  }

  private static void awaitDelivery(RunningProgram program, long events) {
    await()
        .untilAsserted(() ->
            assertThat(program.supervisors().getFirst().metrics().events())
                .as(state(program).toString())
                .isGreaterThanOrEqualTo(events));
  }

  private static void awaitAnswer(RunningProgram program, String path, String text) {
    await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          try (InputStream body = URI.create(program.url() + path).toURL().openStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8)).contains(text);
          }
        });
  }

  /** Returns the first value of the result, if there is one. */
  private String sql(String text) throws SQLException {
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      boolean hasRow =
          statement.execute(text.replace("NAME", name)) && statement.getResultSet().next();
      return hasRow ? statement.getResultSet().getString(1) : "";
    }
  }

  private String postgresWithPassword(String password) throws Exception {
    Path rules = Path.of(sql("SHOW hba_file"));
    Files.writeString(
        rules, "host all %s all scram-sha-256\n%s".formatted(name, Files.readString(rules)));
    sql("SELECT pg_reload_conf()");
    sql("CREATE ROLE NAME LOGIN SUPERUSER PASSWORD '%s'".formatted(password));
    return "sink: {type: postgres, url: '%s', schema: %s, user: %s, password: {SECRET}}"
        .formatted(Lab.postgres().uri(), name, name);
  }

  private void disconnectAndInsert() throws SQLException {
    sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'NAME'");
    insert(Lab.mongo());
  }

  private void awaitRows(int rows) {
    await()
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(sql("SELECT count(*) FROM NAME.orders")).isEqualTo(String.valueOf(rows)));
  }

  @Test
  void fileAndServerChangeInAnyOrderAndEditsOfTheConfigurationWait() throws Exception {
    mount("one", "first");
    try (RunningProgram running =
        startInto("audit: {interval: 1s, repair: true}, " + postgresWithPassword("first"))) {
      awaitRows(1);
      await().until(() -> state(running) instanceof PipelineState.Running);
      PipelineState firstTerm = state(running);
      String written = Files.readString(file());
      Files.writeString(file(), written.replace("schema: ", "schema: other_"));

      mount("two", "second");
      disconnectAndInsert();
      awaitRows(2);
      PipelineState withFirst = await().until(() -> state(running), firstTerm::equals);
      // The pipeline's connection survives this, but the health check needs a new one.
      sql("ALTER ROLE NAME PASSWORD 'second'");
      awaitAnswer(running, "health", "\"postgres\":\"UP\"");
      await()
          .untilAsserted(
              () -> assertThat(state(running)).isEqualTo(firstTerm).isNotSameAs(withFirst));

      sql("ALTER ROLE NAME PASSWORD 'third'");
      disconnectAndInsert();
      awaitRefusal(running, "MR-POSTGRES-LOGIN");
      mount("three", "third");
      awaitRows(3);
      awaitAnswer(running, "api/pipelines/" + name + "/deadletters", "\"count\":0");
      // Only the audit can bring this row back.
      sql("DELETE FROM NAME.orders WHERE id = (SELECT min(id) FROM NAME.orders)");
      awaitRows(3);

      await().until(() -> state(running), firstTerm::equals);
      Files.writeString(file(), written);
      assertThat(Ran.of(List.of("reload"), file().toString()).out()).contains("has no changes");
    }
  }

  @Test
  void aNewProcessWaitsUntilTheServerHasThePasswordButAJobFails() throws Exception {
    mount("two", "second");
    String sink = postgresWithPassword("first");
    try (RunningProgram job = startInto("snapshot: only, " + sink)) {
      assertThat(job.await()).isFalse();
    }
    try (RunningProgram running = startInto(sink)) {
      awaitRefusal(running, "MR-POSTGRES-LOGIN");
      assertThat(Ran.of(List.of("restart"), file().toString()).code()).isEqualTo(1);
      sql("ALTER ROLE NAME PASSWORD 'second'");
      awaitRows(2);
    }
  }

  private static Leadership leaderAfter(CountDownLatch election) {
    return new Leadership() {
      @Override
      public Lead await() throws InterruptedException {
        election.await();
        return SoloLeadership.LEAD;
      }

      @Override
      public String waitingFor() {
        return "";
      }

      @Override
      public void close() {}
    };
  }

  @Test
  void aFollowerTakesOverAlthoughThePasswordHasChangedSinceItsStart() throws Exception {
    try (MongoServers mongo = MongoServers.builder().auth().start()) {
      mongo.runOnPrimary(
          new Document("createUser", "app").append("pwd", FIRST).append("roles", List.of("root")));
      String login =
          "uri: 'mongodb://127.0.0.1:%d/%s?replicaSet=lab&authSource=admin', user: app, password: {SECRET}"
              .formatted(mongo.port(0), name);
      String settings =
          "checkpoint: source, source: {%s}, sink: {type: mongodb, %s, namespaces: {%s: copy}}"
              .formatted(login, login, name);

      MongoCollection<Document> copy = mongo.client().getDatabase("copy").getCollection("orders");
      insert(mongo);
      mount("one", FIRST);
      MillraceConfig config = configure(settings);
      CountDownLatch election = new CountDownLatch(1);
      Pipelines pipelines =
          new Pipelines(
              leaderAfter(election),
              new Owner("me", ""),
              MemoryBudget.ofHeap(),
              true,
              new FailedProbes(InstantSource.system(), any -> {}),
              (now, stopped) -> {});
      try {
        pipelines.startAll(config.pipelines(), new Wiring(config));
        mongo.runOnPrimary(new Document("updateUser", "app").append("pwd", SECOND));
        election.countDown();
        await()
            .until(
                () -> pipelines.supervisors().getFirst().state().detail().contains("-CREDENTIALS"));
        mount("two", SECOND);
        await().until(() -> copy.countDocuments() == 1);
      } finally {
        pipelines.close();
      }
    }
  }

  @Test
  void natsGetsTheNewAddressFromItsFile() throws Exception {
    try (NatsServer nats = NatsServer.builder().user("app", "first").start()) {
      mount("one", nats.url());
      try (RunningProgram running = startInto("sink: {type: nats, url: {SECRET}}")) {
        awaitDelivery(running, 1);
        Path settings = nats.logFile().resolveSibling("nats.conf");
        Files.writeString(settings, Files.readString(settings).replace("first", "second"));
        nats.restart();
        insert(Lab.mongo());
        awaitRefusal(running, "MR-NATS-CREDENTIALS");
        long before = running.supervisors().getFirst().metrics().events();
        mount("two", nats.url().replace("first", "second"));
        awaitDelivery(running, before + 1);
      }
    }
  }

  @Test
  void kafkaGetsTheNewLoginModuleFromItsFile() throws Exception {
    String module =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"app\" password=";
    String settings =
        """
        sasl.enabled.mechanisms=PLAIN
        sasl.mechanism.inter.broker.protocol=PLAIN
        listener.name.clients.plain.sasl.jaas.config=%s"second" user_app="second";
        """
            .formatted(module);
    mount("one", module + "\"first\";");
    try (KafkaServer kafka =
            KafkaServer.builder().protocol("SASL_PLAINTEXT").settings(settings).start();
        RunningProgram running =
            startInto(
                "sink: {type: kafka, servers: '%s', kafka: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: PLAIN, sasl.jaas.config: {SECRET}}}"
                    .formatted(kafka.address()))) {
      awaitRefusal(running, "MR-KAFKA-CREDENTIALS");
      mount("two", module + "\"second\";");
      awaitDelivery(running, 1);
    }
  }

  @Test
  void icebergGetsTheNewKeyOfItsStorageFromItsFile() throws Exception {
    mount("one", "outdated");
    try (S3Server storage = S3Server.start()) {
      Document catalog =
          new Document(storage.icebergProperties())
              .append("uri", "jdbc:sqlite:" + folder.resolve("catalog.db"));
      String properties = catalog.toJson().replace('"' + S3Server.SECRET_KEY + '"', "{SECRET}");
      try (RunningProgram running =
          startInto(
              "sink: {type: iceberg, warehouse: '%s/w', catalog: %s}"
                  .formatted(S3Server.BUCKET, properties))) {
        awaitRefusal(running, "MR-ICEBERG-ACCESS");
        mount("two", S3Server.SECRET_KEY);
        awaitDelivery(running, 1);
      }
    }
  }
}
