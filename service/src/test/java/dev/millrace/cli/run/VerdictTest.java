package dev.millrace.cli.run;

import static dev.millrace.api.HealthInfo.BEHIND;
import static dev.millrace.api.HealthInfo.NEEDS_YOU;
import static dev.millrace.api.HealthInfo.WELL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.api.ApiRequest;
import dev.millrace.api.HealthInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.api.SnapshotInfo;
import dev.millrace.cli.Ran;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.lab.TcpProxy;
import dev.millrace.settings.Secret;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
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
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever Millrace has learned reaches the verdict, in each state of the pipeline. */
@NeedsServers
@SystemTest
class VerdictTest {
  private static final String REJECT = "ALTER TABLE orders ADD CONSTRAINT c CHECK (total >= 0)";
  private static final String ACCEPT = "ALTER TABLE orders DROP CONSTRAINT c";
  private static final String DAMAGE = "UPDATE orders SET total = 999 WHERE total = 7";

  /** If other tests had filled the oplog, the verdict would rightly warn of that instead. */
  private static MongoServers mongo;

  private final String database = Lab.freshName("verdict");
  private final int port = Ports.free();
  private final TcpProxy link = TcpProxy.to("127.0.0.1", Lab.postgres().port());
  private final RunningInstance instance =
      RunningInstance.patient("127.0.0.1:" + port, new HttpConfig("127.0.0.1", port));
  private Optional<RunningProgram> program = Optional.empty();
  private int visits;

  @TempDir Path folder;

  @BeforeAll
  static void startMongo() {
    mongo = MongoServers.builder().start();
  }

  @AfterAll
  static void stopMongo() {
    mongo.close();
  }

  /** A kind of trouble, with the words that must name it. */
  @SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
  private enum Trouble {
    DEAD_LETTER(
        "rejected 1 document",
        it -> {
          it.execute(REJECT);
          it.setTotal(1, -1);
        },
        it -> it.setTotal(1, 1)),
    MISSING_VALUE("queries miss 1 value", it -> it.setTotal(1, "free"), it -> it.setTotal(1, 1)),
    MISSING_VALUE_OF_A_TABLE_THAT_CANNOT_BE_COUNTED(
        "queries miss 1 value",
        it -> {
          it.makeOrdersLargeAndOld();
          it.setTotal(1, "free");
          await()
              .ignoreExceptions()
              .until(() -> it.query("SELECT state FROM millrace_audit").size() == 1);
        },
        it -> {
          it.setTotal(1, 1);
          assertThat(it.run("snapshot", "orders").code()).isZero();
        }),
    VERIFY_BEFORE_A_RENAME(
        "purchases",
        it -> {
          it.execute(DAMAGE);
          assertThat(it.run("verify").code()).isOne();
          it.collection("orders").renameCollection(new MongoNamespace(it.database, "purchases"));
        },
        it -> assertThat(it.run("verify", "--repair").code()).isZero()),
    SUSPENSION(
        "invoices is suspended",
        it -> {
          it.execute("CREATE TABLE invoices AS SELECT 1 AS of_another_program");
          it.collection("invoices").insertOne(new Document("_id", 1));
        },
        it -> {
          it.execute("DROP TABLE invoices");
          it.post("restart");
        }),
    VERIFY_OF_THE_PAGE(
        "verify has found a difference in 1 row",
        it -> {
          it.execute(DAMAGE);
          it.post("verify");
        },
        it -> it.setTotal(7, 8)),
    VERIFY_OF_THE_COMMAND(
        "verify has found a difference in 1 row",
        it -> {
          it.execute(DAMAGE);
          assertThat(it.run("verify").code()).isOne();
        },
        it -> assertThat(it.run("verify", "--repair").code()).isZero()),
    VERIFY_OF_ONE_DOCUMENT(
        "verify has found a difference in 1 row",
        it -> {
          it.execute(DAMAGE);
          assertThat(it.run("verify", "--id", "7").code()).isOne();
        },
        it -> assertThat(it.run("snapshot", "orders").code()).isZero()),
    AUDIT("the audit has found", it -> it.execute(DAMAGE), it -> it.setTotal(7, 8));

    private final String words;
    private final Consumer<VerdictTest> cause;
    private final Consumer<VerdictTest> cure;

    Trouble(String words, Consumer<VerdictTest> cause, Consumer<VerdictTest> cure) {
      this.words = words;
      this.cause = cause;
      this.cure = cure;
    }
  }

  /** Trouble that keeps the pipeline from delivering. */
  @SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
  private enum Outage {
    TARGET_DOWN(
        BEHIND,
        "health check",
        it -> {
          it.link.cut();
          assertThat(it.statusOf("/health")).isEqualTo(503);
        },
        it -> it.link.heal()),
    FULL_DISK(
        NEEDS_YOU,
        "MR-POSTGRES-FULL",
        it -> {
          it.execute(
              "CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no room' USING ERRCODE = 'disk_full'; END$$");
          it.execute("CREATE TRIGGER t BEFORE INSERT ON orders EXECUTE FUNCTION full_disk()");
          it.setTotal(1, 5);
        },
        it -> it.execute("DROP TRIGGER t ON orders")),
    STOPPED_BY_A_DOCUMENT(
        NEEDS_YOU,
        "MR-POSTGRES-MISFIT",
        it -> {
          it.execute(REJECT);
          it.setTotal(1, -1);
        },
        it -> it.execute(ACCEPT));

    private final String verdict;
    private final String words;
    private final Consumer<VerdictTest> cause;
    private final Consumer<VerdictTest> cure;

    Outage(String verdict, String words, Consumer<VerdictTest> cause, Consumer<VerdictTest> cure) {
      this.verdict = verdict;
      this.words = words;
      this.cause = cause;
      this.cure = cure;
    }
  }

  @AfterEach
  void close() {
    program.ifPresent(RunningProgram::close);
    link.close();
  }

  private void begin(String ofPipeline, String ofSink) throws IOException {
    Lab.postgres().createDatabase(database);
    execute("CREATE ROLE %1$s LOGIN; ALTER DATABASE %1$s OWNER TO %1$s".formatted(database));
    collection("orders")
        .insertMany(
            IntStream.range(0, 10)
                .mapToObj(it -> new Document("_id", it).append("total", it))
                .toList());
    collection("visits").insertOne(new Document("_id", 0));
    configure(ofPipeline, ofSink);
    restartProcess();
    awaitVerdict(WELL, "");
  }

  private void configure(String ofPipeline, String ofSink) throws IOException {
    String url = "postgresql://%s@127.0.0.1:%d/%s".formatted(database, link.port(), database);
    Files.writeString(
        file(),
        "{http: {port: %d, token: t}, pipelines: [{name: shop, source: {uri: '%s'}, %s sink: {type: postgres, %s url: '%s'}}]}"
            .formatted(port, mongo.uri(database), ofPipeline, ofSink, url));
  }

  private MongoCollection<Document> collection(String name) {
    return mongo.client().getDatabase(database).getCollection(name);
  }

  private void setTotal(int id, Object total) {
    collection("orders").updateOne(Filters.eq(id), Updates.set("total", total));
  }

  /** Releases before 1.3.0 created no index for the rows that lack values. */
  private void makeOrdersLargeAndOld() {
    execute(
        "DO $$BEGIN EXECUTE (SELECT 'DROP INDEX ' || indexname FROM pg_indexes WHERE tablename = 'orders' AND indexdef LIKE '%_mismatches%'); END$$");
    execute(
        "INSERT INTO orders (id, document, version) SELECT n, '{}', version FROM generate_series(100, 60000) n, orders WHERE id = '1'");
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private void restartProcess() {
    program.ifPresent(RunningProgram::close);
    program = Optional.of(RunningProgram.start(((ConfigResult.Valid) read()).config(), this::read));
  }

  private Ran run(String... words) {
    return Ran.of(List.of(words), file().toString());
  }

  private void post(String action) {
    assertThat(
            instance.ask(
                "/api/pipelines/shop/" + action,
                new ApiRequest.Empty(),
                Optional.of(new Secret("t"))))
        .hasValueSatisfying(it -> assertThat(it.isRefusal()).as(it.message()).isFalse());
  }

  private int statusOf(String path) {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
      return client.sendAsync(request, HttpResponse.BodyHandlers.discarding()).join().statusCode();
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(Lab.postgres().url(database));
  }

  private void execute(String sql) {
    try (Connection target = connect()) {
      Queries.execute(target, sql);
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  private List<String> query(String sql) throws SQLException {
    try (Connection target = connect()) {
      return Queries.texts(target, sql);
    }
  }

  private PipelineInfo info() {
    return instance.pipelineInfos().orElseThrow().getFirst();
  }

  private HealthInfo health() {
    return info().health().orElseThrow();
  }

  private static void assertIs(HealthInfo health, String verdict, String words) {
    assertThat(health.verdict() + ": " + health.reason()).startsWith(verdict).contains(words);
  }

  private void awaitVerdict(String verdict, String words) {
    await().untilAsserted(() -> assertIs(health(), verdict, words));
  }

  /** No answer on the way there may be "well". */
  private void awaitWithoutWell(String verdict, String words) {
    await()
        .until(() -> {
          Optional<HealthInfo> now = info().health();
          assertThat(now.map(HealthInfo::verdict)).isNotEqualTo(Optional.of(WELL));
          return now.filter(it -> it.verdict().equals(verdict) && it.reason().contains(words))
              .isPresent();
        });
  }

  private void deliverAChange() {
    collection("visits").insertOne(new Document("_id", ++visits));
    await().until(() -> query("SELECT id FROM visits").size() == visits + 1);
  }

  private void awaitRunning() {
    await()
        .until(() ->
            info().state().equals("running") && info().streamLagSeconds().equals(Optional.of(0L)));
  }

  @ParameterizedTest
  @EnumSource
  void troubleInTheTargetNeedsAPersonInEveryStateUntilItIsCured(Trouble trouble)
      throws IOException {
    begin(trouble == Trouble.AUDIT ? "audit: {interval: 1s, repair: false}," : "", "");
    trouble.cause.accept(this);
    awaitVerdict(NEEDS_YOU, trouble.words);

    deliverAChange();
    assertIs(health(), NEEDS_YOU, trouble.words);

    restartProcess();
    awaitWithoutWell(NEEDS_YOU, trouble.words);
    awaitRunning();
    assertIs(health(), NEEDS_YOU, trouble.words);

    post("stop");
    assertIs(health(), NEEDS_YOU, trouble.words);
    assertThat(health().reason()).contains("stopped on request");
    assertThat(health().advice()).contains("`millrace start`").doesNotContain("`millrace stop`");

    restartProcess();
    awaitWithoutWell(NEEDS_YOU, "stopped on request");
    assertIs(health(), NEEDS_YOU, trouble.words);

    post("start");
    awaitWithoutWell(NEEDS_YOU, trouble.words);
    awaitRunning();
    trouble.cure.accept(this);
    awaitVerdict(WELL, "");

    restartProcess();
    awaitVerdict(WELL, "");
  }

  @Test
  void aFinishedMigrationEndsEveryCountOfItsMissingValues() throws IOException {
    begin("audit: {interval: 1s, repair: false},", "");
    IntStream.range(1, 10).forEach(it -> setTotal(it, "EUR " + it));
    awaitVerdict(NEEDS_YOU, "queries miss 9 values");
    assertThat(health().advice())
        .contains("`millrace tables upgrade --retype %s.orders.total`".formatted(database))
        .doesNotContain("`millrace stop`");
    run("verify");

    setTotal(0, "EUR 0");
    awaitVerdict(WELL, "");
    assertThat(info().columnTypes())
        .extracting(it -> it.field() + " " + it.state())
        .containsExactly("total changed");

    restartProcess();
    awaitVerdict(WELL, "");
    await().until(() -> info().columnTypes().size() == 1);
  }

  @ParameterizedTest
  @EnumSource
  void anOutageIsNeverWell(Outage outage) throws IOException {
    begin("", "on_misfit: stop,");
    outage.cause.accept(this);
    await().until(() -> !health().verdict().equals(WELL));
    awaitWithoutWell(outage.verdict, outage == Outage.TARGET_DOWN ? "" : outage.words);

    post("stop");
    assertIs(health(), BEHIND, "stopped on request");

    restartProcess();
    awaitWithoutWell(BEHIND, "");

    outage.cure.accept(this);
    post("start");
    awaitVerdict(WELL, "");
  }

  @Test
  void anIdlePipelineIsWellAgainWithoutAFurtherHealthCheck() throws IOException {
    begin("", "");
    Outage.TARGET_DOWN.cause.accept(this);
    assertThat(health().verdict()).isEqualTo(BEHIND);

    link.heal();
    awaitVerdict(WELL, "");
  }

  @Test
  void aFailedPipelineIsToldToRestartAndPromisesNoRetry() throws IOException {
    begin("", "on_misfit: stop,");
    Outage.STOPPED_BY_A_DOCUMENT.cause.accept(this);
    awaitVerdict(NEEDS_YOU, "MISFIT");
    assertThat(health().advice())
        .isEqualTo("Change the table or the document. Then run `millrace restart`.");

    execute(ACCEPT);
    assertThat(run("restart").code()).isZero();
    awaitVerdict(WELL, "");
  }

  @Test
  void aStoppedPipelineShowsWhatIsStoredAlsoInANewProcess() throws IOException {
    begin("", "");
    Trouble.DEAD_LETTER.cause.accept(this);
    awaitVerdict(NEEDS_YOU, "rejected");
    post("stop");
    PipelineInfo stopped = info();
    restartProcess();
    awaitVerdict(NEEDS_YOU, "stopped on request");

    for (PipelineInfo each : List.of(stopped, info())) {
      assertThat(each.deadLetters()).contains(1L);
      assertThat(each.savedPosition()).isPresent();
      assertThat(each.since()).isEqualTo(stopped.stop().orElseThrow().since());
      assertThat(each.copy().orElseThrow().collections())
          .extracting(SnapshotInfo.Collection::status)
          .containsExactly("done", "done");
    }

    assertThat(run("deadletters", "discard", "--all", "--yes").code()).isZero();
    assertIs(health(), BEHIND, "stopped on request");
  }

  @Test
  void needsNoMoreConnectionsThanThePipelineKeeps() throws IOException {
    begin("", "");
    execute("ALTER ROLE %s CONNECTION LIMIT 2".formatted(database));
    assertThat(statusOf("/health")).isEqualTo(200);
    assertThat(run("status").out()).contains("well");

    Trouble.MISSING_VALUE.cause.accept(this);
    awaitVerdict(NEEDS_YOU, Trouble.MISSING_VALUE.words);
    program.orElseThrow().close();
    await()
        .until(() ->
            query("SELECT pid FROM pg_stat_activity WHERE usename = current_database()").isEmpty());
    restartProcess();
    awaitRunning();
    assertIs(health(), NEEDS_YOU, Trouble.MISSING_VALUE.words);
  }

  @Test
  void olderDocumentsWithoutRowsAreNoTroubleWithoutSnapshots() throws IOException {
    begin("snapshot: never,", "");

    assertThat(run("verify").code()).isOne();
    assertIs(health(), WELL, "");
  }

  @Test
  void aFindingEndsWhenItsCollectionLeavesThePipeline() throws IOException {
    begin("", "");
    execute(
        "INSERT INTO orders (id, document, version) SELECT n, '{}', version FROM generate_series(100, 500) n, orders WHERE id = '1'");
    assertThat(run("verify").code()).isOne();
    assertIs(health(), NEEDS_YOU, "401 rows");

    assertThat(run("collections", "remove", "orders").code()).isZero();
    awaitVerdict(WELL, "");
  }

  @Test
  void theKeptRowsOfADroppedCollectionLackNothing() throws IOException {
    begin("", "on_drop: keep,");
    Trouble.MISSING_VALUE.cause.accept(this);
    awaitVerdict(NEEDS_YOU, Trouble.MISSING_VALUE.words);
    collection("orders").drop();
    deliverAChange();

    restartProcess();
    awaitVerdict(WELL, "");
  }

  @Test
  void aTargetThatIsBeingRestoredIsNotTakenForARemoval() throws IOException {
    begin("", "");
    post("stop");
    execute("ALTER TABLE millrace_state RENAME TO elsewhere");

    assertThat(run("status").out()).contains("millrace start", "oplog still contains");
  }

  @Test
  void nothingAdvisesAStartAfterARemoval() throws IOException {
    begin("", "");
    Trouble.VERIFY_OF_THE_COMMAND.cause.accept(this);
    post("stop");
    assertThat(run("remove", "--yes").code()).isZero();

    assertIs(health(), BEHIND, "no resume position");
    assertThat(health().advice()).doesNotContain("millrace start");
    assertThat(info().savedPosition()).isEmpty();
    assertThat(run("status").out())
        .contains("no resume position")
        .doesNotContain("millrace start", "oplog");
    assertThat(run("snapshot").err())
        .contains("MR-STOP-NO-POSITION")
        .doesNotContain("millrace start");

    restartProcess();
    awaitWithoutWell(BEHIND, "no resume position");

    program.ifPresent(RunningProgram::close);
    program = Optional.empty();
    assertThat(run("deadletters", "replay", "--all").err()).doesNotContain("millrace start");
    assertThat(run("verify", "--repair").err()).doesNotContain("millrace start");
  }
}
